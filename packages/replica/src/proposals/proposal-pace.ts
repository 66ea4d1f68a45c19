/**
 * Batches proposals while entries are being replicated. A round of messages and fsyncs costs as much as
 * dozens of commands, and a command that arrives meanwhile would wait for the next fsync anyway. A lone
 * writer never waits; with high latency or a stalled disk, rounds overlap, GATHER_MS apart. Within the same
 * bound a leader waits for writers that are about to send their next command.
 */
import type { Clock, Timer } from "@quorate/base";
import { ReturningWriters } from "./returning-writers.ts";

/** Bound: how long proposals wait for others at one member. */
const GATHER_MS = 5;

/** The pace of one member. */
export class ProposalPace {
  readonly #clock: Clock;
  readonly #wake: () => void;
  readonly #writers = new ReturningWriters();
  /** Whichever of the two comes first ends the wait. */
  #gathering: Timer | undefined;
  #expecting: Timer | undefined;
  #isOverdue = false;

  /** `wake` is called when proposals have waited long enough. */
  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  /**
   * Called in every turn: whether this many commands are sent now. `isReplicating`: this member leads, and
   * its rounds involve other members.
   */
  lets(waiting: number, isAppending: boolean, isReplicating: boolean): boolean {
    const now = isReplicating ? this.#clock.now() : 0;
    if (isReplicating && !isAppending) this.#writers.settled(waiting, now);
    if (waiting === 0) return false;
    if (isAppending && !this.#isOverdue) {
      this.#gathering ??= this.#endIn(GATHER_MS);
      return false;
    }
    const waitMs = isReplicating && !this.#isOverdue ? this.#writers.waitMs(waiting, now) : 0;
    if (waitMs > 0) {
      this.#expecting ??= this.#endIn(Math.min(GATHER_MS, Math.ceil(waitMs)));
      return false;
    }
    if (isReplicating) this.#writers.begun(waiting, now);
    this.#gathering?.cancel();
    this.#expecting?.cancel();
    this.#gathering = undefined;
    this.#expecting = undefined;
    this.#isOverdue = false;
    return true;
  }

  #endIn(ms: number): Timer {
    return this.#clock.setTimer(ms, () => {
      this.#isOverdue = true;
      this.#wake();
    });
  }
}
