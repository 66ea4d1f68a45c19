/** Converts between the messages of etcd's KV service and the Kv port's requests and responses. */
import type {
  Compare,
  CompareResult,
  DeleteRangeRequest,
  KeyValue,
  PutRequest,
  RangeRequest,
  RequestOp,
  ResponseHeader,
  SortOrder,
  SortTarget,
  TxnRequest,
} from "@quorate/mvcc";
import type { Partially } from "../codec/message-codec.ts";
import type * as pb from "../generated/etcd-types.ts";
import { rpcError } from "../rpc/rpc-error.ts";

const SORT_ORDERS: readonly SortOrder[] = ["none", "ascend", "descend"];
const SORT_TARGETS: readonly SortTarget[] = ["key", "version", "create", "mod", "value"];
const COMPARE_RESULTS: readonly CompareResult[] = ["equal", "greater", "less", "not-equal"];
/** etcd's enums, as numbers. */
const TARGET = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 } as const;

const NO_BYTES = Buffer.alloc(0);

function rangeEndOf(end: Uint8Array): Uint8Array | undefined {
  return end.length === 0 ? undefined : end;
}

/** Throws INVALID_SORT_OPTION for an enum out of range. */
export function rangeRequest(message: pb.RangeRequest): RangeRequest {
  if (message.key.length === 0) throw rpcError("EMPTY_KEY");
  const sortOrder = SORT_ORDERS[message.sort_order];
  const sortTarget = SORT_TARGETS[message.sort_target];
  if (sortOrder === undefined || sortTarget === undefined) throw rpcError("INVALID_SORT_OPTION");
  return {
    key: message.key,
    rangeEnd: rangeEndOf(message.range_end),
    limit: Math.max(0, message.limit),
    revision: Math.max(0, message.revision),
    sortOrder,
    sortTarget,
    serializable: message.serializable,
    keysOnly: message.keys_only,
    countOnly: message.count_only,
    minModRevision: message.min_mod_revision,
    maxModRevision: message.max_mod_revision,
    minCreateRevision: message.min_create_revision,
    maxCreateRevision: message.max_create_revision,
  };
}

/** The Kv request for a put. */
export function putRequest(message: pb.PutRequest): PutRequest {
  return {
    key: message.key,
    value: message.value,
    lease: message.lease,
    prevKv: message.prev_kv,
    ignoreValue: message.ignore_value,
    ignoreLease: message.ignore_lease,
  };
}

/** The Kv request for a delete. */
export function deleteRangeRequest(message: pb.DeleteRangeRequest): DeleteRangeRequest {
  return { key: message.key, rangeEnd: rangeEndOf(message.range_end), prevKv: message.prev_kv };
}

/** The Kv request for a txn. Throws KEY_NOT_FOUND for an empty operation. */
export function txnRequest(message: pb.TxnRequest): TxnRequest {
  return {
    compare: message.compare.map(compareOf),
    success: message.success.map(requestOp),
    failure: message.failure.map(requestOp),
  };
}

function compareOf(message: pb.Compare): Compare {
  const result = COMPARE_RESULTS[message.result] ?? "equal";
  const { key } = message;
  const rangeEnd = rangeEndOf(message.range_end);
  switch (message.target) {
    case TARGET.CREATE:
      return { key, rangeEnd, result, target: "create", createRevision: message.create_revision ?? 0 };
    case TARGET.MOD:
      return { key, rangeEnd, result, target: "mod", modRevision: message.mod_revision ?? 0 };
    case TARGET.VALUE:
      return { key, rangeEnd, result, target: "value", value: message.value ?? NO_BYTES };
    case TARGET.LEASE:
      return { key, rangeEnd, result, target: "lease", lease: message.lease ?? 0n };
    default:
      return { key, rangeEnd, result, target: "version", version: message.version ?? 0 };
  }
}

function requestOp(message: pb.RequestOp): RequestOp {
  if (message.request_range) return { op: "range", request: rangeRequest(message.request_range) };
  if (message.request_put) return { op: "put", request: putRequest(message.request_put) };
  if (message.request_delete_range) {
    return { op: "delete-range", request: deleteRangeRequest(message.request_delete_range) };
  }
  if (message.request_txn) return { op: "txn", request: txnRequest(message.request_txn) };
  // etcd's error for an empty operation.
  throw rpcError("KEY_NOT_FOUND");
}

/** The header of a response. */
export function headerMessage(header: ResponseHeader): Partially<pb.ResponseHeader> {
  return {
    cluster_id: header.clusterId,
    member_id: header.memberId,
    revision: header.revision,
    raft_term: header.raftTerm,
  };
}

/** A key with its value, as a message. */
export function kvMessage(kv: KeyValue): pb.KeyValue {
  return {
    key: kv.key,
    create_revision: kv.createRevision,
    mod_revision: kv.modRevision,
    version: kv.version,
    value: kv.value,
    lease: kv.lease,
  };
}
