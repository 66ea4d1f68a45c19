/**
 * Shares the event loop among requests that run in steps. Together they get a few milliseconds of a turn,
 * however many they are. A request takes its first step at once where the turn has time left, and otherwise
 * before those that have begun, which take turns: a small range never waits for the end of a large one.
 */
import type { Steps } from "./steps.ts";

/** Bound: what the steps of one turn take, beyond the last of them. */
const TURN_MS = 8;

interface Job {
  readonly steps: Steps<unknown>;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The requests in steps of one thread. */
export class StepScheduler {
  readonly #now: () => number;
  readonly #soon: (run: () => void) => void;
  readonly #waiting = new Set<Job>();
  readonly #begun = new Set<Job>();
  #spentMs = 0;
  #isScheduled = false;

  /** `soon` calls back in a later turn of the event loop. */
  constructor(now: () => number, soon: (run: () => void) => void) {
    this.#now = now;
    this.#soon = soon;
  }

  /** Resolves with what the steps return, rejects with what they throw. */
  run<Result>(steps: Steps<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const job: Job = { steps, resolve: resolve as Job["resolve"], reject };
      if (this.#spentMs < TURN_MS) this.#step(job);
      else this.#waiting.add(job);
      this.#schedule();
    });
  }

  #step(job: Job): void {
    const start = this.#now();
    try {
      const step = job.steps.next();
      if (step.done) job.resolve(step.value);
      else this.#begun.add(job);
    } catch (error) {
      job.reject(error);
    }
    this.#spentMs += this.#now() - start;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size + this.#begun.size === 0) return;
    this.#isScheduled = true;
    this.#soon(() => {
      this.#isScheduled = false;
      this.#spentMs = 0;
      this.#stepEach(this.#waiting);
      this.#stepEach(this.#begun);
      this.#schedule();
    });
  }

  /** At least one step, so that neither queue starves the other. */
  #stepEach(jobs: Set<Job>): void {
    for (const job of jobs) {
      jobs.delete(job);
      this.#step(job);
      if (this.#spentMs >= TURN_MS) return;
    }
  }
}
