/**
 * Ranges at a revision, in steps: walks the key index, filters and sorts by what the index knows, and reads
 * only the records that the response holds. The index has no values, and no create revision or version of a
 * key that was written again since: only for those does a filter or a sort read records.
 */

import type { Steps } from "@quorate/base";
import { bytesOf, type TextRange, textRange } from "./byte-text.ts";
import { ALL_SUBS, type ReadPoint } from "./key-history.ts";
import type { KeyValue, RangeRequest, RangeResponse, ResponseHeader, SortTarget } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import type { SpanTaker } from "./record-cache.ts";
import { showKeyValue } from "./revision-records.ts";
import { FirstItems, sortInSteps } from "./sort-in-steps.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";
import type { StoreState } from "./store-state.ts";

/** The context of a range read. */
export interface RangeContext {
  /** Its revision is what "no revision" means. */
  readonly header: ResponseHeader;
  /** Within a transaction: how many of the writes of that revision came before the range. */
  readonly subEnd?: number;
  readonly budget: StepBudget;
  /**
   * Borrows the keys in etcd's encoding, and the response then has none. Returning false ends the walk
   * without counting the rest, unless the range is filtered or sorted.
   */
  readonly take?: SpanTaker<boolean> | undefined;
}

/** A key that may be in a sorted response. */
interface Candidate {
  readonly main: number;
  readonly sub: number;
  readonly row: number;
  /** Its place in the order of keys, which also decides between equals. */
  readonly place: number;
  readonly rank: number;
  readonly value: Uint8Array;
}

const SORT_TARGETS: ReadonlySet<SortTarget> = new Set(["key", "version", "create", "mod", "value"]);
const NOTHING = Buffer.alloc(0);

/**
 * Throws COMPACTED or FUTURE_REVISION for a revision that can't be read, INVALID_SORT_OPTION for an unknown
 * order.
 */
export function checkRangeRevision(
  store: StoreState,
  request: Pick<RangeRequest, "revision" | "sortTarget">,
): void {
  const revision = request.revision ?? 0;
  if (revision > store.revision) throw kvError("FUTURE_REVISION");
  if (revision > 0 && revision < store.compactRevision) {
    throw kvError("COMPACTED", { details: { compactRevision: store.compactRevision } });
  }
  // Safety: checked before a transaction writes anything, since it must never be applied in part.
  if (request.sortTarget !== undefined && !SORT_TARGETS.has(request.sortTarget))
    throw kvError("INVALID_SORT_OPTION");
}

function isSorted({ sortTarget = "key", sortOrder }: RangeRequest): boolean {
  return sortTarget !== "key" || sortOrder === "descend";
}

function isFiltered(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return Boolean(minModRevision || maxModRevision || minCreateRevision || maxCreateRevision);
}

/** The first bytes of a value as a number, which decides most comparisons without a look at the values. */
function rankOf(value: Uint8Array): number {
  let rank = 0;
  for (let at = 0; at < 6; at++) rank = rank * 256 + (value[at] ?? 0);
  return rank;
}

/** One range, whose revision has been checked and is pinned against compaction until it is read. */
export class RangeReader {
  readonly #store: StoreState;
  readonly #request: RangeRequest;
  readonly #header: ResponseHeader;
  readonly #budget: StepBudget;
  readonly #take: SpanTaker<boolean> | undefined;
  readonly #range: TextRange;
  readonly #point: ReadPoint;
  readonly #limit: number;
  readonly #kvs: KeyValue[] = [];

