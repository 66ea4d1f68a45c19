/**
 * Lists with `x-kubernetes-list-type` set or map: order doesn't count when they are compared, and `a + b`
 * replaces items of `a` by those of `b` with the same key.
 */

/** Returns an item's key. */
export type KeyOf = (item: unknown) => unknown;

type Equal = (a: unknown, b: unknown) => boolean;

/** A list that is a set, or a map by fields. */
export class KeyedList extends Array<unknown> {
  /** `map` and others of Array's make plain lists. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  keyOf: KeyOf = (item) => item;

  static withKey(items: readonly unknown[], keyOf: KeyOf): KeyedList {
    const list = new KeyedList();
    list.keyOf = keyOf;
    for (const item of items) list.push(item);
    return list;
  }

  /** Whether another list of the same length has an equal item for each key. */
  equalsUnordered(other: readonly unknown[], equal: Equal): boolean {
    const own = new Map(this.map((item) => [this.keyOf(item), item]));
    const seen = new Set<unknown>();
    for (const item of other) {
      const key = this.keyOf(item);
      if (!own.has(key) || !equal(own.get(key), item)) return false;
      seen.add(key);
    }
    return seen.size === own.size;
  }

  /** This list, with the other's items in place of those with the same key, new ones at the end. */
  merge(other: readonly unknown[]): KeyedList {
    const merged = KeyedList.withKey(this, this.keyOf);
    const places = new Map(this.map((item, at) => [this.keyOf(item), at]));
    for (const item of other) {
      const key = this.keyOf(item);
      const at = places.get(key);
      if (at !== undefined) merged[at] = item;
      else {
        places.set(key, merged.length);
        merged.push(item);
      }
    }
    return merged;
  }
}
