/**
 * Deflates pieces of gzip streams, one after the other in the thread pool. One stream serves all, since a
 * new one has to allocate and clear its tables; its full flush makes each piece independent and byte-aligned.
 */
import { constants, createDeflateRaw, type DeflateRaw } from "node:zlib";

const OPTIONS = {
  level: constants.Z_BEST_SPEED,
  flush: constants.Z_FULL_FLUSH,
  chunkSize: 64 << 10,
  // A piece's output is read at once when it is whole.
  readableHighWaterMark: 2 ** 30,
};
const NOTHING = Buffer.alloc(0);

let shared: DeflateRaw | undefined;

/** `piece` must not change until this settles. The result shares its memory with other results. */
export function deflatePiece(piece: Buffer): Promise<Buffer> {
  // An error reaches the callbacks of all writes, and destroys the stream.
  if (!shared || shared.destroyed) shared = createDeflateRaw(OPTIONS).on("error", () => {});
  const stream = shared;
  return new Promise((resolve, reject) => {
    stream.write(piece, (error) =>
      error ? reject(error) : resolve(stream.read(stream.readableLength) ?? NOTHING),
    );
  });
}
