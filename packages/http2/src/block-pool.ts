/**
 * Blocks in which a connection's frames and the pieces of large answers are gathered, used again once they
 * are out: fresh memory costs page faults, and collections of the whole heap, since it counts for V8. Many
 * connections with little to say need many small blocks, a few with much to say large ones: then a turn is
 * mostly one block, and so one write, which Node takes as it is; several are copied together once more.
 *
 * Safety: a block may be given back only once the write that carried it has called back.
 */

/** Of the largest blocks there are. */
export const BLOCK_BYTES_MAX = 256 * 1024;
const SIZES = [4 * 1024, 32 * 1024, 128 * 1024, BLOCK_BYTES_MAX] as const;
/** Bound: bytes of each size that wait to be used again, in this thread. */
const SPARE_BYTES_MAX = 8 * 1024 * 1024;

const spares: readonly Buffer[][] = SIZES.map(() => []);
/** Our blocks by their memory, to tell them from others. */
const own = new WeakMap<ArrayBufferLike, Buffer>();

/** The smallest block that holds so many bytes, or the largest there is. Its content is undefined. */
export function takeBlock(bytes: number): Buffer {
  let size = 0;
  while (size < SIZES.length - 1 && SIZES[size]! < bytes) size++;
  const spare = spares[size]!.pop();
  if (spare !== undefined) return spare;
  const fresh = Buffer.allocUnsafeSlow(SIZES[size]!);
  own.set(fresh.buffer, fresh);
  return fresh;
}

/** Gives back what `takeBlock` gave, or parts of it, once nobody reads them; others are left alone. */
export function giveBlocks(blocks: readonly Buffer[]): void {
  for (const { buffer } of blocks) {
    const block = own.get(buffer);
    if (block === undefined) continue;
    const spare = spares[SIZES.indexOf(block.length as (typeof SIZES)[number])]!;
    if ((spare.length + 1) * block.length <= SPARE_BYTES_MAX) spare.push(block);
  }
}
