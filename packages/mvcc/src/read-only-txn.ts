/**
 * A transaction that only reads, outside the log. Its compares and ranges all see the revision at its first
 * step, while the store keeps applying.
 */

import { readKeyValueFields, type Steps } from "@quorate/base";
import { compareKeyValue } from "./compare-keys.ts";
import type { Compare, KvTaker, RangeRequest, ResponseOp, TxnResponse } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import { checkRangeRevision, type RangeContext, RangeReader } from "./range-reader.ts";
import { RECORD_COST } from "./step-budget.ts";
import type { StoreState } from "./store-state.ts";

/** A transaction whose branches hold nothing but ranges. */
export interface ReadOnlyTxn {
  readonly compare: readonly Compare[];
  readonly success: readonly RangeRequest[];
  readonly failure: readonly RangeRequest[];
}

/** The caller pins the history between the steps. Throws what a range of the chosen branch does. */
export function* readTxn(store: StoreState, txn: ReadOnlyTxn, takeKvs?: KvTaker): Steps<TxnResponse> {
  const header = store.header();
  const budget = store.newBudget();
  let succeeded = true;
  for (const compare of txn.compare) {
    succeeded = yield* holds(store, compare, { header, budget });
    if (!succeeded) break;
    if (budget.endsStep(RECORD_COST)) yield;
  }
  const ranges = succeeded ? txn.success : txn.failure;
  for (const request of ranges) {
    if ((request.revision ?? 0) > header.revision) throw kvError("FUTURE_REVISION");
    checkRangeRevision(store, request);
  }
  const responses: ResponseOp[] = [];
  for (const request of ranges) {
    const into: ResponseOp = { op: "range", response: { header, kvs: [], more: false, count: 0 } };
    const reader = new RangeReader(store, request, { header, budget, take: takeKvs?.(into) });
    Object.assign(into.response, yield* reader.read());
    responses.push(into);
    if (budget.endsStep(RECORD_COST)) yield;
  }
  return { header, succeeded, responses };
}

/** Every key of the range must hold; a range without keys compares as one that does not exist. */
function* holds(store: StoreState, compare: Compare, context: RangeContext): Steps<boolean> {
  let result: boolean | undefined;
  const request = { key: compare.key, rangeEnd: compare.rangeEnd, keysOnly: compare.target !== "value" };
  const take = (bytes: Buffer, start: number, end: number): boolean => {
    result = result !== false && compareKeyValue(compare, readKeyValueFields(bytes, start, end));
    return result;
  };
  yield* new RangeReader(store, request, { ...context, take }).read();
  return result ?? compareKeyValue(compare, undefined);
}
