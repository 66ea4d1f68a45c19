/** The txn of one conditional write of an object, with the keys that are written together with it. */
import { prefixEnd } from "@quorate/base";
import type { Compare, RequestOp, TxnRequest } from "@quorate/mvcc";

/**
 * A key that is written together with the object, in the same txn: an allocation such as a cluster IP or node
 * port. A value is written only where the key still has `revision`; without one the key is deleted.
 */
export interface CompanionWrite {
  readonly key: string;
  readonly value: Buffer | undefined;
  /** Default 0: the key is absent. */
  readonly revision?: number;
  /** Shared by keys that may come in hundreds. */
  readonly group?: KeyGroup;
  /** For a key that many objects share (one in a txn at most): the same change to its newest revision. */
  readonly rebase?: () => Promise<CompanionWrite>;
}

/** Keys with one prefix, which one comparison can guard. */
interface KeyGroup {
  readonly prefix: string;
  /** The newest revision at which each of them is known to have its `revision`. */
  unchangedAt(): number;
}

/** Bound: etcd takes 128 comparisons, and 128 operations in a txn and the txns around it together. */
const FLAT_OPS_MAX = 128;
const NESTED_OPS_MAX = 32;

/**
 * The txn that does `write` where the key still has `revision` (0: is absent), and otherwise returns the
 * current value.
 */
export function guardedTxn(
  key: Buffer,
  revision: number,
  write: RequestOp,
  companions: readonly CompanionWrite[],
): TxnRequest {
  const compare: Compare[] = [{ target: "mod", key, result: "equal", modRevision: revision }];
  const success = [write];
  const isFlat = companions.length < FLAT_OPS_MAX;
  let compared: KeyGroup | undefined;
  for (const { value, group, ...companion } of companions) {
    const other = Buffer.from(companion.key);
    if (!value) {
      success.push({ op: "delete-range", request: { key: other } });
      continue;
    }
    success.push({ op: "put", request: { key: other, value } });
    if (isFlat || !group)
      compare.push({ target: "mod", key: other, result: "equal", modRevision: companion.revision ?? 0 });
    else if (group !== compared) compare.push(compareGroup(group));
    compared = group;
  }
  return {
    compare,
    success: isFlat ? success : nested(success),
    failure: [{ op: "range", request: { key } }],
  };
}

/** It also fails where another key with the prefix is written while the txn is under way. */
function compareGroup({ prefix, unchangedAt }: KeyGroup): Compare {
  const key = Buffer.from(prefix);
  return { target: "mod", key, rangeEnd: prefixEnd(key), result: "less", modRevision: unchangedAt() + 1 };
}

function nested(ops: readonly RequestOp[]): readonly RequestOp[] {
  if (ops.length <= NESTED_OPS_MAX) return ops;
  const txns: RequestOp[] = [];
  for (let at = 0; at < ops.length; at += NESTED_OPS_MAX) {
    txns.push({
      op: "txn",
      request: { compare: [], success: ops.slice(at, at + NESTED_OPS_MAX), failure: [] },
    });
  }
  return nested(txns);
}
