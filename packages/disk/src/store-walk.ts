/**
 * A consistent iteration over a range as of the call, though it is read page by page while the range is
 * written to: what a write replaces ahead of the walk is kept until the walk has passed it.
 *
 *   a=1 b=1 c=1; page 1 shows a; then b is deleted, bb and c are written;
 *   page 2 reads bb and c, and shows b=1 c=1
 *
 * Bound: memory is what is replaced ahead of the walk. A long walk over a busy range should request one page
 * at a time instead, as FrozenHistory of the mvcc package does.
 */
import type { StoreEntry, StoreRange } from "@quorate/mvcc";

/** A string with one character a byte: equal for equal keys, and in the same order. */
export function keyText(key: Uint8Array): string {
  const bytes = key instanceof Buffer ? key : Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  return bytes.toString("latin1");
}

/** The cursor of one walk. */
export class StoreWalk {
  /** The walk is finished or abandoned. */
  isOver = false;
  readonly #start: string;
  readonly #end: string | undefined;
  /** The last key that the walk has passed. */
  #after: string | undefined;
  /** Values as the walk has to show them, of keys ahead that were written since; undefined: none. */
  readonly #replaced = new Map<string, Uint8Array | undefined>();

  constructor(range: StoreRange) {
    this.#start = range.start ? keyText(range.start) : "";
    this.#end = range.end && keyText(range.end);
  }

  /** The key after which the next page begins; undefined: at the start of the range. */
  get after(): Buffer | undefined {
    return this.#after === undefined ? undefined : Buffer.from(this.#after, "latin1");
  }

  /** Call it before a key is written; `current` is what it holds. */
  replacing(key: string, current: () => Uint8Array | undefined): void {
    const isAhead = this.#after === undefined ? key >= this.#start : key > this.#after;
    if (!isAhead || (this.#end !== undefined && key >= this.#end) || this.#replaced.has(key)) return;
    const value = current();
    // The writer may change the bytes by now.
    this.#replaced.set(key, value && Buffer.from(value));
  }

  /** What the walk shows of the next entries of the range as they are now; none: the range has ended. */
  pass(found: readonly StoreEntry[]): readonly StoreEntry[] {
    const last = found.at(-1)?.[0];
    const upTo = last && keyText(last);
    this.#after = upTo;
    if (this.#replaced.size === 0) return found;
    const shown: StoreEntry[] = found.filter(([key]) => !this.#replaced.has(keyText(key)));
    for (const [key, value] of this.#replaced) {
      if (upTo !== undefined && key > upTo) continue;
      this.#replaced.delete(key);
      if (value) shown.push([Buffer.from(key, "latin1"), value]);
    }
    return shown.sort(([a], [b]) => Buffer.compare(a, b));
  }
}
