/** Reads one page from LevelDB, with an iterator that lives only for that. */
import type { Level } from "level";

/** Bound: bytes in one page, however large the values are. */
const PAGE_BYTES = 1024 * 1024;

/** [start, end), or the part of it after `after`. */
type Bounds = Readonly<Record<"start" | "end" | "after", Buffer | undefined>>;

/** The method by which the LevelDB binding provides `nextv`; it also reads after an abort. */
interface NativeIterator {
  _nextv(size: number): Promise<unknown>;
}

/** The first entries within the bounds, `size` at most. */
export async function readPage(
  database: Level<Buffer, Buffer>,
  { start, end, after }: Bounds,
  size: number,
): Promise<readonly [Buffer, Buffer][]> {
  const reading = new AbortController();
  const iterator = database.iterator({
    ...(after ? { gt: after } : start && { gte: start }),
    ...(end && { lt: end }),
    fillCache: false,
    highWaterMarkBytes: PAGE_BYTES,
    signal: reading.signal,
  });
  try {
    const page = await iterator.nextv(size);
    // Bound: a closed iterator holds a native copy of its last read until V8, which does not know that size,
    // collects the whole heap: gigabytes in a backup. An aborted read drops the copy, and rejects.
    reading.abort(null);
    await (iterator as unknown as NativeIterator)._nextv(1).catch(() => {});
    return page;
  } finally {
    await iterator.close();
  }
}
