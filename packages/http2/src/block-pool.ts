/**
 * A pool of buffers for a connection's frames and the chunks of large responses. Fresh memory costs page
 * faults and full garbage collections, since V8 counts it. Many quiet connections need many small blocks, a
 * few busy ones need large blocks: then an event loop turn is mostly one block and one write, which Node does
 * not copy; several blocks would be copied together once more.
 *
 * Safety: a block may be returned only after the write that carried it has called back.
 */

/** The size of the largest blocks for chunks of a response. */
export const BLOCK_BYTES_MAX = 256 * 1024;
/** Holds all that a connection writes at once: a megabyte, and the frame that exceeds it. */
export const WRITE_BYTES_MAX = 1152 * 1024;
const SIZES = [4 * 1024, 32 * 1024, 128 * 1024, BLOCK_BYTES_MAX, WRITE_BYTES_MAX] as const;
/** Bound: pooled bytes of each size, in this thread. */
const SPARE_BYTES_MAX = 8 * 1024 * 1024;
/** Bound: the same for a while. A fan-out on a busy server has the blocks of hundreds of nodes in flight. */
const BURST = { spareBytesMax: 48 * 1024 * 1024, ms: 10_000 } as const;

const spares: readonly Buffer[][] = SIZES.map(() => []);
/** Our blocks by their memory, to distinguish them from other buffers. */
const own = new WeakMap<ArrayBufferLike, Buffer>();
let isTrimDue = false;

/** The smallest block that holds this many bytes, or one of `bytesMax`. Its content is undefined. */
export function takeBlock(bytes: number, bytesMax = BLOCK_BYTES_MAX): Buffer {
  let size = 0;
  while (size < SIZES.length - 1 && SIZES[size]! < Math.min(bytes, bytesMax)) size++;
  const spare = spares[size]!.pop();
  if (spare !== undefined) return spare;
  const fresh = Buffer.allocUnsafeSlow(SIZES[size]!);
  own.set(fresh.buffer, fresh);
  return fresh;
}

/** A copy of all parts, in a pooled block if they fit one. */
export function joinInBlock(parts: readonly Buffer[]): Buffer {
  const bytes = parts.reduce((sum, { length }) => sum + length, 0);
  if (bytes > WRITE_BYTES_MAX) return Buffer.concat(parts, bytes);
  const block = takeBlock(bytes, WRITE_BYTES_MAX);
  let at = 0;
  for (const part of parts) at += part.copy(block, at);
  return block.subarray(0, bytes);
}

/** Returns blocks from `takeBlock`, or views of them, once unused; other buffers are ignored. */
export function giveBlocks(blocks: readonly Buffer[]): void {
  for (const { buffer } of blocks) {
    const block = own.get(buffer);
    if (block === undefined) continue;
    const spare = spares[SIZES.indexOf(block.length as (typeof SIZES)[number])]!;
    const bytes = (spare.length + 1) * block.length;
    if (bytes > BURST.spareBytesMax) continue;
    spare.push(block);
    if (bytes <= SPARE_BYTES_MAX || isTrimDue) continue;
    isTrimDue = true;
    setTimeout(trimSpares, BURST.ms).unref();
  }
}

function trimSpares(): void {
  isTrimDue = false;
  for (const [size, spare] of spares.entries()) spare.splice(Math.floor(SPARE_BYTES_MAX / SIZES[size]!));
}
