/**
 * Time for leases, on the member that leads: proposes the revocation of those that ended. A revocation is
 * proposed for the leader's own term only: a later leader has given every lease new time, and must not be
 * overtaken by an old one's opinion.
 *
 * A renewal asks no other member. Safety: where a majority has confirmed this leader in a round begun at t,
 * any successor begins after t, and gives every lease its TTL and `extendMs`. So what is renewed here until
 * t + `extendMs` is kept by the successor without its knowing, however soon it is elected.
 *
 * A client that keeps renewing keeps its lease through a stall: leases run on a `LeaseClock`, none ends while
 * its renewal waits here, and they wait for a follower that stands still (`StalledFollowers`).
 */

import { CodedError } from "@quorate/base";
import {
  type CommandResponse,
  LeaseExpiry,
  type LeaseId,
  type PlainCommand,
  type Store,
} from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import { DurationHistogram, type DurationSummary } from "../upkeep/duration-histogram.ts";
import { LeaseClock } from "./lease-clock.ts";
import { StalledFollowers } from "./stalled-followers.ts";

/** Bound: revocations under way. */
const REVOKES_MAX = 500;
/** Bound: their keys, beyond those of the last lease. Other clients' writes wait behind them in the log. */
const REVOKED_KEYS_MAX = 10_000;
const CHECK_MS = 500;
/** Of `extendMs` only so much is relied on: other members may have other clocks and a shorter timeout. */
const TRUSTED_SHARE = 0.25;
/** etcd's buckets of `lease_ttl_total`. */
const TTL_BUCKETS_MS = Array.from({ length: 24 }, (_, i) => 1000 * 2 ** i);

/** The time, and how to propose. */
export interface LeaseKeeperOptions {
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
  /** Proposes in this term or fails: what is left of long leases. */
  readonly checkpoint: (
    leases: readonly { readonly id: LeaseId; readonly remainingSeconds: number }[],
    term: number,
  ) => Promise<unknown>;
}

/** What became of leases on one member. Only a leader renews them and finds them expired. */
export interface LeaseCounts {
  /** One for each grant. */
  readonly ttls: DurationSummary;
  readonly renewed: number;
  readonly revoked: number;
  readonly expired: number;
}

/** The leases of one store, as their leader sees them. */
export class LeaseKeeper {
  readonly followers = new StalledFollowers();
  readonly #options: LeaseKeeperOptions;
  readonly #clock: LeaseClock;
  readonly #revoking = new Set<LeaseId>();
  readonly #ttls = new DurationHistogram(TTL_BUCKETS_MS);
  readonly #counts = { renewed: 0, revoked: 0, expired: 0 };
  #store: Store;
  #trustedUntil = Number.NEGATIVE_INFINITY;
  #confirmation: PromiseWithResolvers<void> | undefined;
  #expiry: LeaseExpiry;
  #term = 0;
  #checkAt = 0;
  #revokingKeys = 0;
  #waitingCalls = 0;
  /** The applied index at the last tick, where renewals waited for a backlog then. */
  #blockedAt: number | undefined;

  constructor(store: Store, options: LeaseKeeperOptions) {
    this.#options = options;
    this.#clock = new LeaseClock(options.now, options.heartbeatMs);
    this.#store = store;
    this.#expiry = this.#expiryOf(store);
  }

  get counts(): LeaseCounts {
    return { ...this.#counts, ttls: this.#ttls.summary() };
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

  /** A command was carried out by the store. */
  applied(command: PlainCommand, response: CommandResponse): void {
    if (response.op === "lease-grant") {
      this.#ttls.add(response.ttlSeconds * 1000);
      this.#expiry.granted(response.id, this.#timeOfEntry());
    } else if (command.op === "lease-revoke") this.#counts.revoked++;
    else if (command.op === "lease-checkpoint") {
      for (const { id, remainingSeconds } of command.leases) {
        if (remainingSeconds === 0) this.#expiry.checkpointTakenBack(id, this.#timeOfEntry());
      }
    }
  }

  /** Renews where nothing has to be waited for: the TTL in seconds. 0: only `renew` can tell. */
  renewAtOnce(id: LeaseId, through: MemberId = 0n): number {
    const now = this.#options.now();
    if (now >= this.#trustedUntil) return 0;
    const ttl = this.#expiry.renewUnlessCheckpointed(id, this.#clock.at(now), through);
    if (ttl > 0) this.#counts.renewed++;
    return ttl;
  }

  /**
   * The TTL of each in seconds, 0 where there is none or it has ended. `through`: the follower that passes
   * them on. Rejects with NOT_LEADER.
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
    // One that is lost only costs a new leader's generosity.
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
    // Leases that are known need the majority's word, and not what waits to be applied.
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

  /** Safety: what an earlier leader wrote is extended too, though it is applied after the election. */
  #timeOfEntry(): number {
    return this.#clock.now() + (this.#knowsAll ? 0 : this.#options.extendMs);
  }

  async #renewBehindBarrier(id: LeaseId, term: number, through: MemberId): Promise<number> {
    const ttl = this.#expiry.renew(id, this.#clock.now(), through);
    if (ttl === 0) return 0;
    if (this.#expiry.isCheckpointed(id)) {
      // Safety: a successor gives a lease only what its checkpoint says, so that goes before the answer.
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
    throw new CodedError("NOT_LEADER", "this member does not lead");
  }
}
