/**
 * Rate limits what is free for a client and costly for the server: control frames, and streams that are
 * opened and reset at once (rapid reset). A burst is allowed, then a rate per second.
 */

/** The burst and the rate. */
export interface FloodLimit {
  readonly burst: number;
  /** Per second. */
  readonly rate: number;
}

/** One rate limiter of one connection. */
export class FloodGuard {
  readonly #limit: FloodLimit;
  #left: number;
  #countedAt = performance.now();

  constructor(limit: FloodLimit) {
    this.#limit = limit;
    this.#left = limit.burst;
  }

  /** Counts one event; false if it exceeds the limit. */
  take(): boolean {
    if (--this.#left < 0) this.#refill();
    return this.#left >= 0;
  }

  /** The time until the counted events are within the limit again. */
  debtMs(): number {
    if (this.#left < 0) this.#refill();
    return this.#left < 0 ? (-this.#left / this.#limit.rate) * 1000 : 0;
  }

  #refill(): void {
    const now = performance.now();
    const { burst, rate } = this.#limit;
    this.#left = Math.min(burst, this.#left + ((now - this.#countedAt) / 1000) * rate);
    this.#countedAt = now;
  }
}
