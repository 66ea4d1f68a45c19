/**
 * Lets proposals gather while entries are on their way. A round of messages and syncs costs what dozens of
 * commands do, and a command that comes meanwhile would wait for the next sync anyway. A lone writer never
 * waits; behind a long way or a stalled disk rounds overlap, GATHER_MS apart.
 */
import type { Clock, Timer } from "@quorate/base";

/** Bound: how long proposals wait for others at one member. */
const GATHER_MS = 5;

/** The pace of one member. */
export class ProposalPace {
  readonly #clock: Clock;
  readonly #wake: () => void;
  #timer: Timer | undefined;
  #isOverdue = false;

  /** `wake` is called when proposals have waited long enough. */
  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  /** Asked in every turn in which proposals wait: whether they go now. */
  lets(isAppending: boolean): boolean {
    if (isAppending && !this.#isOverdue) {
      this.#timer ??= this.#clock.setTimer(GATHER_MS, () => {
        this.#isOverdue = true;
        this.#wake();
      });
      return false;
    }
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isOverdue = false;
    return true;
  }
}
