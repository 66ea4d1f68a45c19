/**
 * Consistent reads from the watch cache. Reads of the most recent state share a barrier: all that arrive
 * while one is in flight join the next, so under load one round trip between the threads serves many reads. A
 * barrier is sent after its reads have arrived, so it covers every write acknowledged before any of them.
 * The only member of a cluster mostly needs none: see `Kv.findLatestRevision`.
 */
import { atTurnEnd, type Clock, hasCode } from "@quorate/base";
import { serviceUnavailable, tooLargeResourceVersion } from "@quorate/object";
import type { ChangeFeed } from "./cache/change-feed.ts";
import { statusOfKvError } from "./kv-status.ts";

/** How long a read waits for a resourceVersion that the cache has not reached; as kube-apiserver. */
const REACH_MS = 3_000;
/** Bound: how long reads wait for a round in flight, which may be stalled, before they start their own. */
const JOIN_MS = 2;
/** Bound: `ageMs` starts at most one round in this time. */
const CONFIRMED_MS = 1_000;
/** Bound: a round without a response for this long means that the store has no quorum. */
const NO_QUORUM_MS = 2_000;

/** Makes reads wait until the caches are recent enough. */
export class CacheFreshness {
  readonly #feed: ChangeFeed;
  readonly #clock: Clock;
  readonly #limitMs: number;
  #joining: Promise<number> | undefined;
  /** Starts the round that reads are joining; set while it waits for the one in flight. */
  #begin: (() => void) | undefined;
  #roundsUnderWay = 0;
  /** When the last successful round began: every write acknowledged before is in the caches. */
  #confirmedAt: number;
  /** When the first round began since then, while none has succeeded. */
  #pendingSince: number | undefined;

  constructor(feed: ChangeFeed, clock: Clock, limitMs: number) {
    this.#feed = feed;
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#confirmedAt = clock.now();
  }

  /**
   * How stale the caches may be, in milliseconds: 0 while the store responds. Cheap: it probes the store
   * periodically and does not wait for it.
   */
  ageMs(): number {
    return this.outageMs() >= NO_QUORUM_MS ? this.#clock.now() - this.#confirmedAt : 0;
  }

  /** For how long the store has been asked without a response. It probes as `ageMs` does. */
  outageMs(): number {
    const now = this.#clock.now();
    if (now - this.#confirmedAt < CONFIRMED_MS) return 0;
    if (this.#roundsUnderWay === 0 && !this.#joining) this.latest().catch(() => undefined);
    return now - (this.#pendingSince ?? now);
  }

  /** Resolves when the caches hold everything acknowledged before the call; throws 503 or 504 on failure. */
  latest(): Promise<number> {
    if (this.#feed.isCaughtUp) {
      this.#confirmedAt = this.#clock.now();
      this.#pendingSince = undefined;
      return Promise.resolve(this.#feed.revision);
    }
    this.#joining ??= this.#roundsUnderWay > 0 ? this.#roundAfterThis() : this.#roundOfThisTurn();
    return this.#joining;
  }

  /** Resolves when the caches hold `revision`; throws kube-apiserver's 504 where they don't in time. */
  async notOlderThan(revision: number): Promise<void> {
    const feed = this.#feed;
    if (feed.revision >= revision) return;
    // The store may be ahead of the last change that the caches have seen: a barrier finds out.
    this.latest().catch(() => undefined);
    if (await feed.reach(revision, REACH_MS)) return;
    throw tooLargeResourceVersion(revision, feed.revision);
  }

  #roundOfThisTurn(): Promise<number> {
    return new Promise((resolve, reject) => {
      atTurnEnd(() => this.#round().then(resolve, reject));
    });
  }

  #roundAfterThis(): Promise<number> {
    return new Promise((resolve, reject) => {
      const begin = () => {
        if (this.#begin !== begin) return;
        this.#begin = undefined;
        patience.cancel();
        this.#round().then(resolve, reject);
      };
      const patience = this.#clock.setTimer(JOIN_MS, begin);
      this.#begin = begin;
    });
  }

  async #round(): Promise<number> {
    this.#joining = undefined;
    this.#roundsUnderWay++;
    const began = this.#clock.now();
    this.#pendingSince ??= began;
    try {
      const revision = await this.#catchUp();
      this.#confirmedAt = Math.max(this.#confirmedAt, began);
      this.#pendingSince = undefined;
      return revision;
    } catch (error) {
      throw statusOfKvError(error);
    } finally {
      this.#roundsUnderWay--;
      this.#begin?.();
    }
  }

  #catchUp(): Promise<number> {
    const limitMs = this.#limitMs;
    return new Promise((resolve, reject) => {
      const late = () =>
        reject(serviceUnavailable("the watch cache has not caught up with the store in time"));
      const timer = this.#clock.setTimer(limitMs, late);
      // The barrier ends first, so that a store without a leader is reported as such.
      this.#feed
        .catchUp(Math.ceil(limitMs * 0.9))
        .then(resolve, (error) => (hasCode(error, "TIMEOUT") ? late() : reject(error)))
        .finally(() => timer.cancel());
    });
  }
}
