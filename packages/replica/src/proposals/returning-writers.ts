/**
 * Whether a leader waits for the writers that it has just responded to. Writers who each send their next
 * command upon a response fall into groups that take turns: each waits for the others' rounds, and all pay
 * for three rounds where one would do.
 *
 *   at once:  [a b c] [d e] [f g h] [a b c] ...        waiting:  [a b c] . [a b c d e f g h] . [a ... h]
 *
 * Bound: it waits for the time of a few rounds, with backoff while that is useless. A lone writer is all
 * there is to wait for, and many writers fill the rounds anyway.
 */

/** From so many writers on, a round's own cost hardly counts. */
const CROWD = 128;
/** In rounds: the round trip to a follower's client is longer than that to a quorum's disks. */
const PATIENCE = 3;
/** Bound: the backoff, in rounds without waiting, after useless waits. */
const SKIPPED_ROUNDS_MAX = 64;

/** One leader's statistics of its rounds. */
export class ReturningWriters {
  /** Commands that are not committed yet, and since when there are any. */
  #underWay = 0;
  #begunAt = 0;
  #expected = 0;
  #expectedUntil = 0;
  /** How many were there when the wait began; 0 if nobody has waited. */
  #early = 0;
  #skipped = 0;
  #toSkip = 0;

  /** Everything is committed, and `waiting` commands have arrived meanwhile. Idempotent. */
  settled(waiting: number, now: number): void {
    if (this.#underWay === 0) return;
    const writers = this.#underWay + waiting;
    this.#underWay = 0;
    if (this.#toSkip > 0) this.#toSkip--;
    else if (writers < CROWD) this.#expected = writers;
    this.#expectedUntil = now + (now - this.#begunAt) * PATIENCE;
  }

  /** How much longer this many commands wait for others; 0: send them now. */
  waitMs(waiting: number, now: number): number {
    if (waiting >= this.#expected || now >= this.#expectedUntil) return 0;
    this.#early ||= waiting;
    return this.#expectedUntil - now;
  }

  /** This many commands go into the log. */
  begun(commands: number, now: number): void {
    if (this.#early > 0) {
      const hasPaid = 2 * (commands - this.#early) >= this.#expected - this.#early;
      this.#skipped = hasPaid ? 0 : Math.min(SKIPPED_ROUNDS_MAX, 2 * this.#skipped + 1);
      this.#toSkip = this.#skipped >> 1;
    }
    if (this.#underWay === 0) this.#begunAt = now;
    this.#underWay += commands;
    this.#expected = 0;
    this.#early = 0;
  }
}
