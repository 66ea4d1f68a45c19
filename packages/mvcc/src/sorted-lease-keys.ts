/** The keys of a lease in order, in steps. */

import type { Steps } from "@quorate/base";
import { bytesOf } from "./byte-text.ts";
import type { Lease } from "./lease-book.ts";
import { sortInSteps } from "./sort-in-steps.ts";
import { bytesCost, RECORD_COST, StepBudget } from "./step-budget.ts";

/** As strings, as of the call. */
export function sortedKeys(lease: Lease, budget: StepBudget): Steps<string[]> {
  const compare = (a: string, b: string): number => {
    budget.spend(1 + bytesCost(Math.min(a.length, b.length)));
    return a < b ? -1 : 1;
  };
  return sortInSteps([...lease.keys], compare, budget);
}

/** As bytes, as of the call. */
export function sortedKeyBytes(lease: Lease): Steps<Uint8Array[]> {
  const budget = new StepBudget();
  return bytesOfAll(sortedKeys(lease, budget), budget);
}

function* bytesOfAll(sorting: Steps<string[]>, budget: StepBudget): Steps<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  for (const key of yield* sorting) {
    keys.push(bytesOf(key));
    if (budget.endsStep(RECORD_COST + bytesCost(key.length))) yield;
  }
  return keys;
}
