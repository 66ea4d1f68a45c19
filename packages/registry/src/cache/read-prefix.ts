/**
 * Reads everything below a prefix at one revision, page by page, so that no response is large and other
 * requests can interleave. The next page is prefetched while the reader processes the current one. If the
 * store streams, pages are requested only from where its stream broke off.
 */
import { setImmediate } from "node:timers/promises";
import { prefixEnd } from "@quorate/base";
import type { KeyValue, Kv, RangeRequest, RangeResponse } from "@quorate/mvcc";

/** Bound: the target size of a page in bytes, estimated from the previous page, and its maximum of keys. */
const PAGE_BYTES = 256 << 10;
/** Once this much has been read, pages are larger: a large store needs fewer round trips and counts. */
const LARGE = { afterBytes: 64 << 20, pageBytes: 1 << 20 } as const;
const PAGE_KEYS_MAX = 1_000;
const FIRST_PAGE_KEYS = 64;

/**
 * The bytes of a page are valid until the next one is requested. Throws COMPACTED where the store no longer
 * has the revision.
 */
export async function* readPrefix(
  kv: Kv,
  prefix: string,
  revision: number,
  options: Pick<RangeRequest, "keysOnly"> = {},
): AsyncGenerator<readonly KeyValue[]> {
  const rangeEnd = prefixEnd(Buffer.from(prefix));
  let from = Buffer.from(prefix);
  let isWhole = false;
  const pieces = kv.rangePieces?.({ ...options, key: from, rangeEnd, revision, serializable: true });
  for await (const { kvs, isLast } of pieces ?? []) {
    if (kvs.length > 0) from = keyAfter(kvs.at(-1)!);
    isWhole = isLast;
    yield kvs;
  }
  if (isWhole) return;
  const read = (key: Uint8Array, limit: number): Promise<RangeResponse> =>
    kv.range({ ...options, key, rangeEnd, limit, revision, serializable: true });
  let next = read(from, FIRST_PAGE_KEYS);
  let readBytes = 0;
  for (;;) {
    const { kvs, more, release } = await next;
    const last = kvs[kvs.length - 1];
    const isLast = !more || !last;
    if (!isLast) {
      const bytes = bytesOf(kvs);
      readBytes += bytes;
      const wanted = readBytes < LARGE.afterBytes ? PAGE_BYTES : LARGE.pageBytes;
      const keys = Math.min(PAGE_KEYS_MAX, Math.floor((wanted * kvs.length) / bytes));
      next = read(keyAfter(last), Math.max(1, keys));
      // A reader that stops early ignores the prefetch's error.
      next.catch(() => {});
      // Lets the request be sent before this thread is busy.
      await setImmediate();
    }
    yield kvs;
    release?.();
    if (isLast) return;
  }
}

function keyAfter({ key }: KeyValue): Buffer<ArrayBuffer> {
  return Buffer.concat([key, Buffer.from([0])]);
}

function bytesOf(kvs: readonly KeyValue[]): number {
  let bytes = 0;
  for (const { key, value } of kvs) bytes += key.length + value.length;
  return bytes;
}
