/**
 * Leader election among API servers on one external etcd. The holder of a key with a lease runs the
 * controllers, as in etcd's own elections.
 *
 * Safety: the leader steps down before its lease can have expired. That time is counted from sending the last
 * successful keep-alive, never from its response. It also steps down when its key is deleted or overwritten,
 * since another candidate takes a free key at once.
 */

import type { Log } from "@quorate/base";
import { type Clock, messageOf, type Timer } from "@quorate/base";
import type { Leadership } from "@quorate/controllers";
import type { Kv, LeaseId, Watch } from "@quorate/mvcc";

/** What an election needs. */
export interface StoreElectionOptions {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly log: Log;
  /** The key that holds the leader's name. */
  readonly key: string;
  /** Our name. */
  readonly identity: string;
  readonly leaseSeconds?: number;
}

const LEASE_SECONDS = 10;
/** Keep-alives per TTL, and the share of the TTL reserved for clock drift. */
const RENEWALS = 3;
const AGAIN_MS = 1_000;
const MARGIN = 0.2;
/** Bound: how long resigning waits for the store; a lease that is not revoked expires. */
const RESIGN_MS = 1_000;

/** Whose the key was at a revision. */
interface Holder {
  readonly isUs: boolean;
  readonly revision: number;
}

/** One candidate of the election. */
export class StoreElection implements Leadership {
  readonly #options: StoreElectionOptions;
  readonly #leaseMs: number;
  readonly #key: Uint8Array;
  readonly #listeners = new Set<() => void>();
  #lease: LeaseId = 0n;
  #isLeader = false;
  #isStopped = false;
  #isInRound = false;
  #timer: Timer | undefined;
  #endTimer: Timer | undefined;
  #watch: Watch | undefined;

  constructor(options: StoreElectionOptions) {
    this.#options = options;
    this.#leaseMs = (options.leaseSeconds ?? LEASE_SECONDS) * 1_000;
    this.#key = Buffer.from(options.key);
  }

  /** Campaigns from now on, until `stop`. */
  start(): void {
    if (!this.#isStopped) void this.#campaign();
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  onChange(changed: () => void): () => void {
    this.#listeners.add(changed);
    return () => this.#listeners.delete(changed);
  }

  /** Resigns, so that another candidate takes over at once. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#watch?.cancel();
    this.#setLeader(false);
    if (this.#lease !== 0n) await this.#revoke();
  }

  async #revoke(): Promise<void> {
    await this.#options.kv.leaseRevoke(this.#lease, { timeoutMs: RESIGN_MS }).catch(() => undefined);
  }

  /** One round, of the leader as of any other candidate. */
  async #campaign(): Promise<void> {
    this.#isInRound = true;
    try {
      const asked = this.#options.clock.now();
      if (!(await this.#hasLease())) return;
      const { isUs, revision } = this.#isLeader ? await this.#read() : await this.#claim();
      if (this.#isStopped) return;
      if (isUs) this.#leadUntil(asked + this.#leaseMs * (1 - MARGIN));
      else this.#setLeader(false);
      this.#await(revision);
    } catch (error) {
      this.#failed(error);
    } finally {
      this.#isInRound = false;
    }
  }

  /** Renews our lease, or grants a new one. */
  async #hasLease(): Promise<boolean> {
    const { kv } = this.#options;
    if (this.#lease === 0n || (await kv.leaseKeepAlive(this.#lease)) <= 0) {
      this.#setLeader(false);
      this.#lease = (await kv.leaseGrant({ id: 0n, ttlSeconds: this.#leaseMs / 1_000 })).id;
    }
    if (!this.#isStopped) return true;
    await this.#revoke();
    return false;
  }

  /** No txn: a store without space rejects any that holds a put. */
  async #read(): Promise<Holder> {
    const { kvs, header } = await this.#options.kv.range({ key: this.#key });
    return { isUs: kvs[0]?.lease === this.#lease, revision: header.revision };
  }

  /** Takes the key if it is absent, or has no lease and so would never expire. */
  async #claim(): Promise<Holder> {
    const { kv, identity } = this.#options;
    const lease = this.#lease;
    const { succeeded, responses, header } = await kv.txn({
      compare: [{ key: this.#key, target: "lease", lease: 0n, result: "equal" }],
      success: [{ op: "put", request: { key: this.#key, value: Buffer.from(identity), lease } }],
      failure: [{ op: "range", request: { key: this.#key } }],
    });
    const [found] = responses;
    const wasOurs = found?.op === "range" && found.response.kvs[0]?.lease === lease;
    return { isUs: succeeded || wasOurs, revision: header.revision };
  }

  /**
   * Waits until the key changes, or our lease is due for renewal. The watch outlasts renewals: etcd takes up
   * to 100 ms to sync a new one, and every response of the Kv waits for that.
   */
  #await(revision: number): void {
    const again = (): void => void this.#campaign();
    const batch = ({ changes }: { readonly changes: readonly unknown[] }): void => {
      if (changes.length === 0) return;
      this.#watch?.cancel();
      this.#watch = undefined;
      this.#setLeader(false);
      // A round that is under way reads the change, or its new watch delivers it again.
      if (!this.#isInRound) this.#after(0, again);
    };
    // The next round starts it again: a failed watch must not cause a busy loop.
    const closed = (): void => {
      if (this.#watch === watch) this.#watch = undefined;
    };
    this.#after(this.#leaseMs / RENEWALS, again);
    if (this.#watch) return;
    const watch = this.#options.kv.watch({ key: this.#key, startRevision: revision + 1 }, { batch, closed });
    this.#watch = watch;
  }

  #leadUntil(end: number): void {
    const { clock } = this.#options;
    this.#endTimer?.cancel();
    if (this.#isStopped || clock.now() >= end) {
      this.#setLeader(false);
      return;
    }
    this.#endTimer = clock.setTimer(end - clock.now(), () => this.#setLeader(false));
    this.#setLeader(true);
  }

  /** Remains leader while the lease is certain to be valid. */
  #failed(error: unknown): void {
    if (this.#isStopped) return;
    const { log } = this.#options;
    log("warn", "the election of who runs the controllers is held up", { why: messageOf(error) });
    this.#after(AGAIN_MS, () => void this.#campaign());
  }

  #after(delayMs: number, run: () => void): void {
    this.#timer?.cancel();
    if (!this.#isStopped) this.#timer = this.#options.clock.setTimer(delayMs, run);
  }

  #setLeader(isLeader: boolean): void {
    if (!isLeader) this.#endTimer?.cancel();
    if (isLeader === this.#isLeader) return;
    this.#isLeader = isLeader;
    const { log, identity } = this.#options;
    log("info", isLeader ? "runs the controllers" : "no longer runs the controllers", { identity });
    for (const listener of this.#listeners) listener();
  }
}
