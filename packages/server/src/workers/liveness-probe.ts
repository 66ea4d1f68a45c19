/**
 * Notices an API worker that hangs. Its clients would wait for good, while the other workers pass `/livez`.
 */
import type { Clock, Timer } from "@quorate/base";

const PERIOD_MS = 5_000;
const FAILURE_THRESHOLD = 12;

/** Bound: how long a worker may not respond. By then the default request timeout has passed. */
export const HUNG_AFTER_MS = PERIOD_MS * FAILURE_THRESHOLD;

/**
 * Pings one process. Counts periods, not time: after a suspended machine or a paused container, in which
 * neither process ran, the worker has failed one probe at most.
 */
export class LivenessProbe {
  readonly #clock: Clock;
  readonly #ping: () => void;
  readonly #hung: () => void;
  #unanswered = 0;
  #timer: Timer;

  /** `hung` is called at most once. */
  constructor(clock: Clock, ping: () => void, hung: () => void) {
    this.#clock = clock;
    this.#ping = ping;
    this.#hung = hung;
    this.#timer = this.#schedule();
  }

  /** The process has responded. */
  succeeded(): void {
    this.#unanswered = 0;
  }

  stop(): void {
    this.#timer.cancel();
  }

  #schedule(): Timer {
    return this.#clock.setTimer(PERIOD_MS, () => {
      if (this.#unanswered++ >= FAILURE_THRESHOLD) return this.#hung();
      this.#timer = this.#schedule();
      this.#ping();
    });
  }
}
