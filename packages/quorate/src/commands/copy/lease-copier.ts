/**
 * Leases of the source, granted in the target when the first key attached to one is copied, and kept alive
 * there until the copy is done: it may take longer than they have left.
 */
import { type Clock, CodedError, hasCode, type Timer } from "@quorate/base";
import type { Kv, LeaseId } from "@quorate/mvcc";

/** A lease must outlive the writing of its keys. */
const TTL_SECONDS_MIN = 10;
/** Keep-alives per TTL. */
const RENEWALS = 3;
const LOOK_MS = 1_000;

/** What a copy needs for its leases. */
export interface LeaseCopierOptions {
  readonly source: Kv;
  readonly target: Kv;
  /** In a resumed copy, leases with the same ID are those granted earlier. */
  readonly isResumed: boolean;
  readonly clock: Clock;
}

/** A lease of the target. */
export interface CopiedLease {
  readonly id: LeaseId;
  /** Whether this copy has granted it: no key is attached yet. */
  readonly isNew: boolean;
}

interface KeptLease {
  readonly id: LeaseId;
  readonly everyMs: number;
  renewAt: number;
}

/** The leases of one copy; `close` once it is over. */
export class LeaseCopier {
  readonly #options: LeaseCopierOptions;
  readonly #known = new Map<LeaseId, Promise<CopiedLease | undefined>>();
  readonly #kept = new Set<KeptLease>();
  #timer: Timer | undefined;
  #isClosed = false;
  #lost = 0;

  constructor(options: LeaseCopierOptions) {
    this.#options = options;
    this.#look();
  }

  /** How many there were. */
  get count(): number {
    return this.#known.size;
  }

  /**
   * The target's lease for one of the source: the same id where it is free; undefined where it has expired.
   */
  leaseFor(id: LeaseId): Promise<CopiedLease | undefined> {
    let lease = this.#known.get(id);
    if (!lease) {
      lease = this.#copy(id);
      this.#known.set(id, lease);
    }
    return lease;
  }

  /** Throws COPY_DISTURBED where a lease has expired in the target, and its keys with it. */
  checkKept(): void {
    if (this.#lost === 0) return;
    const what = this.#lost === 1 ? "a lease has" : `${this.#lost} leases have`;
    const text = `${what} expired in the target during the copy: run it again to restore their keys`;
    throw new CodedError("COPY_DISTURBED", text);
  }

  /** Stops the keep-alives. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #copy(id: LeaseId): Promise<CopiedLease | undefined> {
    const { source, target, isResumed } = this.#options;
    const { ttlSeconds } = await source.leaseTimeToLive(id, false);
    if (ttlSeconds < 0) return undefined;
    const ttl = Math.max(TTL_SECONDS_MIN, ttlSeconds);
    try {
      return this.#keep((await target.leaseGrant({ id, ttlSeconds: ttl })).id, ttl, true);
    } catch (error) {
      if (!hasCode(error, "LEASE_EXISTS")) throw error;
      if (isResumed) return this.#keep(id, ttl, false);
      return this.#keep((await target.leaseGrant({ id: 0n, ttlSeconds: ttl })).id, ttl, true);
    }
  }

  #keep(id: LeaseId, ttlSeconds: number, isNew: boolean): CopiedLease {
    const everyMs = (ttlSeconds * 1000) / RENEWALS;
    // One that was granted before may be near its end.
    const renewAt = this.#options.clock.now() + (isNew ? everyMs : 0);
    this.#kept.add({ id, everyMs, renewAt });
    return { id, isNew };
  }

  #look(): void {
    if (this.#isClosed) return;
    this.#timer = this.#options.clock.setTimer(
      LOOK_MS,
      () => void this.#renewDue().finally(() => this.#look()),
    );
  }

  async #renewDue(): Promise<void> {
    const { clock, target } = this.#options;
    const due = [...this.#kept].filter(({ renewAt }) => renewAt <= clock.now());
    await Promise.all(
      due.map(async (lease) => {
        // An unresponsive target is retried until the lease expires.
        const left = await target.leaseKeepAlive(lease.id).catch(() => undefined);
        if (left === undefined) return;
        lease.renewAt = clock.now() + lease.everyMs;
        if (left > 0) return;
        this.#kept.delete(lease);
        this.#lost++;
      }),
    );
  }
}
