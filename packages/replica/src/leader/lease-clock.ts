/**
 * The time that counts against leases: the member's monotonic clock, minus the time in which it could process
 * no renewal. A renewal that waited in a socket during a stall finds its lease as it was when the stall
 * began.
 *
 *   ticks at 0, 100, 3100 with a heartbeat of 100   ->   lease time 0, 100, 300
 *
 * Safety: it never runs faster than the member's clock, so no lease ends early by it.
 */

/** A tick later than this indicates a stall; shorter delays make no renewal late. */
const LATE_MS = 100;

/** One member's clock for leases. */
export class LeaseClock {
  readonly #now: () => number;
  readonly #gapMsMax: number;
  #tickedAt: number;
  #stalledMs = 0;

  /** `tick` is due every `heartbeatMs`. */
  constructor(now: () => number, heartbeatMs: number) {
    this.#now = now;
    this.#gapMsMax = heartbeatMs + LATE_MS;
    this.#tickedAt = now();
  }

  /** The lease time at `now` of the member's clock. Also right before the tick that follows a stall. */
  at(now: number): number {
    return Math.min(now, this.#tickedAt + this.#gapMsMax) - this.#stalledMs;
  }

  now(): number {
    return this.at(this.#now());
  }

  /**
   * Called on every tick. `isBlocked`: renewals have been blocked since the last tick, though the loop ran.
   */
  tick(isBlocked: boolean): void {
    const now = this.#now();
    const gapMs = now - this.#tickedAt;
    this.#stalledMs += isBlocked ? gapMs : Math.max(0, gapMs - this.#gapMsMax);
    this.#tickedAt = now;
  }
}
