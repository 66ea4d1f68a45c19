/**
 * Batches watch events during a large fan-out. A message costs both sides as much as a dozen events in it, so
 * a round of many messages is followed by a pause in which the next events accumulate. A few watchers never
 * wait, nor does the first event after an idle period.
 */
import type { Clock } from "@quorate/base";

const MESSAGES_WITHOUT_PAUSE = 16;
const PAUSE_MS_PER_MESSAGE = 0.25;
/** Bound: the delay added to an event. */
const PAUSE_MS_MAX = 10;

/** Sends the pending events; returns the number of messages. */
type Flush = () => number;

/** The pacing of one etcd API server. */
export class FanOutPace {
  readonly #clock: Clock;
  #waiting = new Set<Flush>();
  #isPlanned = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `flush` once, with the next round. */
  add(flush: Flush): void {
    this.#waiting.add(flush);
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    queueMicrotask(this.#round);
  }

  readonly #round = (): void => {
    const waiting = this.#waiting;
    this.#waiting = new Set();
    let messages = 0;
    for (const flush of waiting) messages += flush();
    this.#isPlanned = messages > MESSAGES_WITHOUT_PAUSE || this.#waiting.size > 0;
    if (this.#isPlanned)
      this.#clock.setTimer(Math.min(PAUSE_MS_MAX, messages * PAUSE_MS_PER_MESSAGE), this.#round);
  };
}
