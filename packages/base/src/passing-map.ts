/**
 * A map for high-churn entries such as requests in flight. A `Map` with constant inserts and deletes replaces
 * its table every few dozen entries, and a discarded table in the old generation retains its values until the
 * next full collection: each request would be promoted, with its buffers. Here such a table retains only
 * emptied boxes.
 */
export class PassingMap<Value> {
  readonly #boxes = new Map<number, { value: Value | undefined }>();

  get size(): number {
    return this.#boxes.size;
  }

  has(id: number): boolean {
    return this.#boxes.has(id);
  }

  get(id: number): Value | undefined {
    return this.#boxes.get(id)?.value;
  }

  set(id: number, value: Value): void {
    this.#boxes.set(id, { value });
  }

  /** False if there was none. */
  delete(id: number): boolean {
    const box = this.#boxes.get(id);
    if (box === undefined) return false;
    box.value = undefined;
    return this.#boxes.delete(id);
  }

  clear(): void {
    this.#boxes.clear();
  }

  /** In the order in which they came; the map may be changed meanwhile. */
  *values(): IterableIterator<Value> {
    for (const { value } of this.#boxes.values()) yield value as Value;
  }
}
