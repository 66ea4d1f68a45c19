/** Reads pages from LevelDB, with an iterator that its owner closes before any write (ADR 0024). */
import type { Iterator, Level } from "level";

/**
 * Bound: bytes in one page, however large the values are. Measured: a pass over a state is a third faster
 * with pages that stay in the CPU's cache; a page by itself should be worth the opening of its iterator.
 */
const PAGE_BYTES = { single: 1 << 20, pass: 256 << 10 } as const;

type Database = Level<Buffer, Buffer>;

/** [start, end), or the part of it after `after`. */
type Bounds = Readonly<Record<"start" | "end" | "after", Buffer | undefined>>;

/** The method by which the LevelDB binding provides `nextv`; it also reads after an abort. */
interface NativeIterator {
  _nextv(size: number): Promise<unknown>;
}

/** Frees the memory of a value that shares it with nothing else. */
export function releaseValue({ buffer, byteOffset, length }: Buffer): void {
  if (byteOffset === 0 && buffer.byteLength === length) (buffer as ArrayBuffer).transfer(0);
}

/** The pages within bounds, of the state as it was when this was made. */
export class PageIterator {
  readonly #reading = new AbortController();
  readonly #iterator: Iterator<Database, Buffer, Buffer>;

  /** `isSingle`: only one page will be read. */
  constructor(database: Database, { start, end, after }: Bounds, isSingle: boolean) {
    this.#iterator = database.iterator({
      ...(after ? { gt: after } : start && { gte: start }),
      ...(end && { lt: end }),
      fillCache: false,
      highWaterMarkBytes: isSingle ? PAGE_BYTES.single : PAGE_BYTES.pass,
      signal: this.#reading.signal,
    });
  }

  /** The next entries, `size` at most; none at the end. */
  next(size: number): Promise<readonly [Buffer, Buffer][]> {
    return this.#iterator.nextv(size);
  }

  async close(): Promise<void> {
    // Bound: a closed iterator holds a native copy of its last read until V8, which does not know that size,
    // collects the whole heap: gigabytes in a backup. An aborted read drops the copy, and rejects.
    this.#reading.abort(null);
    await (this.#iterator as unknown as NativeIterator)._nextv(1).catch(() => {});
    await this.#iterator.close();
  }
}
