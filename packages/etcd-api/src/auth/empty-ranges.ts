/**
 * Ranges whose end is not above their key. Compat: etcd wants the permission for that key, though such a
 * range holds none.
 */
import type { RequestOp } from "@quorate/mvcc";

/** A permission on one key. */
export interface KeyAccess {
  readonly type: "read" | "write";
  readonly key: Uint8Array;
}

/** Whether the range can't hold a key. */
export function isEmptyRange(key: Uint8Array, rangeEnd: Uint8Array | undefined): boolean {
  if (!rangeEnd || rangeEnd.length === 0) return false;
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return false;
  return Buffer.compare(rangeEnd, key) <= 0;
}

/** What the empty ranges of an operation need, in both branches of its transactions. */
export function accessOfEmptyRanges({ op, request }: RequestOp): KeyAccess[] {
  if (op === "put") return [];
  if (op === "txn") {
    const compares = request.compare.map((compare): RequestOp => ({ op: "range", request: compare }));
    return [...compares, ...request.success, ...request.failure].flatMap(accessOfEmptyRanges);
  }
  const { key, rangeEnd } = request;
  if (!isEmptyRange(key, rangeEnd)) return [];
  const read = { type: "read", key } as const;
  if (op === "range") return [read];
  return request.prevKv ? [{ type: "write", key }, read] : [{ type: "write", key }];
}
