/** The order of work queues and of evictions from caches. */

/** Bound: an iterator retains every table that the map has replaced since its last step. */
const SETS_PER_ITERATOR = 1_024;

/**
 * A `Map` whose oldest entry is removed in constant time. A new iterator of V8 first walks over the entries
 * that were deleted before it, so taking the first entry with one each time is quadratic.
 */
export class QueueMap<Key, Value> extends Map<Key, Value> {
  /** Invariant: every entry is ahead of it. */
  #front: MapIterator<[Key, Value]> | undefined;
  #sets = 0;

  override set(key: Key, value: Value): this {
    if (++this.#sets === SETS_PER_ITERATOR) {
      this.#sets = 0;
      this.#front = undefined;
    }
    return super.set(key, value);
  }

  /** Removes the entry that was inserted first, and returns it. */
  shift(): [Key, Value] | undefined {
    if (this.size === 0) return undefined;
    this.#front ??= this.entries();
    const oldest = this.#front.next().value!;
    this.delete(oldest[0]);
    if (this.size === 0) this.#front = undefined;
    return oldest;
  }
}
