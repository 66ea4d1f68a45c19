/** Sorting that can be interrupted: the built-in sort of a million keys takes a second in one piece. */
import type { Steps } from "@quorate/base";
import type { StepBudget } from "./step-budget.ts";

/** The items in order, by a stable merge sort that overwrites `items`. `compare` may spend of the budget. */
export function* sortInSteps<Item>(
  items: Item[],
  compare: (a: Item, b: Item) => number,
  budget: StepBudget,
): Steps<Item[]> {
  const { length } = items;
  let from = items;
  let into = items.slice();
  for (let width = 1; width < length; width *= 2) {
    for (let start = 0; start < length; start += 2 * width) {
      const middle = Math.min(length, start + width);
      const end = Math.min(length, middle + width);
      for (let left = start, right = middle, at = start; at < end; at++) {
        const isLeft = right === end || (left < middle && compare(from[left]!, from[right]!) <= 0);
        into[at] = from[isLeft ? left++ : right++]!;
        if (budget.endsStep(1)) yield;
      }
    }
    [from, into] = [into, from];
  }
  return from;
}

/** The first `limit` of the items that it is offered. Bound: it holds no more than these. */
export class FirstItems<Item> {
  /** In no order; with a limit a heap, the one that sorts last at its top. */
  readonly items: Item[] = [];
  readonly #limit: number;
  readonly #compare: (a: Item, b: Item) => number;

  /** `compare` finds no two items equal. */
  constructor(limit: number, compare: (a: Item, b: Item) => number) {
    this.#limit = limit;
    this.#compare = compare;
  }

  offer(item: Item): void {
    const { items } = this;
    if (this.#limit === Number.POSITIVE_INFINITY) items.push(item);
    else if (items.length < this.#limit) this.#add(item);
    else if (this.#compare(item, items[0]!) < 0) this.#replaceLast(item);
  }

  #add(item: Item): void {
    const { items } = this;
    let at = items.length;
    for (; at > 0 && this.#compare(items[(at - 1) >> 1]!, item) < 0; at = (at - 1) >> 1) {
      items[at] = items[(at - 1) >> 1]!;
    }
    items[at] = item;
  }

  #replaceLast(item: Item): void {
    const { items } = this;
    let at = 0;
    for (let child = 1; child < items.length; child = 2 * at + 1) {
      if (child + 1 < items.length && this.#compare(items[child]!, items[child + 1]!) < 0) child++;
      if (this.#compare(item, items[child]!) > 0) break;
      items[at] = items[child]!;
      at = child;
    }
    items[at] = item;
  }
}
