/** Batches the lease renewals of one event-loop turn into one call to the leader. */
import type { LeaseId } from "@quorate/mvcc";
import type { Scheduler } from "../scheduler.ts";
import type { LeaderCall } from "./leader-calls.ts";

/** Bound: leases in one call. */
const LEASES_MAX = 1_000;

interface Batch {
  readonly ids: LeaseId[];
  readonly ttls: Promise<readonly number[]>;
}

/** The renewals that one member can't serve at once. */
export class LeaseRenewals {
  readonly #scheduler: Scheduler;
  readonly #callLeader: (call: LeaderCall) => Promise<unknown>;
  #open: Batch | undefined;

  constructor(scheduler: Scheduler, callLeader: (call: LeaderCall) => Promise<unknown>) {
    this.#scheduler = scheduler;
    this.#callLeader = callLeader;
  }

  /** Resolves with the lease's TTL in seconds, 0 if it is gone. */
  add(id: LeaseId): Promise<number> {
    if (!this.#open || this.#open.ids.length >= LEASES_MAX) this.#open = this.#begin();
    const at = this.#open.ids.push(id) - 1;
    return this.#open.ttls.then((ttls) => ttls[at]!);
  }

  #begin(): Batch {
    const ids: LeaseId[] = [];
    const ttls = new Promise<readonly number[]>((resolve) => {
      this.#scheduler.soon(() => {
        this.#open = undefined;
        resolve(this.#send(ids));
      });
    });
    return { ids, ttls };
  }

  async #send(ids: readonly LeaseId[]): Promise<readonly number[]> {
    const more = ids.slice(1);
    const response = await this.#callLeader({ op: "lease-renew", lease: ids[0]!, more });
    if (Array.isArray(response)) return response as number[];
    // Compat: a leader of an earlier release knows no `more`, and has renewed the first alone.
    const rest = await Promise.all(more.map((lease) => this.#callLeader({ op: "lease-renew", lease })));
    return [response, ...rest].map(Number);
  }
}
