/**
 * All keys in order, each with its history: what a range walks before it reads a single value. A sorted list
 * of leaves holds the keys' bytes and rows hold their numbers, so the heap has nothing for a key with one
 * revision, and no table is ever rebuilt as a whole.
 *
 *   bounds  ""        "c"       "g"         a leaf has the keys from its bound up to the next
 *   leaves  [a, b]    [ca, f]   [go]
 */

import type { Steps } from "@quorate/base";
import type { TextRange } from "./byte-text.ts";
import { ALL_SUBS, KeyHistory, type ReadPoint } from "./key-history.ts";
import { headOf, KeyLeaf, sharedLength } from "./key-leaf.ts";
import { KeyRows, placeOf } from "./key-rows.ts";
import type { StepBudget } from "./step-budget.ts";

/** A key's state after a put. */
interface KeyState {
  readonly createRevision: number;
  readonly version: number;
  readonly lease: bigint;
}

/** A visitor's signal to stop. */
const DONE = -1;

/** The last revision that the point covers wholly. */
function settledAt({ revision, subEnd }: ReadPoint): number {
  return subEnd === ALL_SUBS ? revision : revision - 1;
}

/** Keys with their histories; a key is here from its first write until a compaction drops its last record. */
export class KeyIndex {
  readonly #rows = new KeyRows();
  /** The first leaf stays when it is empty; other empty leaves are removed. */
  readonly #leaves = [new KeyLeaf(0)];
  readonly #bounds = [""];
  readonly #leavesById: (KeyLeaf | undefined)[] = [...this.#leaves];
  readonly #freeIds: number[] = [];
  /** Where the last search ended: the next is often for the same key, or the one after it. */
  #recent = 0;

  /** Keys with any history, tombstones included. */
  get size(): number {
    return this.#rows.size;
  }

  find(key: string): KeyHistory | undefined {
    const leaf = this.#leaves[this.#locate(key)]!;
    const place = leaf.search(key);
    return place < 0 ? undefined : this.historyOf(leaf.rowAt(place), key);
  }

  /** The key's history, made where there is none. */
  ensure(key: string): KeyHistory {
    const at = this.#locate(key);
    const leaf = this.#leaves[at]!;
    const place = leaf.search(key);
    if (place >= 0) return this.historyOf(leaf.rowAt(place), key);
    const row = this.#rows.take();
    leaf.insert(~place, key, row);
    this.#rows.setLeaf(row, leaf.id);
    if (leaf.isOverfull) this.#split(at, ~place);
    return this.historyOf(row, key);
  }

