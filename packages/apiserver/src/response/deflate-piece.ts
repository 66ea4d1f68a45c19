/**
 * Deflates pieces of gzip streams in the thread pool. A new zlib stream has to allocate and clear its tables,
 * so a few serve all; a full flush makes each piece independent and byte-aligned.
 */
import { constants, createDeflateRaw, type DeflateRaw } from "node:zlib";

const OPTIONS = {
  level: constants.Z_BEST_SPEED,
  flush: constants.Z_FULL_FLUSH,
  chunkSize: 64 << 10,
  // A piece's output is read at once when it is whole.
  readableHighWaterMark: 2 ** 30,
};
/**
 * A stream finishes one piece in each turn of the event loop, and a busy server has few turns. Bound: the
 * log's syncs queue behind these pieces in the pool, for a few milliseconds at most.
 */
export const STREAMS_MAX = 16;
const NOTHING = Buffer.alloc(0);

let streams: DeflateRaw[] = [];

function leastBusyStream(): DeflateRaw {
  // An error reaches the callbacks of all writes, and destroys the stream.
  streams = streams.filter(({ destroyed }) => !destroyed);
  if (streams.length < STREAMS_MAX && streams.every(({ writableLength }) => writableLength > 0))
    streams.push(createDeflateRaw(OPTIONS).on("error", () => {}));
  return streams.reduce((least, one) => (one.writableLength < least.writableLength ? one : least));
}

/** `piece` must not change until this settles. The result shares its memory with other results. */
export function deflatePiece(piece: Buffer): Promise<Buffer> {
  const stream = leastBusyStream();
  return new Promise((resolve, reject) => {
    stream.write(piece, (error) =>
      error ? reject(error) : resolve(stream.read(stream.readableLength) ?? NOTHING),
    );
  });
}
