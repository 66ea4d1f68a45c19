/**
 * Lets updates of one object run one after another: those that have met a conflict, and large ones. Of all
 * that run at once only one succeeds, so n concurrent patches would cost n² / 2 transactions, each with the
 * whole object in the Raft log, ahead of the writes of all other objects.
 */
import type { Clock } from "@quorate/base";

/** Bound: how long one update holds up the next. Its admission webhook may be slow, or write this object. */
const TURN_MS_MAX = 250;

/** An update's turn. */
export interface UpdateTurn {
  /** Whether others came first, which may have changed the object. */
  readonly hasWaited: boolean;
  /** May be called more than once. */
  end(): void;
}

/** The queues of one resource's objects, in one process. It saves work; correctness does not rest on it. */
export class ConflictQueue {
  readonly #clock: Clock;
  /** By key: resolves when the turn of the update that was queued last has ended. */
  readonly #last = new Map<string, Promise<void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves once the turns of all earlier callers for this key have ended. */
  async takeTurn(key: string): Promise<UpdateTurn> {
    const before = this.#last.get(key);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last.set(key, promise);
    await before;
    const end = (): void => {
      timer.cancel();
      if (this.#last.get(key) === promise) this.#last.delete(key);
      resolve();
    };
    const timer = this.#clock.setTimer(TURN_MS_MAX, end);
    return { hasWaited: before !== undefined, end };
  }
}
