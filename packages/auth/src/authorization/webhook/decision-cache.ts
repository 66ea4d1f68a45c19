/** An LRU cache of webhook decisions, each with a TTL. */
import { BoundedCache, type Clock } from "@quorate/base";

interface Kept<Result> {
  readonly result: Result;
  readonly untilMs: number;
}

/** Keyed by the request's JSON. */
export class DecisionCache<Result> {
  readonly #clock: Clock;
  readonly #decisions: BoundedCache<string, Kept<Result>>;

  constructor(clock: Clock, decisionsMax: number) {
    this.#clock = clock;
    this.#decisions = new BoundedCache(decisionsMax);
  }

  find(review: string): Result | undefined {
    const kept = this.#decisions.touch(review);
    if (kept !== undefined && kept.untilMs > this.#clock.now()) return kept.result;
    this.#decisions.delete(review);
    return undefined;
  }

  keep(review: string, result: Result, ttlMs: number): void {
    if (ttlMs <= 0) return;
    this.#decisions.set(review, { result, untilMs: this.#clock.now() + ttlMs });
  }
}
