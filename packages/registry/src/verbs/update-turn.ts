/**
 * Lets conflicting updates of one object run one after another. Of all that run at once only one succeeds, so
 * n concurrent patches would cost n² / 2 transactions, each with the whole object in the Raft log, ahead of
 * the writes of all other objects. It saves work in one process; correctness does not rest on it.
 */
import type { Clock, Timer } from "@quorate/base";

/** Bound: how long one update holds up the next. Its admission webhook may be slow, or write this object. */
const TURN_MS_MAX = 250;

/** By key: resolves when the turn of the update that was queued last has ended. */
export type ConflictQueue = Map<string, Promise<void>>;

/** One update's place in the queue of its object, which most updates never take. */
export class UpdateTurn {
  readonly key: string;
  readonly #queue: ConflictQueue;
  readonly #clock: Clock;
  /** Set from `take` until the turn ends. */
  #ended: PromiseWithResolvers<void> | undefined;
  #limit: Timer | undefined;

  constructor(key: string, queue: ConflictQueue, clock: Clock) {
    this.key = key;
    this.#queue = queue;
    this.#clock = clock;
  }

  /** Waits for a turn, unless it has one that has not run out. True if other updates came first. */
  async take(): Promise<boolean> {
    if (this.#ended) return false;
    const before = this.#queue.get(this.key);
    this.#ended = Promise.withResolvers();
    this.#queue.set(this.key, this.#ended.promise);
    await before;
    this.#limit = this.#clock.setTimer(TURN_MS_MAX, () => this.end());
    return before !== undefined;
  }

  /** May be called more than once, and without `take`. */
  end(): void {
    if (!this.#ended) return;
    this.#limit?.cancel();
    if (this.#queue.get(this.key) === this.#ended.promise) this.#queue.delete(this.key);
    this.#ended.resolve();
    this.#ended = undefined;
  }
}
