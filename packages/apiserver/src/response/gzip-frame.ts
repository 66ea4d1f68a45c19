/** What surrounds deflated pieces in a gzip stream (RFC 1952). */
import zlib from "node:zlib";

/** The header of a gzip stream. */
export const GZIP_HEAD = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 0xff]);
/** An empty last block, and room for checksum and length. */
const TAIL = [3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

/** Whether we can write the tail ourselves: false before Node 20.15. */
export const canJoinGzip = typeof zlib.crc32 === "function";

/** The end of a gzip stream, by the CRC-32 and the length of its content. */
export function gzipTail(checksum: number, length: number): Buffer {
  const tail = Buffer.from(TAIL);
  tail.writeUInt32LE(checksum, 2);
  tail.writeUInt32LE(length >>> 0, 6);
  return tail;
}