  constructor(
    store: StoreState,
    request: RangeRequest,
    { header, subEnd = ALL_SUBS, budget, take }: RangeContext,
  ) {
    this.#store = store;
    this.#request = request;
    this.#header = header;
    this.#budget = budget;
    this.#take =
      take &&
      ((bytes, start, end) => {
        budget.spend(bytesCost(end - start));
        return take(bytes, start, end);
      });
    this.#range = textRange(request.key, request.rangeEnd);
    const { revision, limit = 0 } = request;
    this.#point = revision ? { revision, subEnd: ALL_SUBS } : { revision: header.revision, subEnd };
    this.#limit = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  }

  /** The response, where the range is one key: that needs no steps. */
  readSingle(): RangeResponse | undefined {
    if (!this.#range.single) return undefined;
    const history = this.#store.index.find(this.#range.start);
    const put = history?.at(this.#point.revision, this.#point.subEnd);
    if (put && !this.#request.countOnly && this.#passes(put.main, put.sub, history!.row)) {
      this.#add(put.main, put.sub, history!.row);
    }
    return this.#response(false, put ? 1 : 0);
  }

  *read(): Steps<RangeResponse> {
    const single = this.readSingle();
    if (single) return single;
    if (this.#request.countOnly) return this.#response(false, yield* this.#count());
    return yield* isSorted(this.#request) ? this.#readSorted() : this.#readInKeyOrder();
  }

  #response(more: boolean, count: number): RangeResponse {
    return { header: this.#header, kvs: this.#kvs, more, count };
  }

  #count(): Steps<number> {
    return this.#store.index.count(this.#range, this.#point, this.#budget);
  }

  *#readInKeyOrder(): Steps<RangeResponse> {
    const hasFilter = isFiltered(this.#request);
    let isEnough = false;
    let more = false;
    let seen = 0;
    let added = 0;
    yield* this.#store.index.visitLive(this.#range, this.#point, this.#budget, (main, sub, row) => {
      if (!hasFilter || this.#passes(main, sub, row)) {
        more = isEnough || added++ === this.#limit;
        if (more) return false;
        isEnough = !this.#add(main, sub, row) && !hasFilter;
      }
      seen++;
      return true;
    });
    return this.#response(more, more && !isEnough ? yield* this.#count() : seen);
  }

  *#readSorted(): Steps<RangeResponse> {
    const { sortTarget = "key", sortOrder } = this.#request;
    const budget = this.#budget;
    // As etcd: an order of something other than keys is ascending where none is given.
    const sign = sortOrder === "descend" ? -1 : 1;
    const byValue = (a: Candidate, b: Candidate): number => {
      if (a.rank !== b.rank) return sign * (a.rank - b.rank);
      budget.spend(2 + bytesCost(Math.min(a.value.length, b.value.length)));
      return sign * Buffer.compare(a.value, b.value) || a.place - b.place;
    };
    const byRank = (a: Candidate, b: Candidate): number => sign * (a.rank - b.rank) || a.place - b.place;
    const compare = sortTarget === "value" ? byValue : byRank;
    const first = new FirstItems(this.#limit, compare);
    let seen = 0;
    let passed = 0;
    yield* this.#store.index.visitLive(this.#range, this.#point, budget, (main, sub, row) => {
      const place = seen++;
      if (!this.#passes(main, sub, row)) return true;
      passed++;
      let rank = sortTarget === "mod" ? main : place;
      if (sortTarget === "create") rank = this.#stateOf(main, sub, row).createRevision;
      else if (sortTarget === "version") rank = this.#stateOf(main, sub, row).version;
      const value = sortTarget === "value" ? this.#record(main, sub).value : NOTHING;
      if (sortTarget === "value") rank = rankOf(value);
      first.offer({ main, sub, row, place, rank, value });
      return true;
    });
    for (const { main, sub, row } of yield* sortInSteps(first.items, compare, budget)) {
      this.#add(main, sub, row);
      if (budget.endsStep()) yield;
    }
    return this.#response(passed > this.#limit, seen);
  }

  #passes(main: number, sub: number, row: number): boolean {
    const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = this.#request;
    if ((minModRevision && main < minModRevision) || (maxModRevision && main > maxModRevision)) return false;
    if (!minCreateRevision && !maxCreateRevision) return true;
    const { createRevision } = this.#stateOf(main, sub, row);
    if (minCreateRevision && createRevision < minCreateRevision) return false;
    return !maxCreateRevision || createRevision <= maxCreateRevision;
  }

  #stateOf(main: number, sub: number, row: number): Pick<KeyValue, "createRevision" | "version"> {
    const history = this.#store.index.historyOf(row);
    return history.isNewest(main, sub) ? history : this.#record(main, sub);
  }

  #record(main: number, sub: number): KeyValue {
    const kv = this.#store.records.read(main, sub);
    this.#budget.spend(RECORD_COST + bytesCost(kv.key.length + kv.value.length));
    return kv;
  }

  #withoutValue(main: number, sub: number, row: number): KeyValue {
    const history = this.#store.index.historyOf(row);
    if (!history.isNewest(main, sub)) return { ...this.#record(main, sub), value: NOTHING };
    const { key, createRevision, version, lease } = history;
    this.#budget.spend(RECORD_COST + bytesCost(key.length));
    return { key: bytesOf(key), value: NOTHING, createRevision, modRevision: main, version, lease };
  }

  /** Adds a key to the response; false if `take` has enough. */
  #add(main: number, sub: number, row: number): boolean {
    const take = this.#take;
    if (take && !this.#request.keysOnly) {
      this.#budget.spend(RECORD_COST);
      return this.#store.records.show(main, sub, take);
    }
    const kv = this.#request.keysOnly ? this.#withoutValue(main, sub, row) : this.#record(main, sub);
    return take ? showKeyValue(kv, take) : this.#kvs.push(kv) > 0;
  }
}
