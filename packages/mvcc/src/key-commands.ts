/** The commands that write keys, each at one new revision: puts, deletes, txns, and those of leases. */

import type { Steps } from "@quorate/base";
import type { ApplyResult } from "./apply-result.ts";
import type { CommandResponse, PlainCommand } from "./command.ts";
import { DeferredReads } from "./deferred-reads.ts";
import type { LeaseId, PutRequest } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import type { StoreWrite } from "./ordered-store.ts";
import { leaseKey, pairBytes } from "./record.ts";
import type { RevisionLog } from "./revision-log.ts";
import { RevisionWriter } from "./revision-writer.ts";
import type { StoreState } from "./store-state.ts";
import { Transaction } from "./transaction.ts";

const LEASE_TTL_SECONDS_MAX = 9_000_000_000;
/** etcd's, with its default election timeout. */
const LEASE_TTL_SECONDS_MIN = 2;

type CommandOf<Op> = Extract<PlainCommand, { op: Op }>;

/** What only the store can do. */
export interface KeyCommandsOptions {
  readonly log: RevisionLog;
  /** Adds a write to the batch. */
  readonly stage: (write: StoreWrite) => void;
  /** Makes the writer's revision the newest. */
  readonly commit: (writer: RevisionWriter) => void;
}

/** The key commands of one store. Each throws its errors before it has written anything. */
export class KeyCommands {
  readonly #store: StoreState;
  readonly #options: KeyCommandsOptions;

  constructor(store: StoreState, options: KeyCommandsOptions) {
    this.#store = store;
    this.#options = options;
  }

  put(request: PutRequest, isAwaited: boolean): CommandResponse {
    const writer = new RevisionWriter(this.#store, this.#options.log);
    const response = new Transaction(this.#store, writer, isAwaited).put(request);
    this.#commit(writer);
    return { op: "put", response };
  }

  *transact(command: CommandOf<"delete-range" | "txn">, isAwaited: boolean): Steps<ApplyResult> {
    const writer = new RevisionWriter(this.#store, this.#options.log);
    const transaction = new Transaction(this.#store, writer, isAwaited);
    const response = yield* transaction.run(command);
    this.#commit(writer);
    if (transaction.deferred.length === 0) return { ok: true, response };
    return { ok: true, response, deferred: new DeferredReads(this.#store, response, transaction.deferred) };
  }

  grant({ id, ttlSeconds }: CommandOf<"lease-grant">): CommandResponse {
    const store = this.#store;
    if (store.isOutOfSpace) throw kvError("NO_SPACE");
    if (id === 0n) throw kvError("LEASE_NOT_FOUND", { message: "a lease needs an id that is not 0" });
    if (ttlSeconds > LEASE_TTL_SECONDS_MAX) throw kvError("LEASE_TTL_TOO_LARGE");
    if (store.leases.find(id)) throw kvError("LEASE_EXISTS");
    const granted = Math.max(LEASE_TTL_SECONDS_MIN, ttlSeconds);
    store.leases.grant(id, granted);
    this.#options.stage({ type: "put", key: leaseKey(id), value: pairBytes(granted, 0) });
    return { op: "lease-grant", header: store.header(), id, ttlSeconds: granted };
  }

  checkpoint({ leases }: CommandOf<"lease-checkpoint">): CommandResponse {
    for (const { id, remainingSeconds } of leases) {
      const lease = this.#store.leases.find(id);
      if (!lease) continue;
      lease.remainingSeconds = remainingSeconds;
      const value = pairBytes(lease.ttlSeconds, remainingSeconds);
      this.#options.stage({ type: "put", key: leaseKey(id), value });
    }
    return { op: "lease-checkpoint", header: this.#store.header() };
  }

  *revoke(id: LeaseId): Steps<ApplyResult> {
    const store = this.#store;
    const lease = store.leases.find(id);
    if (!lease) throw kvError("LEASE_NOT_FOUND");
    const writer = new RevisionWriter(store, this.#options.log);
    yield* writer.deleteKeysOf(lease, store.newBudget());
    store.leases.remove(id);
    this.#options.stage({ type: "del", key: leaseKey(id) });
    this.#commit(writer);
    return { ok: true, response: { op: "lease-revoke", header: store.header() } };
  }

  #commit(writer: RevisionWriter): void {
    if (writer.size === 0) return;
    this.#options.commit(writer);
    const { watches } = this.#store;
    if (writer.largeFrom === undefined) watches.applied(writer.main, writer.changes);
    else watches.appliedLarge(writer.main, writer.ranges);
  }
}
