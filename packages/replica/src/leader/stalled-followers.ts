/**
 * The leader's view of followers that may be holding back lease renewals because they are stalled: those that
 * went silent without closing their connection, or recovered only a moment ago. A dead machine looks the
 * same, so leases wait for such a follower only for a bounded time.
 */
import type { MemberId } from "@quorate/raft";

/** Bound: how long after its expiry a lease waits for the follower that it was last renewed through. */
const GRACE_MS = 5_000;
/** The time that a recovered follower gets to forward what queued up in its sockets. */
const CATCH_UP_MS = 1_000;
/** A silence is a stall when so many heartbeats in a row got no response. */
const MISSED_MAX = 3;

interface Follower {
  missed: number;
  /** Its connection closed while it was responding: its clients' connections have too. */
  isDown: boolean;
  catchesUpUntil: number;
}

/** The followers of one leader that have forwarded renewals. Times are those of the lease clock. */
export class StalledFollowers {
  readonly #followers = new Map<MemberId, Follower>();
  #now = 0;

  /** The member forwards renewals. */
  add(member: MemberId): void {
    if (this.#followers.has(member)) return;
    this.#followers.set(member, { missed: 0, isDown: false, catchesUpUntil: Number.NEGATIVE_INFINITY });
  }

  clear(): void {
    this.#followers.clear();
  }

  /** A message of the member has arrived. */
  heard(member: MemberId): void {
    const follower = this.#followers.get(member);
    if (!follower) return;
    if (isSilent(follower)) follower.catchesUpUntil = this.#now + CATCH_UP_MS;
    follower.missed = 0;
    follower.isDown = false;
  }

  /** The connection with the member broke. */
  lost(member: MemberId): void {
    const follower = this.#followers.get(member);
    if (follower && !isSilent(follower)) follower.isDown = true;
  }

  /** Called on every heartbeat. */
  tick(now: number): void {
    this.#now = now;
    for (const follower of this.#followers.values()) follower.missed++;
  }

  /** The current grace period after expiry for a lease that was last renewed through the member. */
  graceMs(member: MemberId): number {
    const follower = this.#followers.get(member);
    return follower && (isSilent(follower) || this.#now < follower.catchesUpUntil) ? GRACE_MS : 0;
  }
}

function isSilent({ missed, isDown }: Follower): boolean {
  return missed >= MISSED_MAX && !isDown;
}
