/**
 * Passes bytes from one connection to another, all that has come in one turn of the event loop as one
 * write: an encrypted connection brings them in small pieces, and each write costs as much as many bytes
 * do.
 *
 * Bound: HELD_BYTES_MAX that one side has not taken yet; then the other waits.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import { passBlocks } from "./pass-blocks.ts";

const HELD_BYTES_MAX = 512 * 1024;

/**
 * Gives memory back at once that only this piece has. Left to the garbage collector, each 64 MB that pass
 * would cost a look at all that the process holds.
 */
function giveBack(piece: Buffer): void {
  const { buffer, byteLength } = piece;
  if (buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer?.(0);
}

/** Ends `to` behind the last byte of `from`, and does nothing where `from` breaks. */
export function passBytes(from: Duplex, to: Duplex): void {
  if (from.readableEnded) {
    // Before anybody listened.
    to.end();
    return;
  }
  if (passBlocks(from, to)) return;
  let held: Buffer[] = [];
  let bytes = 0;
  let isPlanned = false;
  let isHeldBack = false;
  // Safety: of a socket alone is known that it is done with a piece when it says so.
  const isSocket = to instanceof Socket;
  const hold = (): void => {
    if (isHeldBack || bytes + to.writableLength < HELD_BYTES_MAX) return;
    isHeldBack = true;
    from.pause();
  };
  // Goes on before all is gone, so that the other end never waits for us.
  const written = (piece: Buffer): void => {
    if (isSocket) giveBack(piece);
    if (!isHeldBack || bytes + to.writableLength > HELD_BYTES_MAX / 2) return;
    isHeldBack = false;
    from.resume();
  };
  const flush = (): void => {
    isPlanned = false;
    const pieces = held;
    held = [];
    bytes = 0;
    if (to.destroyed || to.writableEnded) return;
    to.cork();
    for (const piece of pieces) to.write(piece, () => written(piece));
    to.uncork();
    hold();
  };
  guardStream(from).on("data", (piece: Buffer) => {
    held.push(piece);
    bytes += piece.length;
    hold();
    if (isPlanned) return;
    isPlanned = true;
    setImmediate(flush);
  });
  from.on("end", () => {
    flush();
    to.end();
  });
}
