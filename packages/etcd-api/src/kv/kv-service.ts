/** etcd's KV service over the Kv port. */

import type { Steps } from "@quorate/base";
import type { CallOptions, Kv, RangeRequest, ReadOnlyTxn } from "@quorate/mvcc";
import { type AccessCheck, timeoutOf } from "../auth/access-check.ts";
import type { EtcdBackend } from "../etcd-backend.ts";
import type * as pb from "../generated/etcd-types.ts";
import { secondsSince } from "../monitoring/durations.ts";
import type { ServiceTimes } from "../monitoring/service-times.ts";
import { inTurns } from "../rpc/in-turns.ts";
import {
  finiteStreaming,
  type MessageStream,
  onlyRequest,
  type RpcCall,
  type ServiceHandlers,
  unary,
  untilCancelled,
} from "../rpc/rpc-call.ts";
import { rpcError } from "../rpc/rpc-error.ts";
import { encodeKvResponse } from "./kv-encoding.ts";
import { deleteRangeRequest, headerMessage, putRequest, rangeRequest, txnRequest } from "./kv-messages.ts";
import { encodeRange, encodeRangeInSteps } from "./range-encoding.ts";
import { RangeStream } from "./range-stream.ts";
import { findReadOnlyTxn, isSerializable } from "./read-only-txn.ts";
import { WriteEncoding } from "./write-encoding.ts";

/** The handlers of etcdserverpb.KV. */
export class KvService {
  readonly #backend: EtcdBackend;
  readonly #kv: Kv;
  readonly #access: AccessCheck;
  readonly #times: ServiceTimes;

  constructor(backend: EtcdBackend, access: AccessCheck, times: ServiceTimes) {
    this.#times = times;
    this.#backend = backend;
    this.#kv = backend.kv;
    this.#access = access;
  }

  handlers(): ServiceHandlers {
    return {
      Range: unary((message: pb.RangeRequest, call) => this.#range(message, call)),
      RangeStream: finiteStreaming((stream: MessageStream<pb.RangeRequest, pb.RangeStreamResponse>, call) =>
        this.#rangeStream(stream, call),
      ),
      Put: unary((message: pb.PutRequest, call) => this.#put(message, call)),
      DeleteRange: unary((message: pb.DeleteRangeRequest, call) => this.#deleteRange(message, call)),
      Txn: unary((message: pb.TxnRequest, call) => this.#txn(message, call)),
      Compact: unary((message: pb.CompactionRequest, call) => this.#compact(message, call)),
    };
  }

  async #range(message: pb.RangeRequest, call: RpcCall) {
    const request = rangeRequest(message);
    if (!request.serializable) await this.#kv.barrier(timeoutOf(call));
    if (request.rangeEnd) return inTurns(this.#timed(this.#readInSteps(request, call)));
    const start = performance.now();
    try {
      this.#access.checkRead(call, request.key);
      const response = encodeRange(this.#backend.store(), request);
      this.#times.range.observe(secondsSince(start));
      return response;
    } catch (error) {
      this.#times.failedRange.observe(secondsSince(start));
      throw error;
    }
  }

  /** Safety: the permission is that of the revision that is read. */
  *#readInSteps(request: RangeRequest, call: RpcCall) {
    this.#access.checkRead(call, request.key, request.rangeEnd);
    return yield* untilCancelled(encodeRangeInSteps(this.#backend.store(), request), call);
  }

  *#timed<Response>(steps: Steps<Response>): Steps<Response> {
    const start = performance.now();
    try {
      const response = yield* steps;
      this.#times.range.observe(secondsSince(start));
      return response;
    } catch (error) {
      this.#times.failedRange.observe(secondsSince(start));
      throw error;
    }
  }

  async #rangeStream(
    stream: MessageStream<pb.RangeRequest, pb.RangeStreamResponse>,
    call: RpcCall,
  ): Promise<void> {
    const request = rangeRequest(await onlyRequest(stream));
    if (!request.serializable) await this.#kv.barrier(timeoutOf(call));
    const checkPermitted = this.#access.authorizeStream(call, request.key, request.rangeEnd);
    const pieces = new RangeStream(request);
    while (!pieces.isDone && !call.signal.aborted) {
      const piece = await inTurns(this.#timed(untilCancelled(pieces.next(this.#backend.store()), call)));
      checkPermitted();
      if (!stream.send(piece)) await stream.drained();
    }
  }

  async #put(message: pb.PutRequest, call: RpcCall) {
    // Bound: each put of a key adds to its history. Kubernetes writes by transactions, which are still
    // accepted.
    if (this.#backend.store().isFarOverQuota) throw rpcError("NO_SPACE");
    const response = await this.#kv.put(putRequest(message), this.#access.optionsOf(call));
    return encodeKvResponse({ op: "put", response });
  }

  async #deleteRange(message: pb.DeleteRangeRequest, call: RpcCall) {
    const encoding = new WriteEncoding(call);
    const request = deleteRangeRequest(message);
    if (this.#access.isOn) await this.#access.authorizeEmptyRanges(call, { op: "delete-range", request });
    const response = await this.#kv.deleteRange(request, this.#optionsOf(call, encoding));
    return encoding.encode({ op: "delete-range", response });
  }

  async #txn(message: pb.TxnRequest, call: RpcCall) {
    const encoding = new WriteEncoding(call);
    const request = txnRequest(message);
    const readOnly = findReadOnlyTxn(request);
    if (!readOnly) {
      if (this.#access.isOn) await this.#access.authorizeEmptyRanges(call, { op: "txn", request });
      const response = await this.#kv.txn(request, this.#optionsOf(call, encoding));
      return encoding.encode({ op: "txn", response });
    }
    this.#backend.checkTxn(request);
    if (!isSerializable(readOnly)) await this.#kv.barrier(timeoutOf(call));
    return encoding.encode({ op: "txn", response: await inTurns(this.#readTxn(readOnly, call, encoding)) });
  }

  /** Safety: the permission is that of the revision that is read. */
  *#readTxn(txn: ReadOnlyTxn, call: RpcCall, { takeKvs }: WriteEncoding) {
    for (const { key, rangeEnd } of [...txn.compare, ...txn.success, ...txn.failure]) {
      this.#access.checkRead(call, key, rangeEnd);
    }
    return yield* untilCancelled(this.#backend.store().reads.txn(txn, takeKvs), call);
  }

  #optionsOf(call: RpcCall, { takeKvs }: WriteEncoding): CallOptions {
    const { timeoutMs, canFailOver, caller } = this.#access.optionsOf(call);
    return { timeoutMs, canFailOver, caller, takeKvs };
  }

  async #compact(message: pb.CompactionRequest, call: RpcCall) {
    await this.#access.authorizeAdmin(call);
    const store = this.#backend.store();
    // Compat: etcd accepts revision 0 on a store that was never compacted. There is nothing to drop.
    if (message.revision === 0 && store.compactRevision === 0)
      return { header: headerMessage(store.header()) };
    const options = this.#access.optionsOf(call);
    const request = { revision: message.revision, physical: message.physical };
    return { header: headerMessage(await this.#kv.compact(request, options)) };
  }
}
