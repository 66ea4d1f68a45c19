/**
 * Lease expiry on the leader (etcd's lessor): proposes the revocation of expired leases. A revocation is
 * proposed for the leader's own term only: a later leader has extended every lease, and an old leader's
 * decision must not override that.
 *
 * A renewal contacts no other member. Safety: if a quorum confirmed this leader in a round begun at t, any
 * successor begins after t, and gives every lease its TTL plus `extendMs`. So the successor honours every
 * renewal made here until t + `extendMs`, however soon it is elected.
 *
 * A client that keeps renewing keeps its lease through a stall: leases run on a `LeaseClock`, none expires
 * while its renewal is queued here, and they wait for a stalled follower (`StalledFollowers`).
 */

import { CodedError } from "@quorate/base";
import { Distribution } from "@quorate/metrics";
import {
  type CommandResponse,
  LeaseExpiry,
  type LeaseId,
  type PlainCommand,
  type Store,
} from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import { type DurationSummary, summaryOf } from "../upkeep/duration-summary.ts";
import { LeaseClock } from "./lease-clock.ts";
import { StalledFollowers } from "./stalled-followers.ts";

/** Bound: revocations in flight. */
const REVOKES_MAX = 500;
/** Bound: their keys, beyond those of the last lease. Other clients' writes wait behind them in the log. */
const REVOKED_KEYS_MAX = 10_000;
const CHECK_MS = 500;
/** Only this share of `extendMs` is relied on: other members may have clock drift or a shorter timeout. */
const TRUSTED_SHARE = 0.25;
/** etcd's buckets of `lease_ttl_total`. */
const TTL_BUCKETS_MS = Array.from({ length: 24 }, (_, i) => 1000 * 2 ** i);

/** The lease keeper's timing and dependencies. */
export interface LessorOptions {
  readonly now: () => number;
  /** Time between two calls of `tick`. */
  readonly heartbeatMs: number;
  /** Whether committed entries wait to be applied. */
  readonly hasBacklog: () => boolean;
  /** A new leader adds this to every lease: no lease may end early because of a change of leaders. */
  readonly extendMs: number;
  /** False: every renewal waits for a barrier of its own. */
  readonly isFast: boolean;
  readonly barrier: () => Promise<void>;
  /** Proposes in this term or fails. */
  readonly revoke: (id: LeaseId, term: number) => Promise<unknown>;
  /** Proposes a checkpoint of long leases' remaining TTLs, in this term only. */
  readonly checkpoint: (
    leases: readonly { readonly id: LeaseId; readonly remainingSeconds: number }[],
    term: number,
  ) => Promise<unknown>;
}

/** One member's lease counters. Only a leader renews and expires leases. */
export interface LeaseCounts {
  /** One for each grant. */
  readonly ttls: DurationSummary;
  readonly renewed: number;
  readonly revoked: number;
  readonly expired: number;
}

/** The leases of one store, as their leader sees them. */
export class Lessor {
  readonly followers = new StalledFollowers();
  readonly #options: LessorOptions;
  readonly #clock: LeaseClock;
  readonly #revoking = new Set<LeaseId>();
  readonly #ttls = new Distribution(TTL_BUCKETS_MS);
  readonly #counts = { renewed: 0, revoked: 0, expired: 0 };
  #store: Store;
  #trustedUntil = Number.NEGATIVE_INFINITY;
  #confirmation: PromiseWithResolvers<void> | undefined;
  #expiry: LeaseExpiry;
  #term = 0;
  #checkAt = 0;
  #revokingKeys = 0;
  #waitingCalls = 0;
  /** The applied index at the last tick, if renewals were waiting for the apply backlog then. */
  #blockedAt: number | undefined;

  constructor(store: Store, options: LessorOptions) {
    this.#options = options;
    this.#clock = new LeaseClock(options.now, options.heartbeatMs);
    this.#store = store;
    this.#expiry = this.#expiryOf(store);
  }

