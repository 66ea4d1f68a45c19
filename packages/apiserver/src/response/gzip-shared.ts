/**
 * One gzip stream (RFC 1952) of pieces that many responses share: each is deflated once and by itself, and is
 * byte-aligned, so that any of them may follow any other.
 */
import zlib from "node:zlib";
import { deflatePiece } from "./deflate-piece.ts";

/** The header of a gzip stream. */
export const GZIP_HEAD = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 0xff]);
/** An empty last block, and room for checksum and length. */
const TAIL = [3, 0, 0, 0, 0, 0, 0, 0, 0, 0];
const deflated = new WeakMap<Buffer, Promise<Buffer>>();

/** False before Node 20.15. */
export const canGzipShared = typeof zlib.crc32 === "function";

/** The pieces must never change. */
export function* gzipShared(pieces: Iterable<Buffer>): Generator<Buffer | Promise<Buffer>> {
  let checksum = 0;
  let length = 0;
  yield GZIP_HEAD;
  for (const piece of pieces) {
    checksum = zlib.crc32(piece, checksum);
    length += piece.length;
    if (!deflated.has(piece)) deflated.set(piece, deflatePiece(piece));
    yield deflated.get(piece)!;
  }
  yield gzipTail(checksum, length);
}

/** The end of a gzip stream, by the CRC-32 and the length of its content. */
export function gzipTail(checksum: number, length: number): Buffer {
  const tail = Buffer.from(TAIL);
  tail.writeUInt32LE(checksum, 2);
  tail.writeUInt32LE(length >>> 0, 6);
  return tail;
}
