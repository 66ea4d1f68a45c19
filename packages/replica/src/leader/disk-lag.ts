/**
 * Detects a leader whose disk is much slower than its followers'. A leader writes in parallel with them, so a
 * quorum may commit an entry before it is on the leader's disk. One entry at a time is timed on both paths;
 * the leader's lag accumulates for as long as it is far slower every time.
 *
 * If all disks are slow, or there is no quorum without this member, no lag accumulates: no other leader would
 * do better.
 */
import type { Ready } from "@quorate/raft";

/** The leader is far slower if it takes this many times as long as the quorum, plus `LAG_MS_MIN`. */
const LAG_FACTOR = 3;
const LAG_MS_MIN = 20;
/** Commits needed to show that the others' disks work: one may have slipped through before all stalled. */
const COMMITS_MIN = 4;
/** Without those commits, the lag must be this many times as long. */
const IDLE_FACTOR = 4;
/** Bound: at most one leadership transfer per member in this time. */
const REST_MS = 10_000;

/** The lag of one member's log, while it leads. */
export class DiskLag {
  readonly #now: () => number;
  readonly #lagMsMax: number;
  /** The entry that is timed; 0 if none is. */
  #index = 0;
  #appendedAt = 0;
  #committedAt: number | undefined;
  #lagMs = 0;
  #commits = 0;
  #restsUntil = Number.NEGATIVE_INFINITY;

  constructor(now: () => number, lagMsMax: number) {
    this.#now = now;
    this.#lagMsMax = lagMsMax;
  }

  /** A Ready is being passed to the disk and to the followers. */
  took(ready: Pick<Ready, "softState" | "entries" | "hardState">, isLeading: boolean): void {
    const { softState, entries, hardState } = ready;
    if (softState) this.#forget();
    if (!isLeading) return;
    if (this.#index === 0 && entries.length > 0) {
      this.#index = entries[entries.length - 1]!.index;
      this.#appendedAt = this.#now();
    }
    if (this.#index === 0 || !hardState || hardState.commit < this.#index) return;
    this.#committedAt ??= this.#now();
    this.#commits++;
  }

  /** Its own log is durable up to `index`. */
  stable(index: number): void {
    if (this.#index === 0 || index < this.#index) return;
    const lagMs = this.#entryLagMs();
    if (lagMs === 0) this.#forget();
    this.#lagMs += lagMs;
    this.#index = 0;
    this.#committedAt = undefined;
  }

  /** Resets the measurement: the role has changed, or the disk keeps up. */
  #forget(): void {
    this.#index = 0;
    this.#committedAt = undefined;
    this.#lagMs = 0;
    this.#commits = 0;
  }

  /** The lag in milliseconds, returned once, if the leadership should be transferred; else 0. */
  takeExcess(): number {
    // A disk that has caught up may have stalled only once: decide only while it is behind.
    if (this.#committedAt === undefined) return 0;
    const entryLagMs = this.#entryLagMs();
    const lagMs = this.#lagMs + entryLagMs;
    const limitMs = this.#lagMsMax * (this.#commits >= COMMITS_MIN ? 1 : IDLE_FACTOR);
    if (entryLagMs === 0 || lagMs < limitMs || this.#now() < this.#restsUntil) return 0;
    this.#restsUntil = this.#now() + REST_MS;
    return lagMs;
  }

  #entryLagMs(): number {
    if (this.#committedAt === undefined) return 0;
    const ownMs = this.#now() - this.#appendedAt;
    const majorityMs = this.#committedAt - this.#appendedAt;
    return ownMs >= LAG_FACTOR * majorityMs + LAG_MS_MIN ? ownMs - majorityMs : 0;
  }
}
