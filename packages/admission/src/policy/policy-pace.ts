/**
 * Lets others have their turn between policies: the first request after a start may need hundreds compiled,
 * and some cost what they may.
 */
import { setImmediate as nextTurn } from "node:timers/promises";

const TURN_MS = 10;

/** Made for each request. */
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
