/**
 * What leaders have shown a member to be committed, whether or not its own log holds it. Every future leader
 * has those entries, so a member neither votes for a log that ends before them nor campaigns with one.
 *
 * Safety: section 5.4.1 relies on each voter still having what it acknowledged. A member that was started on
 * an older copy of its log does not, and until it has caught up its vote could elect a leader without a
 * committed entry. The floor stands in for the missing entries. It never blocks an election that is safe.
 */
import type { Message } from "./message.ts";

/** A log that holds every committed entry ends at `#index` or later, and in `#term` or later. */
export class CommitFloor {
  #index = 0;
  #term = 0;

  /** Raises the floor from a leader's append or heartbeat. */
  raise({ commit = 0, index = 0, logTerm = 0 }: Message): void {
    if (commit > this.#index) this.#index = commit;
    if (index <= commit && logTerm > this.#term) this.#term = logTerm;
  }

  /** Whether a log with this last entry may hold all that is known to be committed. */
  admits(lastIndex: number, lastTerm: number): boolean {
    return lastIndex >= this.#index && lastTerm >= this.#term;
  }
}
