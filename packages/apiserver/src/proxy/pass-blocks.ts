/**
 * Pipes one socket to another through reused blocks: bytes are decrypted into the memory that they are
 * encrypted from, and all that arrives in one turn of the event loop is one write. Blocks grow with the
 * traffic; a terminal session keeps the smallest.
 *
 * Bound: UNSENT_BYTES_MAX not yet written by `to`, plus the block being filled; then `from` is paused.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { giveBlocks, readInto, takeBlock } from "@quorate/http2";

const UNSENT_BYTES_MAX = 256 * 1024;

/** As `passBytes`. False, with nothing done, unless both are sockets that support it. */
export function passBlocks(from: Duplex, to: Duplex, onBytes: () => void): boolean {
  // Safety: only a real socket is known to be done with a buffer when its write callback fires.
  if (!(to instanceof Socket)) return false;
  let block = takeBlock(0);
  /** The block's bytes in [start, end) are yet to be written. */
  let start = 0;
  let end = 0;
  let turnBytes = 0;
  const flush = (): void => {
    if (start === end) return;
    const piece = block.subarray(start, end);
    const isLast = end === block.length;
    start = end;
    if (to.destroyed || to.writableEnded) return;
    to.write(piece, (error) => {
      if (isLast && !error) giveBlocks([piece]);
      if (to.writableLength < UNSENT_BYTES_MAX && from.isPaused()) from.resume();
    });
    if (to.writableLength >= UNSENT_BYTES_MAX) from.pause();
  };
  const endTurn = (): void => {
    turnBytes = 0;
    onBytes();
    flush();
  };
  const filled = (bytes: number): void => {
    if (turnBytes === 0) setImmediate(endTurn);
    turnBytes += bytes;
    end += bytes;
    if (end < block.length) return;
    flush();
    block = takeBlock(turnBytes * 16);
    start = 0;
    end = 0;
  };
  if (!readInto(from, { room: () => block.subarray(end), filled })) return false;
  const finish = (): void => {
    flush();
    to.end();
  };
  from.on("end", finish).on("close", finish);
  return true;
}