  /** The history in a row that is in use; `key` where the caller has it available. */
  historyOf(row: number, key?: string): KeyHistory {
    return new KeyHistory(this.#rows.pageOf(row), row, key ?? this.#keyOf);
  }

  /** A put of the key's history; all writes of histories in the index go through here and `delete`. */
  put(history: KeyHistory, main: number, sub: number, kv: KeyState): void {
    const leaf = this.#leafOf(history.row);
    if (!history.isLive) leaf.changeLive(1, main);
    leaf.writtenAt = Math.max(leaf.writtenAt, main);
    history.put(main, sub, kv.createRevision, kv.version, kv.lease);
  }

  delete(history: KeyHistory, main: number, sub: number, isOfMany = false): void {
    const leaf = this.#leafOf(history.row);
    if (history.isLive) leaf.changeLive(-1, main);
    leaf.writtenAt = Math.max(leaf.writtenAt, main);
    history.delete(main, sub, isOfMany);
  }

  /** How many keys of the range exist at the point. Leaves with the same keys since count as a whole. */
  *count(range: TextRange, point: ReadPoint, budget: StepBudget): Steps<number> {
    const settled = settledAt(point);
    let count = 0;
    yield* this.#walk(range, budget, (leaf, start, end) => {
      const isKnown = end - start === leaf.size && leaf.liveSince <= settled;
      count += isKnown ? leaf.live : this.#countLive(leaf, start, end, point);
      if (!isKnown) budget.spend(end - start);
      return end;
    });
    return count;
  }

  /** Removes a key whose history is empty. Nobody may use that history any more: its row is free. */
  remove(history: KeyHistory): void {
    const leaf = this.#leafOf(history.row);
    if (leaf.size > 1 || leaf === this.#leaves[0]) leaf.remove(leaf.placeOfRow(history.row));
    else {
      const at = this.#locate(history.key);
      this.#leaves.splice(at, 1);
      this.#bounds.splice(at, 1);
      this.#leavesById[leaf.id] = undefined;
      this.#freeIds.push(leaf.id);
      this.#recent = 0;
    }
    this.#rows.giveBack(history.row);
  }

  /**
   * Calls `visit` for each key of the range in order until it returns false. Keys whose last write was before
   * revision `since` may be left out. No key may be added or removed meanwhile.
   */
  visit(range: TextRange, visit: (history: KeyHistory) => boolean, since = 0): void {
    if (range.single) {
      const history = this.find(range.start);
      if (history) visit(history);
      return;
    }
    this.#visitLeaves(range, (leaf, start, end) => {
      if (leaf.writtenAt < since) return true;
      for (let place = start; place < end; place++)
        if (!visit(this.historyOf(leaf.rowAt(place)))) return false;
      return true;
    });
  }

  /** As `visit`, in steps, between which keys may be added and removed. */
  visitInSteps(
    range: TextRange,
    budget: StepBudget,
    visit: (history: KeyHistory, keyLength: number) => boolean,
  ): Steps<void> {
    return this.#walk(range, budget, (leaf, start, end) => {
      let place = start;
      for (; place < end && !budget.isSpent; place++) {
        budget.spend(1);
        const history = this.historyOf(leaf.rowAt(place), range.single ? range.start : undefined);
        if (!visit(history, leaf.keyLengthAt(place))) return DONE;
      }
      return place;
    });
  }

  /**
   * As `visitInSteps`, for the keys that exist at the point, with the put that is current then. Makes no
   * object for a key that was not written since.
   */
  visitLive(
    range: TextRange,
    point: ReadPoint,
    budget: StepBudget,
    visit: (main: number, sub: number, row: number) => boolean,
  ): Steps<void> {
    const settled = settledAt(point);
    return this.#walk(range, budget, (leaf, start, end) => {
      let place = start;
      for (; place < end && !budget.isSpent; place++) {
        budget.spend(1);
        const row = leaf.rowAt(place);
        const { mains, codes, versions } = this.#rows.pageOf(row);
        const at = placeOf(row);
        if (mains[at]! > settled) {
          const put = this.historyOf(row).at(point.revision, point.subEnd);
          if (put && !visit(put.main, put.sub, row)) return DONE;
        } else if (versions[at]! > 0 && !visit(mains[at]!, codes[at]! >> 1, row)) return DONE;
      }
      return place;
    });
  }

  /** `visit` returns the place that it came to, or DONE. A step begins by finding its key: leaves change. */
  *#walk(
    range: TextRange,
    budget: StepBudget,
    visit: (leaf: KeyLeaf, start: number, end: number) => number,
  ): Steps<void> {
    for (let rest: TextRange | undefined = range; rest; ) {
      if (budget.endsStep()) yield;
      const from: TextRange = rest;
      rest = undefined;
      this.#visitLeaves(from, (leaf, start, end) => {
        if (start >= end) return true;
        const place = budget.isSpent ? start : visit(leaf, start, end);
        if (place !== DONE && place < end) rest = { start: leaf.keyAt(place), end: range.end, single: false };
        return place === end;
      });
    }
  }

  #visitLeaves({ start, end }: TextRange, visit: (leaf: KeyLeaf, start: number, end: number) => boolean) {
    const first = this.#locate(start);
    const last = end === undefined ? this.#leaves.length - 1 : this.#locate(end);
    for (let at = first; at <= last; at++) {
      const leaf = this.#leaves[at]!;
      const upTo = at === last && end !== undefined ? leaf.countBelow(end) : leaf.size;
      if (!visit(leaf, at === first ? leaf.countBelow(start) : 0, upTo)) return;
    }
  }

  #countLive(leaf: KeyLeaf, start: number, end: number, { revision, subEnd }: ReadPoint): number {
    let count = 0;
    for (let place = start; place < end; place++) {
      const history = this.historyOf(leaf.rowAt(place));
      if (subEnd === ALL_SUBS ? history.isLiveAt(revision) : history.at(revision, subEnd)) count++;
    }
    return count;
  }

  readonly #keyOf = (row: number): string => {
    const leaf = this.#leafOf(row);
    return leaf.keyAt(leaf.placeOfRow(row));
  };

  #leafOf(row: number): KeyLeaf {
    return this.#leavesById[this.#rows.leafOf(row)]!;
  }

  /** The last leaf whose bound is not greater than the key. */
  #locate(key: string): number {
    const bounds = this.#bounds;
    const recent = this.#recent;
    let low = 0;
    let high = bounds.length - 1;
    if (bounds[recent]! <= key && (recent === high || key < bounds[recent + 1]!)) return recent;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (bounds[middle]! <= key) low = middle;
      else high = middle - 1;
    }
    this.#recent = low;
    return low;
  }

  /** Ascending inserts at the very end leave full leaves behind; others split in the middle. */
  #split(at: number, inserted: number): void {
    const leaf = this.#leaves[at]!;
    const isAscending = at === this.#leaves.length - 1 && inserted === leaf.size - 1;
    const next = new KeyLeaf(this.#freeIds.pop() ?? this.#leavesById.length);
    leaf.split(isAscending ? inserted : leaf.size >> 1, next);
    for (let place = 0; place < next.size; place++) this.#rows.setLeaf(next.rowAt(place), next.id);
    next.writtenAt = leaf.writtenAt;
    next.liveSince = leaf.liveSince;
    next.live = this.#countLive(next, 0, next.size, { revision: leaf.writtenAt, subEnd: ALL_SUBS });
    leaf.live -= next.live;
    const first = next.keyAt(0);
    this.#leavesById[next.id] = next;
    this.#leaves.splice(at + 1, 0, next);
    this.#bounds.splice(at + 1, 0, headOf(first, sharedLength(first, leaf.keyAt(leaf.size - 1)) + 1));
  }
}
