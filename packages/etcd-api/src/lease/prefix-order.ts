/**
 * The key scheme shared by locks and elections: the key with the lowest create revision under `name/` is
 * first; each other waits for the deletion of its predecessor. Keys are attached to a lease, so its expiry
 * releases them.
 *
 * The scheme is that of etcd client/v3/concurrency (key.go, mutex.go, election.go), so clients of both kinds
 * can share a name.
 */
import { hasCode } from "@quorate/base";
import type {
  KeyValue,
  Kv,
  LeaseId,
  RangeRequest,
  RequestOp,
  ResponseHeader,
  TxnRequest,
  WatchBatch,
  WatchRequest,
} from "@quorate/mvcc";
import { type AccessCheck, timeoutOf } from "../auth/access-check.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type { RpcCall } from "../rpc/rpc-call.ts";
import { rpcError } from "../rpc/rpc-error.ts";
import { grantLease } from "./grant-lease.ts";

/** The TTL of the lease granted to a caller without one, as in etcd's sessions. */
const SESSION_TTL_SECONDS = 60;

/** A key in its place in the order. */
export interface OrderedKey {
  readonly key: Buffer;
  readonly lease: LeaseId;
  readonly createRevision: number;
  readonly header: ResponseHeader;
}

/** Queries and waits on the queue of keys under a name. */
export class PrefixOrder {
  readonly #kv: Kv;
  readonly #access: AccessCheck;

  constructor(backend: EtcdBackend, access: AccessCheck) {
    this.#kv = backend.kv;
    this.#access = access;
  }

  /**
   * Joins the queue under the name (idempotently) and resolves when it is first; with undefined if its key
   * was deleted meanwhile, for example by lease expiry.
   */
  async enter(
    name: Uint8Array,
    lease: LeaseId,
    value: Uint8Array,
    call: RpcCall,
  ): Promise<OrderedKey | undefined> {
    const session = { id: 0n, ttlSeconds: SESSION_TTL_SECONDS };
    const own = lease === 0n ? (await grantLease(this.#kv, this.#access, session, call)).id : lease;
    const prefix = prefixOf(name);
    const key = Buffer.concat([prefix, Buffer.from(own.toString(16))]);
    const put: RequestOp = { op: "put", request: { key, value, lease: own } };
    const update: TxnRequest = {
      compare: [{ key, target: "value", value, result: "not-equal" }],
      success: [put],
      failure: [],
    };
    const reads = [{ key }, firstOf(prefix)].map((request): RequestOp => ({ op: "range", request }));
    // Safety: one transaction, so that a new value can't bring back a key that was deleted meanwhile.
    const { responses, header } = await this.#kv.txn(
      {
        compare: [{ key, target: "create", createRevision: 0, result: "equal" }],
        success: [put, ...reads],
        failure: [{ op: "txn", request: update }, ...reads],
      },
      this.#access.optionsOf(call),
    );
    const [entered, first] = responses.flatMap((one) => (one.op === "range" ? one.response.kvs : []));
    const { createRevision } = entered!;
    // Safety: nothing may fail from here on for a caller who is first, since a failure deletes its key.
    if (first!.createRevision === createRevision) return { key, lease: own, createRevision, header };
    try {
      const checkPermitted = this.#access.authorizeStream(call, prefix, endOf(prefix));
      await this.#waitForTurn(prefix, createRevision, call);
      const { kvs, header: now } = await this.#kv.range({ key }, timeoutOf(call));
      checkPermitted();
      if (kvs[0]?.createRevision !== createRevision) return undefined;
      return { key, lease: own, createRevision, header: now };
    } catch (error) {
      // A caller that stops waiting must not block others. It was permitted to put this key.
      await this.#kv.deleteRange({ key }).catch(() => undefined);
      throw error;
    }
  }

  /** The key that is first, if any. The caller authorizes the read of `prefix` afterwards. */
  async first(
    prefix: Buffer,
    call: RpcCall,
  ): Promise<{ readonly kv: KeyValue | undefined; readonly header: ResponseHeader }> {
    const { kvs, header } = await this.#kv.range(firstOf(prefix), timeoutOf(call));
    return { kv: kvs[0], header };
  }

  /**
   * The changes of the first revision that a watch reports; undefined if the history has been compacted or
   * replaced by a snapshot, so that the keys must be read again. Rejects when the call is over.
   */
  nextChanges(request: WatchRequest, call: RpcCall): Promise<WatchBatch | undefined> {
    return new Promise((resolve, reject) => {
      const stop = () => {
        call.signal.removeEventListener("abort", aborted);
        watch.cancel();
      };
      const aborted = () => {
        stop();
        reject(rpcError("CANCELLED"));
      };
      const watch = this.#kv.watch(request, {
        batch: (batch) => {
          if (batch.changes.length === 0) return;
          stop();
          resolve(batch);
        },
        closed: (error) => {
          stop();
          if (hasCode(error, "COMPACTED") || hasCode(error, "UNAVAILABLE")) resolve(undefined);
          else reject(error ?? rpcError("STOPPED"));
        },
      });
      call.signal.addEventListener("abort", aborted);
      if (call.signal.aborted) aborted();
    });
  }

  async #waitForTurn(prefix: Buffer, createRevision: number, call: RpcCall): Promise<void> {
    for (;;) {
      const before = await this.#kv.range(
        {
          key: prefix,
          rangeEnd: endOf(prefix),
          sortTarget: "create",
          sortOrder: "descend",
          limit: 1,
          maxCreateRevision: createRevision - 1,
        },
        timeoutOf(call),
      );
      const [last] = before.kvs;
      if (!last) return;
      await this.nextChanges({ key: last.key, startRevision: before.header.revision + 1, noPut: true }, call);
    }
  }
}

function firstOf(prefix: Buffer): RangeRequest {
  return { key: prefix, rangeEnd: endOf(prefix), sortTarget: "create", sortOrder: "ascend", limit: 1 };
}

/** The prefix of the keys under a name. */
export function prefixOf(name: Uint8Array): Buffer {
  return Buffer.concat([name, Buffer.from("/")]);
}

/** The end of the keys with a prefix; ours end with a slash. */
export function endOf(prefix: Uint8Array): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1]!++;
  return end;
}
