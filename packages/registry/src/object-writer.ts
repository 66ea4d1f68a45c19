/**
 * Conditional writes of one object: create where absent, replace and remove where unchanged. One txn each,
 * guarded by the key's mod revision.
 *
 * Safety: a txn with an unknown outcome is never repeated. The key's state does not tell whether it was
 * applied: the object may have been deleted or re-created since, or another client wrote the same bytes.
 */
import { type Clock, hasCode } from "@quorate/base";
import type { CommitTimes, KeyValue, Kv, RequestOp, TxnRequest, TxnResponse } from "@quorate/mvcc";
import type { CachedObject } from "./cache/cached-object.ts";
import type { ResourceCache } from "./cache/resource-cache.ts";
import { type CompanionWrite, guardedTxn } from "./guarded-txn.ts";
import { statusBeforeWrite, statusOfKvError } from "./kv-status.ts";
import type { LeasePool } from "./lease-pool.ts";

/** The outcome of a conditional write. */
export type WriteOutcome =
  | { readonly written: true; readonly object: CachedObject; readonly took?: CommitTimes | undefined }
  /**
   * A condition failed: `current` is the stored object, undefined if there is none. If it is the expected
   * one, a companion key already existed.
   */
  | { readonly written: false; readonly current: CachedObject | undefined };

/** The outcome of a conditional delete. */
export type RemoveOutcome =
  | { readonly removed: true; readonly revision: number; readonly took?: CommitTimes | undefined }
  | { readonly removed: false; readonly current: CachedObject | undefined };

/** Receives the latency of each txn with the store, failed ones too. */
export type WriteObserver = (operation: "create" | "update" | "delete", seconds: number) => void;

/** The dependencies of a writer, besides the store and the cache. */
export interface ObjectWriterOptions {
  readonly clock: Clock;
  /** If given, the objects expire; each write renews their TTL. */
  readonly leases: LeasePool | undefined;
  readonly requireWritable: (() => void) | undefined;
  readonly observe: WriteObserver | undefined;
  /** The value to store for an object's JSON. */
  readonly compact: (json: Buffer) => Buffer;
}

/** Writes of one resource, of bytes as they are stored. */
export class ObjectWriter {
  readonly #kv: Kv;
  readonly #cache: ResourceCache;
  readonly #leases: LeasePool | undefined;
  readonly #requireWritable: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #compact: (json: Buffer) => Buffer;
  readonly #observe: WriteObserver | undefined;
  /** The last of the txns that write a shared key. */
  #sharedTurn: Promise<unknown> = Promise.resolve();

  constructor(
    kv: Kv,
    cache: ResourceCache,
    { clock, leases, requireWritable, observe, compact }: ObjectWriterOptions,
  ) {
    this.#clock = clock;
    this.#compact = compact;
    this.#observe = observe;
    this.#requireWritable = requireWritable;
    this.#kv = kv;
    this.#cache = cache;
    this.#leases = leases;
  }

  /** The prefix of its keys in the store. */
  get prefix(): string {
    return this.#cache.prefix;
  }

  /** Whether the resource can be stored as protobuf. */
  get takesProtobuf(): boolean {
    return this.#cache.messages !== undefined;
  }

  create(key: string, stored: Buffer, companions?: readonly CompanionWrite[]): Promise<WriteOutcome> {
    return this.replace(key, stored, 0, companions);
  }

