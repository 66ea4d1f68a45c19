/**
 * Shares the event loop: work that takes long in one piece (a large range) is done in different turns when
 * there is more of it, so that heartbeats, watches and small calls get in between (decision 13).
 */

/** Bound: how long such work may take of one turn before the next piece waits for another. */
const TURN_MS = 8;

/** The budget of one surface. */
export class TurnBudget {
  #spentMs = 0;
  #isCounting = false;

  /** Whether the turn has had enough. */
  get isSpent(): boolean {
    return this.#spentMs >= TURN_MS;
  }

  /** Does a piece of work in a turn that has time left, and counts what it takes. */
  async spend<Result>(work: () => Result): Promise<Result> {
    // No await between the look and the work: all reads that one barrier lets go would pass it together.
    while (this.isSpent) await new Promise<void>((resolve) => setImmediate(resolve));
    const start = performance.now();
    try {
      return work();
    } finally {
      this.#spentMs += performance.now() - start;
      this.#count();
    }
  }

  #count(): void {
    if (this.#isCounting || !this.isSpent) return;
    this.#isCounting = true;
    // Behind what waits for this turn's end already, so that each of them gets a turn.
    setImmediate(() => {
      this.#isCounting = false;
      this.#spentMs = 0;
    });
  }
}
