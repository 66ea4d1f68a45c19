/**
 * Deflates pieces of gzip streams in the thread pool. A new zlib stream has to allocate and clear its tables,
 * so a few serve all; a full flush makes each piece independent and byte-aligned.
 */
import { constants, createDeflateRaw, type DeflateRaw } from "node:zlib";
import { deflateStrategy } from "./deflate-strategy.ts";

const OPTIONS = {
  level: constants.Z_BEST_SPEED,
  flush: constants.Z_FULL_FLUSH,
  chunkSize: 64 << 10,
  // A piece's output is read at once when it is whole.
  readableHighWaterMark: 2 ** 30,
};
/**
 * Of each strategy. A stream finishes one piece in each turn of the event loop, and a busy server has few
 * turns. Bound: the log's syncs queue behind these pieces in the pool, for a few milliseconds at most.
 */
export const STREAMS_MAX = 16;
const NOTHING = Buffer.alloc(0);

const streamsByStrategy = new Map<number, DeflateRaw[]>();

function leastBusyStream(strategy: number): DeflateRaw {
  // An error reaches the callbacks of all writes, and destroys the stream.
  const streams = (streamsByStrategy.get(strategy) ?? []).filter(({ destroyed }) => !destroyed);
  streamsByStrategy.set(strategy, streams);
  if (streams.length < STREAMS_MAX && streams.every(({ writableLength }) => writableLength > 0))
    streams.push(createDeflateRaw({ ...OPTIONS, strategy }).on("error", () => {}));
  return streams.reduce((least, one) => (one.writableLength < least.writableLength ? one : least));
}

/** `piece` must not change until this settles. The result shares its memory with other results. */
export function deflatePiece(piece: Buffer): Promise<Buffer> {
  const stream = leastBusyStream(deflateStrategy(piece));
  return new Promise((resolve, reject) => {
    stream.write(piece, (error) =>
      error ? reject(error) : resolve(stream.read(stream.readableLength) ?? NOTHING),
    );
  });
}
