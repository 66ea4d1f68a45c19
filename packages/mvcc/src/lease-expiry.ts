/**
 * The leader's part of leases: when each expires, on the leader's monotonic clock. Safety: a lease must never
 * expire early, so a new leader gives every lease its full (or last checkpointed) TTL plus the election
 * timeout, and a follower never reports expiry.
 */

import type { LeaseId } from "./kv.ts";
import { type Lease, type LeaseBook, NEVER } from "./lease-book.ts";

/** Leases that live longer than this are checkpointed that often, as in etcd. */
const CHECKPOINT_MS = 300_000;

/** Lease expiry times on the leader. */
export class LeaseExpiry {
  readonly #book: LeaseBook;
  readonly #graceMs: (follower: bigint) => number;
  /** No lease expires or is due for a checkpoint before these, so none is scanned until then. */
  #firstEnd = NEVER;
  #firstCheckpoint = NEVER;
  #leading = false;

  /** `graceMs`: the grace period after expiry for a lease that was last renewed through that follower. */
  constructor(book: LeaseBook, graceMs: (follower: bigint) => number = () => 0) {
    this.#graceMs = graceMs;
    this.#book = book;
  }

  get isLeading(): boolean {
    return this.#leading;
  }

  /** Becomes leader at `now` (ms): every lease lasts its remaining TTL plus `extendMs` from then. */
  promote(now: number, extendMs: number): void {
    this.#leading = true;
    for (const lease of this.#book.all()) {
      this.#set(lease, now, extendMs + (lease.remainingSeconds || lease.ttlSeconds) * 1000);
    }
  }

  demote(): void {
    this.#leading = false;
    this.#firstEnd = NEVER;
    this.#firstCheckpoint = NEVER;
  }

  /** A lease was granted at `now`, maybe under the id of one that is gone. */
  granted(id: LeaseId, now: number): void {
    const lease = this.#book.find(id);
    if (lease && this.#leading) this.#set(lease, now, lease.ttlSeconds * 1000);
  }

  /**
   * Renews a lease at `now`; returns its TTL in seconds, 0 if it does not exist. Safety: an expired lease
   * stays expired, since its revocation may already be in flight; its owner must not be told that it lives
   * on.
   */
  renew(id: LeaseId, now: number, through = 0n): number {
    const lease = this.#book.find(id);
    return lease ? this.#renew(lease, now, through) : 0;
  }

  /** As `renew`, but also returns 0 if the lease has a checkpoint. */
  renewUnlessCheckpointed(id: LeaseId, now: number, through = 0n): number {
    const lease = this.#book.find(id);
    return lease && !hasCheckpoint(lease) ? this.#renew(lease, now, through) : 0;
  }

  /**
   * Renewals arrived at `now` and must wait: live leases don't expire until the returned function is called.
   */
  hold(ids: readonly LeaseId[], now: number): () => void {
    const held = ids.flatMap((id) => this.#book.find(id) ?? []).filter((one) => !this.#hasEnded(one, now));
    for (const lease of held) lease.waitingRenewals++;
    return () => {
      for (const lease of held) lease.waitingRenewals--;
    };
  }

  /** Whether a logged or proposed checkpoint gives the lease less than its full TTL. */
  isCheckpointed(id: LeaseId): boolean {
    const lease = this.#book.find(id);
    return lease !== undefined && hasCheckpoint(lease);
  }

  /** A renewal was logged at `now`: the lease's checkpoint is void. */
  checkpointTakenBack(id: LeaseId, now: number): void {
    const lease = this.#book.find(id);
    if (lease) lease.isCheckpointProposed = false;
    this.granted(id, now);
  }

  /** Whole seconds left, -1 where the lease does not exist. */
  remainingSeconds(id: LeaseId, now: number): number {
    const lease = this.#book.find(id);
    if (!lease) return -1;
    if (!this.#leading || lease.endsAt === NEVER) return lease.ttlSeconds;
    return Math.max(0, Math.ceil((lease.endsAt - now) / 1000));
  }

  /** Leases that ended by `now`, at most `max`: the driver proposes their revocation. */
  expired(now: number, max = 500): LeaseId[] {
    const ids: LeaseId[] = [];
    if (now < this.#firstEnd) return ids;
    let first = NEVER;
    for (const lease of this.#book.all()) {
      first = Math.min(first, lease.endsAt);
      if (ids.length < max && this.#hasEnded(lease, now)) ids.push(lease.id);
    }
    this.#firstEnd = first;
    return ids;
  }

  /**
   * The content of a `lease-checkpoint` at `now`, at most `max` leases. Usually empty: only long leases that
   * were not renewed for a while are included.
   */
  checkpoints(now: number, max = 500): { id: LeaseId; remainingSeconds: number }[] {
    const due: { id: LeaseId; remainingSeconds: number }[] = [];
    if (now < this.#firstCheckpoint) return due;
    let first = NEVER;
    for (const lease of this.#book.all()) {
      if (lease.checkpointAt <= now && due.length < max) {
        due.push({ id: lease.id, remainingSeconds: Math.max(1, Math.ceil((lease.endsAt - now) / 1000)) });
        lease.isCheckpointProposed = true;
        this.#set(lease, now, lease.endsAt - now);
      }
      first = Math.min(first, lease.checkpointAt);
    }
    this.#firstCheckpoint = first;
    return due;
  }

  /** When to call `expired` next; undefined if no lease expires. */
  nextEnd(): number | undefined {
    return this.#firstEnd === NEVER ? undefined : this.#firstEnd;
  }

  #hasEnded(lease: Lease, now: number): boolean {
    if (now < lease.endsAt || lease.waitingRenewals > 0) return false;
    if (now < lease.endsAt + this.#graceMs(lease.renewedThrough)) return false;
    // Safety: a follower that falls silent later must not bring it back.
    lease.renewedThrough = 0n;
    return true;
  }

  #renew(lease: Lease, now: number, through: bigint): number {
    if (!this.#leading) return lease.ttlSeconds;
    if (this.#hasEnded(lease, now)) return 0;
    lease.renewedThrough = through;
    this.#set(lease, now, lease.ttlSeconds * 1000);
    return lease.ttlSeconds;
  }

  #set(lease: Lease, now: number, leftMs: number): void {
    lease.endsAt = now + leftMs;
    lease.checkpointAt = leftMs > CHECKPOINT_MS ? now + CHECKPOINT_MS : NEVER;
    this.#firstEnd = Math.min(this.#firstEnd, lease.endsAt);
    this.#firstCheckpoint = Math.min(this.#firstCheckpoint, lease.checkpointAt);
  }
}

function hasCheckpoint(lease: Lease): boolean {
  return lease.isCheckpointProposed || lease.remainingSeconds > 0;
}