  /** Writes where the key still has `revision`. */
  async replace(
    key: string,
    value: Buffer,
    revision: number,
    companions: readonly CompanionWrite[] = [],
  ): Promise<WriteOutcome> {
    this.#requireWritable?.();
    const stored = this.#compact(value);
    const response = await this.#put(key, stored, revision, companions);
    if (response.succeeded) {
      return {
        written: true,
        object: this.#cache.known(key, response.header.revision, stored),
        took: response.took,
      };
    }
    const kv = rangedKv(response);
    return { written: false, current: kv && this.#objectOf(key, kv) };
  }

  /** Deletes where the key still has `revision`. */
  async remove(
    key: string,
    revision: number,
    companions: readonly CompanionWrite[] = [],
  ): Promise<RemoveOutcome> {
    this.#requireWritable?.();
    const bytes = this.#bytesOf(key);
    const write: RequestOp = { op: "delete-range", request: { key: bytes } };
    const response = await this.#commit(bytes, revision, write, companions).catch((error) => {
      throw statusOfKvError(error);
    });
    if (response.succeeded) return { removed: true, revision: response.header.revision, took: response.took };
    const kv = rangedKv(response);
    return { removed: false, current: kv && this.#objectOf(key, kv) };
  }

  /** The object as the store has it now, readable or not. */
  async readStored(key: string): Promise<CachedObject | undefined> {
    const { kvs } = await this.#kv.range({ key: this.#bytesOf(key) }).catch((error: unknown) => {
      throw statusOfKvError(error);
    });
    return kvs[0] && this.#objectOf(key, kvs[0]);
  }

  async #put(
    key: string,
    stored: Buffer,
    revision: number,
    companions: readonly CompanionWrite[],
  ): Promise<TxnResponse> {
    const bytes = this.#bytesOf(key);
    for (let isAgain = false; ; isAgain = true) {
      const lease = this.#leases
        ? await this.#leases.take().catch((error: unknown) => {
            throw statusBeforeWrite(error);
          })
        : 0n;
      const put: RequestOp = { op: "put", request: { key: bytes, value: stored, lease } };
      try {
        return await this.#commit(bytes, revision, put, companions);
      } catch (error) {
        // A shared lease may be gone: revoked manually, or lost in a restore.
        if (isAgain || !this.#leases || !hasCode(error, "LEASE_NOT_FOUND")) throw statusOfKvError(error);
        this.#leases.forget(lease);
      }
    }
  }

  /**
   * Txns that write a shared key take turns, and are repeated for as long as other servers change that key:
   * such a conflict is not the object's, and must not use up its retries or run admission again.
   */
  #commit(
    key: Buffer,
    revision: number,
    write: RequestOp,
    all: readonly CompanionWrite[],
  ): Promise<TxnResponse> {
    const operation = write.op !== "put" ? "delete" : revision === 0 ? "create" : "update";
    const rebase = all.find((companion) => companion.rebase)?.rebase;
    if (!rebase) return this.#send(guardedTxn(key, revision, write, all), operation);
    const own = all.filter((companion) => !companion.rebase);
    const turn = this.#sharedTurn.then(async () => {
      for (let shared = await rebase(); ; ) {
        const response = await this.#send(guardedTxn(key, revision, write, [...own, shared]), operation);
        if (response.succeeded || (rangedKv(response)?.modRevision ?? 0) !== revision) return response;
        const newer = await rebase();
        if (newer.revision === shared.revision) return response;
        shared = newer;
      }
    });
    this.#sharedTurn = turn.catch(() => undefined);
    return turn;
  }

  /** What `stored` would be at a revision. */
  unstoredObject(key: string, revision: number, stored: Buffer): CachedObject {
    return this.#cache.objectOf(key, revision, stored);
  }

  #objectOf(key: string, kv: KeyValue): CachedObject {
    return this.#cache.known(key, kv.modRevision, kv.value);
  }

  async #send(request: TxnRequest, operation: Parameters<WriteObserver>[0]): Promise<TxnResponse> {
    const sentAt = this.#clock.now();
    try {
      return await this.#kv.txn(request);
    } finally {
      this.#observe?.(operation, (this.#clock.now() - sentAt) / 1000);
    }
  }

  #bytesOf(key: string): Buffer {
    return Buffer.from(this.#cache.prefix + key);
  }
}

function rangedKv(response: TxnResponse): KeyValue | undefined {
  const first = response.responses[0];
  return first?.op === "range" ? first.response.kvs[0] : undefined;
}