  get counts(): LeaseCounts {
    return { ...this.#counts, ttls: summaryOf(this.#ttls) };
  }

  /** The state was replaced by a snapshot. */
  replace(store: Store): void {
    this.follow();
    this.#store = store;
    this.#expiry = this.#expiryOf(store);
  }

  lead(term: number): void {
    this.#term = term;
    this.#expiry.promote(this.#clock.now(), this.#options.extendMs);
  }

  follow(): void {
    this.#expiry.demote();
    this.followers.clear();
    this.#trustedUntil = Number.NEGATIVE_INFINITY;
    this.#confirmation = undefined;
  }

  /** A majority has confirmed the leader in a round that this member began at `askedAt`. */
  confirmed(askedAt: number): void {
    if (!this.#options.isFast || !this.#knowsAll) return;
    this.#trustedUntil = askedAt + this.#options.extendMs * TRUSTED_SHARE;
    this.#confirmation?.resolve();
    this.#confirmation = undefined;
  }

  /** The store has applied a command. */
  applied(command: PlainCommand, response: CommandResponse): void {
    if (response.op === "lease-grant") {
      this.#ttls.observe(response.ttlSeconds * 1000);
      this.#expiry.granted(response.id, this.#timeOfEntry());
    } else if (command.op === "lease-revoke") this.#counts.revoked++;
    else if (command.op === "lease-checkpoint") {
      for (const { id, remainingSeconds } of command.leases) {
        if (remainingSeconds === 0) this.#expiry.checkpointTakenBack(id, this.#timeOfEntry());
      }
    }
  }

  /** The fast path: renews without waiting and returns the TTL in seconds. 0: call `renew`. */
  renewAtOnce(id: LeaseId, through: MemberId = 0n): number {
    const now = this.#options.now();
    if (now >= this.#trustedUntil) return 0;
    const ttl = this.#expiry.renewUnlessCheckpointed(id, this.#clock.at(now), through);
    if (ttl > 0) this.#counts.renewed++;
    return ttl;
  }

  /**
   * The TTL of each in seconds, 0 if it is unknown or expired. `through`: the follower that forwards them.
   * Rejects with NOT_LEADER.
   */
  async renew(ids: readonly LeaseId[], through: MemberId = 0n): Promise<readonly number[]> {
    if (through !== 0n) this.followers.add(through);
    const ttls = ids.map((id) => this.renewAtOnce(id, through));
    if (!ttls.includes(0)) return ttls;
    const release = this.#expiry.hold(ids, this.#clock.now());
    this.#waitingCalls++;
    try {
      return await this.#renewConfirmed(ids, ttls, through);
    } finally {
      this.#waitingCalls--;
      release();
    }
  }

  remainingSeconds(id: LeaseId): number {
    return this.#expiry.remainingSeconds(id, this.#clock.now());
  }

  /** With every heartbeat, also on a member that does not lead. */
  tick(): void {
    const now = this.#tickClock();
    this.followers.tick(now);
    if (!this.#knowsAll || now < this.#checkAt) return;
    this.#checkAt = now + CHECK_MS;
    const notes = this.#expiry.checkpoints(now);
    // A lost checkpoint only makes a new leader extend the lease further.
    if (notes.length > 0) this.#options.checkpoint(notes, this.#term).catch(() => {});
    for (const id of this.#expiry.expired(now, REVOKES_MAX)) {
      if (this.#revoking.size >= REVOKES_MAX) return;
      if (this.#revoking.has(id)) continue;
      if (this.#revokingKeys >= REVOKED_KEYS_MAX) {
        // The others follow from the next tick on.
        this.#checkAt = now;
        return;
      }
      const keys = this.#store.leases.find(id)!.keys.size;
      this.#revokingKeys += keys;
      this.#revoking.add(id);
      this.#options
        .revoke(id, this.#term)
        .then(() => this.#counts.expired++)
        .catch(() => {})
        .finally(() => {
          this.#revoking.delete(id);
          this.#revokingKeys -= keys;
        });
    }
  }

  async #renewConfirmed(
    ids: readonly LeaseId[],
    known: readonly number[],
    through: MemberId,
  ): Promise<readonly number[]> {
    const term = this.#term;
    const barrier = this.#options.barrier();
    // Known leases only need the quorum's confirmation, not the apply backlog.
    if (this.#options.isFast) this.#confirmation ??= Promise.withResolvers();
    await Promise.race([barrier, this.#confirmation?.promise ?? barrier]);
    const ttls = ids.map((id, at) => known[at] || this.renewAtOnce(id, through));
    if (!ttls.includes(0)) return ttls;
    await barrier;
    this.#checkLeading(term);
    return Promise.all(ids.map((id, at) => ttls[at] || this.#renewBehindBarrier(id, term, through)));
  }

  /** A renewal that waits for one long entry also holds back those behind it on its client's stream. */
  #tickClock(): number {
    const blockedAt =
      this.#waitingCalls > 0 && this.#options.hasBacklog() ? this.#store.appliedIndex : undefined;
    this.#clock.tick(blockedAt !== undefined && blockedAt === this.#blockedAt);
    this.#blockedAt = blockedAt;
    return this.#clock.now();
  }

  #expiryOf(store: Store): LeaseExpiry {
    return new LeaseExpiry(store.leases, (follower) => this.followers.graceMs(follower));
  }

  /** Whether this member leads, and has applied all that earlier leaders wrote. */
  get #knowsAll(): boolean {
    return this.#expiry.isLeading && this.#store.appliedTerm >= this.#term;
  }

  /**
   * Safety: a lease granted by an earlier leader is extended too, though it is applied after the election.
   */
  #timeOfEntry(): number {
    return this.#clock.now() + (this.#knowsAll ? 0 : this.#options.extendMs);
  }

  async #renewBehindBarrier(id: LeaseId, term: number, through: MemberId): Promise<number> {
    const ttl = this.#expiry.renew(id, this.#clock.now(), through);
    if (ttl === 0) return 0;
    if (this.#expiry.isCheckpointed(id)) {
      // Safety: a successor gives a lease only its checkpointed TTL, so the checkpoint precedes the response.
      await this.#options.checkpoint([{ id, remainingSeconds: 0 }], term).catch((error: unknown) => {
        this.#checkLeading(term);
        throw error;
      });
    }
    this.#counts.renewed++;
    return ttl;
  }

  #checkLeading(term: number): void {
    if (this.#expiry.isLeading && this.#term === term) return;
    throw new CodedError("NOT_LEADER", "this member is not the leader");
  }
}
