/**
 * Yields to the event loop between policies: the first request after a start may compile hundreds, some are
 * expensive, and hundreds of requests may arrive at once. Requests that wait go on in their order.
 */
import { setImmediate as nextTurn } from "node:timers/promises";

/** Bound: the time for policies in one turn of the event loop, of one request and of all together. */
const REQUEST_MS = 10;
const TURN_MS = 50;

/** When policies must stop in this turn; undefined if none has run in it. */
let turnEndsAt: number | undefined;

function isTurnOver(now: number): boolean {
  if (turnEndsAt !== undefined) return now >= turnEndsAt;
  turnEndsAt = now + TURN_MS;
  setImmediate(() => {
    turnEndsAt = undefined;
  });
  return false;
}

/** One per request. */
export class PolicyPace {
  readonly #clock: { now(): number };
  #begunAt: number;

  constructor(clock: { now(): number } = performance) {
    this.#clock = clock;
    this.#begunAt = clock.now();
  }

  /** To be called before each policy, with the time; undefined: go on at once. */
  before(now: number): void | Promise<void> {
    if (now - this.#begunAt < REQUEST_MS && !isTurnOver(now)) return undefined;
    return this.#rest();
  }

  /** Node runs a request's promise callbacks before it resumes the next, which so sees the time it took. */
  async #rest(): Promise<void> {
    do await nextTurn();
    while (isTurnOver(this.#clock.now()));
    this.#begunAt = this.#clock.now();
  }
}
