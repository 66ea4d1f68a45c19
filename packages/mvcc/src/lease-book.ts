/**
 * The replicated part of leases: which exist, their granted TTL, and their attached keys. The leader decides
 * when one expires (`LeaseExpiry`), since time must not affect what a command does.
 */
import type { LeaseId } from "./kv.ts";

/** The time of an event that is not scheduled. */
export const NEVER = Number.POSITIVE_INFINITY;

/** A lease as all members know it. */
export class Lease {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
  /** The remaining TTL at the last checkpoint; 0 if there was none since the last renewal. */
  remainingSeconds: number;
  /** Leader-local, not replicated (`LeaseExpiry`); stored here so that a renewal is one lookup. */
  endsAt = NEVER;
  checkpointAt = NEVER;
  isCheckpointProposed = false;
  /** The follower that forwarded its last renewal; 0n for none. */
  renewedThrough = 0n;
  /** Renewals that came in time and wait for the majority or the log. */
  waitingRenewals = 0;
  #keys: Set<string> | undefined;

  constructor(id: LeaseId, ttlSeconds: number, remainingSeconds: number) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    this.remainingSeconds = remainingSeconds;
  }

  /** Keys as latin1 strings. Created on first use: an empty set is larger than the rest of a lease. */
  get keys(): Set<string> {
    this.#keys ??= new Set();
    return this.#keys;
  }
}

/** All leases by id. */
export class LeaseBook {
  readonly #leases = new Map<LeaseId, Lease>();

  get size(): number {
    return this.#leases.size;
  }

  find(id: LeaseId): Lease | undefined {
    return this.#leases.get(id);
  }

  grant(id: LeaseId, ttlSeconds: number, remainingSeconds = 0): Lease {
    const lease = new Lease(id, ttlSeconds, remainingSeconds);
    this.#leases.set(id, lease);
    return lease;
  }

  remove(id: LeaseId): void {
    this.#leases.delete(id);
  }

  /** Moves a key from one lease to another; 0n is none. */
  move(key: string, from: LeaseId, to: LeaseId): void {
    if (from === to) return;
    if (from !== 0n) this.#leases.get(from)?.keys.delete(key);
    if (to !== 0n) this.#leases.get(to)?.keys.add(key);
  }

  all(): Lease[] {
    return [...this.#leases.values()];
  }
}
