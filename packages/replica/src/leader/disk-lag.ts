/**
 * Whether a leader's disk is much slower than those of its followers. A leader writes beside them, so a
 * majority may commit an entry before the leader has it on its own disk. One entry at a time is timed on
 * both ways; how much later the leader was adds up for as long as it loses every time, and by far.
 *
 * Where all disks are slow, or no majority exists without this one, it never loses: no other would do better.
 */
import type { Ready } from "@quorate/raft";

/** The leader loses by far where it takes so many times as long as the majority, and `LAG_MS_MIN` more. */
const LAG_FACTOR = 3;
const LAG_MS_MIN = 20;
/** Commits that show the others' disks to work: one may have slipped through before a stall of all. */
const COMMITS_MIN = 4;
/** Without those, the lag must be so many times as long. */
const IDLE_FACTOR = 4;
/** Bound: a member hands over at most once in this time. */
const REST_MS = 10_000;

/** The lag of one member's log, while it leads. */
export class DiskLag {
  readonly #now: () => number;
  readonly #lagMsMax: number;
  /** The entry that is timed; 0 where none is. */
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

  /** Raft's work is being handed to the disk and to the followers. */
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

  /** What was measured holds no longer: the role has changed, or the disk keeps up. */
  #forget(): void {
    this.#index = 0;
    this.#committedAt = undefined;
    this.#lagMs = 0;
    this.#commits = 0;
  }

  /** The lag in milliseconds where it is time to hand over, told once; else 0. */
  takeExcess(): number {
    // A disk that has caught up may have hung once: it is judged while it is behind.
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
