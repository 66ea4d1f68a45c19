/** A connection that passes a limited number of bytes a second in each direction. */
import { Duplex } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";

/** Bytes pass in slices of this duration. */
const SLICES_A_SECOND = 10;

/** Passes bytes on in slices, and resolves when the time that they are allowed has passed. */
function pacer(bytesPerSecond: number, isOver: () => boolean) {
  const sliceBytes = Math.ceil(bytesPerSecond / SLICES_A_SECOND);
  let freeAt = 0;
  return async (bytes: Buffer, pass: (slice: Buffer) => unknown): Promise<void> => {
    for (let at = 0; at < bytes.length && !isOver(); at += sliceBytes) {
      const slice = bytes.subarray(at, at + sliceBytes);
      const now = performance.now();
      const waitMs = freeAt - now;
      // Late timers are made up for, but an idle time gives no more credit than one slice.
      freeAt = Math.max(freeAt, now - 1000 / SLICES_A_SECOND) + (slice.length / bytesPerSecond) * 1000;
      if (waitMs > 0) await delay(waitMs, undefined, { ref: false });
      await pass(slice);
    }
  };
}

/** Takes over `socket`: it ends and breaks with the result. */
export function throttledConnection(socket: Duplex, bytesPerSecond: number): Duplex {
  const paceIn = pacer(bytesPerSecond, () => throttled.destroyed);
  const paceOut = pacer(bytesPerSecond, () => socket.destroyed);
  let incoming = Promise.resolve();
  let piecesWaiting = 0;
  const throttled: Duplex = new Duplex({
    read: () => {
      if (piecesWaiting === 0) socket.resume();
    },
    write: (bytes: Buffer, _encoding, done) => {
      void paceOut(bytes, (slice) => new Promise((sent) => socket.write(slice, sent))).then(() => done());
    },
    final: (done) => void socket.end(() => done()),
    destroy: (error, done) => {
      socket.destroy();
      done(error);
    },
  });
  /** Runs a step after the bytes that have been read so far. */
  const inOrder = (step: () => unknown): void => {
    incoming = incoming.then(step).then(() => undefined);
  };
  socket.allowHalfOpen = true;
  socket.on("data", (bytes: Buffer) => {
    socket.pause();
    piecesWaiting++;
    inOrder(async () => {
      // Copied: a reader may free the memory of a piece.
      await paceIn(bytes, (slice) => throttled.push(Buffer.from(slice)));
      if (--piecesWaiting === 0 && throttled.readableLength < throttled.readableHighWaterMark)
        socket.resume();
    });
  });
  socket.on("end", () => inOrder(() => throttled.push(null)));
  socket.on("error", () => socket.destroy());
  socket.on("close", () => {
    if (!socket.readableEnded || !socket.writableFinished) throttled.destroy();
  });
  return throttled;
}
