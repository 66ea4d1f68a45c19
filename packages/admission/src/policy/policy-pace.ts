/**
 * Yields to the event loop between policies: the first request after a start may compile hundreds, and some
 * are expensive.
 */
import { setImmediate as nextTurn } from "node:timers/promises";

const TURN_MS = 10;

/** One per request. */
export class PolicyPace {
  #begunAt = performance.now();

  /** To be called before each policy, with the time; undefined: go on at once. */
  before(now: number): void | Promise<void> {
    if (now - this.#begunAt < TURN_MS) return undefined;
    return this.#rest();
  }

  async #rest(): Promise<void> {
    await nextTurn();
    this.#begunAt = performance.now();
  }
}
