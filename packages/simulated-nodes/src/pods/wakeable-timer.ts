/** A pause that ends early when something has changed. */

/** Any number of pauses at a time. */
export class WakeableTimer {
  readonly #waiting = new Set<() => void>();

  /** Resolves after `ms`, or when woken; absent: only then. */
  wait(ms?: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(done);
        resolve();
      };
      const timer = ms === undefined ? undefined : setTimeout(done, ms);
      this.#waiting.add(done);
    });
  }

  /** Ends all pauses. */
  wake(): void {
    for (const done of [...this.#waiting]) done();
  }
}
