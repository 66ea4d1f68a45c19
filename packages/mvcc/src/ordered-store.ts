/**
 * The `OrderedStore` port: a map of byte strings in byte order that keeps the applied state. Writes are not
 * synced one by one: the log is what is durable, and it is trimmed only below an applied index that a synced
 * write has covered. The owner ships a contract suite (`src/contract`) that runs on the in-memory store and
 * on the real adapter.
 */

export type StoreWrite =
  | { readonly type: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: "del"; readonly key: Uint8Array };

export interface StoreRange {
  /** Inclusive; absent: from the first key. */
  readonly start?: Uint8Array;
  /** Exclusive; absent: to the last key. */
  readonly end?: Uint8Array;
}

/** Options of `OrderedStore.pages`, documented there. */
export interface PageOptions {
  readonly transient?: boolean;
  readonly once?: boolean;
  /**
   * The reader needs only so many bytes of each value, so an entry may have just these, and `valueBytes`.
   * Values are still verified whole. Writes, other pages and `close` may wait until the iteration has ended.
   */
  readonly headBytes?: number | undefined;
}

/** `valueBytes`: the whole value's length, where `value` may be only its head. */
export type StoreEntry = readonly [key: Uint8Array, value: Uint8Array] & { readonly valueBytes?: number };

/** An atomic batch that is filled over many turns. Nothing of it is visible or durable before `write`. */
export interface OpenBatch {
  /** Puts of keys that the store does not have. */
  add(puts: readonly StoreWrite[]): void;
  /** As `OrderedStore.write`, but what was added is visible only once it has resolved. One at a time. */
  write(last: readonly StoreWrite[]): Promise<void>;
}

/** Begins a batch that is too large for one turn; one that is never written is dropped with the store. */
export function openBatch(store: OrderedStore): OpenBatch {
  const pieces: (readonly StoreWrite[])[] = [];
  return (
    store.openBatch?.() ?? {
      add: (puts) => void pieces.push(puts),
      write: (last) => store.write([...pieces, last].flat()),
    }
  );
}

export interface OrderedStore {
  /**
   * The newest written value, also of a write whose promise is still pending. The caller must not change the
   * bytes.
   */
  getSync(key: Uint8Array): Uint8Array | undefined;
  /**
   * Pages of entries in key order, seen as of the call. At most `pageSize` (default 1,000) entries a page.
   * Values that are `transient` are valid only until the next page is requested: their memory is used again
   * at once. With `once` there is one page at most. Safety: providers keep no reader of an older state open
   * between two pages, since a store that retains old versions for one can resurrect deleted records.
   */
  pages(range: StoreRange, pageSize?: number, options?: PageOptions): AsyncIterable<readonly StoreEntry[]>;
  /**
   * Atomic. Batches become visible in the order of the calls; with `sync`, it and all before are durable at
   * return.
   */
  write(batch: readonly StoreWrite[], options?: { readonly sync?: boolean }): Promise<void>;
  /**
   * As `write`, but nothing is done for it before the next `write`, `pages` or `close`, which flushes it: a
   * crash before that loses it. The bytes must stay as they are.
   */
  stage(batch: readonly StoreWrite[]): void;
  /** For the function `openBatch`: of stores that can do their share of the work piece by piece. */
  openBatch?(): OpenBatch;
  /** Reclaims the space of deleted records by rewriting the rest; absent if the store does so itself. */
  reclaim?(): Promise<void>;
  /**
   * Checks the checksums of its files, before all of it is read. Rejects with STATE_DAMAGED; stores without
   * files have none.
   */
  checkFiles?(): Promise<void>;
  /** A reader has found that records are missing or wrong; returns the STATE_DAMAGED that it is to throw. */
  reportDamage?(reason: string): Error;
  /** Approximate bytes on disk (or in memory). */
  sizeBytes(): Promise<number>;
  close(): Promise<void>;
}
