/**
 * The `shardSelector` of lists and watches (KEP-5866): ranges of the 64-bit FNV-1a hash of an object's UID or
 * namespace. Hashes and bounds are hex text, as clients write them: `0x` and 16 digits, or 2^64 as an end.
 */

/** The fields by which objects can be sharded. */
export const SHARD_KEYS = ["object.metadata.uid", "object.metadata.namespace"] as const;

/** The hashes [start, end). */
export interface ShardRange {
  readonly start: string;
  readonly end: string;
}

/** Selects the objects whose hash of `key` is in one of the ranges. */
export interface ShardSelector {
  readonly key: (typeof SHARD_KEYS)[number];
  readonly ranges: readonly ShardRange[];
}

/** The prime is 2^40 plus this. */
const FNV_PRIME_LOW = 0x1b3;

/** The hash of a field's value. */
export function shardHash(value: string): string {
  let high = 0xcbf29ce4;
  let low = 0x84222325;
  for (const byte of Buffer.from(value)) {
    low = (low ^ byte) >>> 0;
    const product = low * FNV_PRIME_LOW;
    high = (Math.imul(high, FNV_PRIME_LOW) + (low << 8) + Math.floor(product / 2 ** 32)) >>> 0;
    low = product >>> 0;
  }
  return `0x${high.toString(16).padStart(8, "0")}${low.toString(16).padStart(8, "0")}`;
}

/** Compares two hashes or bounds. */
export function isHashLess(a: string, b: string): boolean {
  return a.length === b.length ? a < b : a.length < b.length;
}

/** Whether the selector selects the objects with this hash. */
export function isInShard({ ranges }: ShardSelector, hash: string): boolean {
  return ranges.some(({ start, end }) => !isHashLess(hash, start) && isHashLess(hash, end));
}

/** The canonical text, as in a list's `metadata.shardInfo`. */
export function formatShardSelector({ key, ranges }: ShardSelector): string {
  return ranges.map(({ start, end }) => `shardRange(${key}, '${start}', '${end}')`).join(" || ");
}
