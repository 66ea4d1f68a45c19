/** Stateless request validation, as etcd does before proposing. Throws Kv errors. */
import { ETCD_DEFAULTS } from "@quorate/base";
import { checkDuplicates } from "./check-duplicates.ts";
import type { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } from "./kv.ts";
import { kvError } from "./kv-error.ts";

/** etcd's --max-txn-ops and --max-request-bytes. */
export const DEFAULT_LIMITS = {
  txnOpsMax: ETCD_DEFAULTS.txnOpsMax,
  requestBytesMax: ETCD_DEFAULTS.requestBytesMax,
} as const;

export interface RequestLimits {
  readonly txnOpsMax: number;
  readonly requestBytesMax: number;
}

export function checkRange(request: RangeRequest): void {
  if (request.key.length === 0) throw kvError("EMPTY_KEY");
}

export function checkPut(request: PutRequest, limits: RequestLimits = DEFAULT_LIMITS): void {
  if (request.key.length === 0) throw kvError("EMPTY_KEY");
  if (request.ignoreValue && request.value.length > 0) throw kvError("VALUE_PROVIDED");
  if (request.ignoreLease && (request.lease ?? 0n) !== 0n) throw kvError("LEASE_PROVIDED");
  if (request.key.length + request.value.length > limits.requestBytesMax) throw kvError("REQUEST_TOO_LARGE");
}

export function checkDeleteRange(request: DeleteRangeRequest): void {
  if (request.key.length === 0) throw kvError("EMPTY_KEY");
}

export function checkTxn(request: TxnRequest, limits: RequestLimits = DEFAULT_LIMITS): void {
  checkOps(request, limits);
  const bytes = txnBytes(request);
  if (bytes > limits.requestBytesMax) throw kvError("REQUEST_TOO_LARGE");
  checkDuplicates(request.success);
  checkDuplicates(request.failure);
}

function checkOps(request: TxnRequest, limits: RequestLimits): void {
  const longest = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (longest > limits.txnOpsMax) throw kvError("TOO_MANY_OPS");
  for (const compare of request.compare) if (compare.key.length === 0) throw kvError("EMPTY_KEY");
  for (const op of [...request.success, ...request.failure]) {
    if (op.op === "range") checkRange(op.request);
    else if (op.op === "put") checkPut(op.request, limits);
    else if (op.op === "delete-range") checkDeleteRange(op.request);
    else checkOps(op.request, { ...limits, txnOpsMax: limits.txnOpsMax - longest });
  }
}

function txnBytes(request: TxnRequest): number {
  let bytes = 0;
  for (const compare of request.compare) bytes += compare.key.length;
  for (const op of [...request.success, ...request.failure]) {
    if (op.op === "txn") bytes += txnBytes(op.request);
    else bytes += op.request.key.length + (op.op === "put" ? op.request.value.length : 0);
  }
  return bytes;
}
