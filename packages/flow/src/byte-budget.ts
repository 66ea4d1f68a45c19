/**
 * The memory budget of requests in flight: buffered responses, request bodies and their decoded objects.
 * Seats bound how many requests execute, not how large they are.
 *
 * Bound: one priority level uses half of it at most, so that a flood there leaves room for the others; small
 * requests are counted but never delayed, as their seats bound them.
 */

/** Requests up to this size execute even if the budget is exhausted. */
export const SMALL_BYTES = 64 * 1024;

/** One for all levels of a process. */
export class ByteBudget {
  readonly bytesMax: number;
  #used = 0;

  /** `bytesMax`: Infinity for no bound. */
  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get used(): number {
    return this.#used;
  }

  /**
   * The bytes charged for a request. They are capped below a level's share, so that a larger one can still
   * execute, beside the small ones that never stop coming.
   */
  countedBytes(bytes: number): number {
    return Math.min(bytes, this.bytesMax * 0.4);
  }

  /** Whether a request may begin at a level that uses `usedByLevel` already. */
  hasRoom(bytes: number, usedByLevel: number): boolean {
    if (bytes <= SMALL_BYTES) return true;
    return this.#used + bytes <= this.bytesMax && usedByLevel + bytes <= this.bytesMax / 2;
  }

  take(bytes: number): void {
    this.#used += bytes;
  }

  give(bytes: number): void {
    this.#used -= bytes;
  }
}
