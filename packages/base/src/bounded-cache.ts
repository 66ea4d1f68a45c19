/** Caches with a size limit. */
import { QueueMap } from "./queue-map.ts";

/**
 * A `Map` of bounded size that evicts its oldest entry. An entry's age counts from its last `set` or `touch`:
 * read with `get` for first-in-first-out eviction, with `touch` for an LRU cache.
 */
export class BoundedCache<Key, Value> extends QueueMap<Key, Value> {
  readonly #sizeMax: number;
  readonly #onEvict: ((value: Value) => void) | undefined;

  /** `onEvict` is not called for entries that are deleted, replaced or cleared. */
  constructor(sizeMax: number, onEvict?: (value: Value) => void) {
    super();
    this.#sizeMax = sizeMax;
    this.#onEvict = onEvict;
  }

  override set(key: Key, value: Value): this {
    this.delete(key);
    super.set(key, value);
    if (this.size > this.#sizeMax) {
      const [, evicted] = this.shift()!;
      this.#onEvict?.(evicted);
    }
    return this;
  }

  /** Like `get`, and makes the entry the newest. */
  touch(key: Key): Value | undefined {
    const value = this.get(key);
    if (value !== undefined) this.set(key, value);
    return value;
  }
}
