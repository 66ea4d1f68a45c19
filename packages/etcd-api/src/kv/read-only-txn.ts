/** Which transactions are reads, served outside the log, and which of those need no quorum. */
import type { ReadOnlyTxn, RequestOp, TxnRequest } from "@quorate/mvcc";

/** The request as a read-only transaction; undefined if it writes or, as in etcd, nests another. */
export function findReadOnlyTxn({ compare, success, failure }: TxnRequest): ReadOnlyTxn | undefined {
  if (!success.every(isRange) || !failure.every(isRange)) return undefined;
  return { compare, success: success.map((op) => op.request), failure: failure.map((op) => op.request) };
}

/** Deviation: etcd takes compares without any range for serializable, and may respond from a stale state. */
export function isSerializable({ success, failure }: ReadOnlyTxn): boolean {
  const ranges = [...success, ...failure];
  return ranges.length > 0 && ranges.every((range) => range.serializable);
}

function isRange(op: RequestOp): op is Extract<RequestOp, { op: "range" }> {
  return op.op === "range";
}
