/**
 * Pipes one connection to another, coalescing all that arrives in one turn of the event loop into one write:
 * TLS delivers small pieces, and each write is expensive.
 *
 * Bound: HELD_BYTES_MAX not yet written by one side; then the other is paused.
 */
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import { passBlocks } from "./pass-blocks.ts";

const HELD_BYTES_MAX = 512 * 1024;

/**
 * Frees a buffer's memory at once if nothing shares it. Left to the garbage collector, every 64 MB that pass
 * would trigger a full collection.
 */
function giveBack(piece: Buffer): void {
  const { buffer, byteLength } = piece;
  if (buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer?.(0);
}

/** Ends `to` after the last byte read from `from`, also where that breaks. `onBytes` signals traffic. */
export function passBytes(from: Duplex, to: Duplex, onBytes: () => void): void {
  if (from.readableEnded || from.destroyed) {
    // It ended before the listener was attached.
    to.end();
    return;
  }
  if (passBlocks(from, to, onBytes)) return;
  let held: Buffer[] = [];
  let bytes = 0;
  let isPlanned = false;
  let isHeldBack = false;
  // Safety: only a real socket is known to be done with a buffer when its write callback fires.
  const isSocket = to instanceof Socket;
  const hold = (): void => {
    if (isHeldBack || bytes + to.writableLength < HELD_BYTES_MAX) return;
    isHeldBack = true;
    from.pause();
  };
  // Resumes before the buffer is empty, so that the other end never waits for us.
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
    onBytes();
    setImmediate(flush);
  });
  const end = (): void => {
    // Safety: a paused socket reads ahead, and emits none of that after a reset.
    for (let rest = from.read(); rest !== null; rest = from.read()) held.push(rest);
    flush();
    to.end();
  };
  from.on("end", end).on("close", end);
}
