/** The compares of a transaction: against the newest state, or a key that was read. */
import { compareBytes, type Steps } from "@quorate/base";
import type { TextRange } from "./byte-text.ts";
import type { KeyHistory } from "./key-history.ts";
import type { Compare, KeyValue } from "./kv.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";
import type { StoreState } from "./store-state.ts";

/** Every key of the range must hold; a range without keys compares as one that does not exist. */
export function* compareRange(
  store: StoreState,
  compare: Compare,
  range: TextRange,
  budget: StepBudget,
): Steps<boolean> {
  let holds: boolean | undefined;
  yield* store.index.visitInSteps(range, budget, (history) => {
    if (history.isLive) holds = compareKey(store, compare, history, budget);
    return holds !== false;
  });
  return holds ?? compareKey(store, compare, undefined, budget);
}

/** Whether the compare holds for a key that exists, or for one that does not. */
export function compareKey(
  store: StoreState,
  compare: Compare,
  history: KeyHistory | undefined,
  budget: StepBudget,
): boolean {
  let order: number;
  if (compare.target !== "value") order = orderOf(compare, history);
  // As etcd: a value can't be compared with one that is not there, other targets compare as 0.
  else if (!history) return false;
  else {
    const { value } = store.records.read(history.newestMain, history.newestSub);
    budget.spend(RECORD_COST + bytesCost(value.length));
    order = compareBytes(value, compare.value);
  }
  return matches(compare, order);
}

/** As `compareKey`, for a key as of any revision. */
export function compareKeyValue(compare: Compare, kv: KeyValue | undefined): boolean {
  if (compare.target === "value")
    return kv !== undefined && matches(compare, compareBytes(kv.value, compare.value));
  return matches(compare, orderOf(compare, kv && { ...kv, newestMain: kv.modRevision }));
}

function matches(compare: Compare, order: number): boolean {
  switch (compare.result) {
    case "equal":
      return order === 0;
    case "not-equal":
      return order !== 0;
    case "greater":
      return order > 0;
    case "less":
      return order < 0;
  }
}

function orderOf(
  compare: Exclude<Compare, { target: "value" }>,
  history: Pick<KeyHistory, "version" | "createRevision" | "newestMain" | "lease"> | undefined,
): number {
  switch (compare.target) {
    case "version":
      return (history?.version ?? 0) - compare.version;
    case "create":
      return (history?.createRevision ?? 0) - compare.createRevision;
    case "mod":
      return (history?.newestMain ?? 0) - compare.modRevision;
    case "lease": {
      const lease = history?.lease ?? 0n;
      return lease === compare.lease ? 0 : lease > compare.lease ? 1 : -1;
    }
  }
}
