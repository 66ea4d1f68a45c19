/** Reads of one store that may take many steps, while it keeps applying. */

import { finishSteps, type Steps } from "@quorate/base";
import type { KvTaker, RangeRequest, RangeResponse, TxnResponse } from "./kv.ts";
import { kvError } from "./kv-error.ts";
import { checkRangeRevision, RangeReader } from "./range-reader.ts";
import { type ReadOnlyTxn, readTxn } from "./read-only-txn.ts";
import type { SpanTaker } from "./record-cache.ts";
import type { StoreState } from "./store-state.ts";

/** Each read sees the revision at its first step. */
export class StoreReads {
  readonly #store: StoreState;
  #isClosed = false;

  constructor(store: StoreState) {
    this.#store = store;
  }

  /** As `Store.range`, in steps. */
  *range(request: RangeRequest, take?: SpanTaker<boolean>): Steps<RangeResponse> {
    return yield* this.keepReadable(this.#readerOf(request, take).read());
  }

  /** A transaction that only reads, in steps. */
  txn(txn: ReadOnlyTxn, takeKvs?: KvTaker): Steps<TxnResponse> {
    return this.keepReadable(readTxn(this.#store, txn, takeKvs));
  }

  /** For `Store.range`. */
  rangeAtOnce(request: RangeRequest, take?: SpanTaker<boolean>): RangeResponse {
    const reader = this.#readerOf(request, take);
    return reader.readSingle() ?? finishSteps(reader.read());
  }

  /**
   * The same steps, between which no compaction drops what is readable at the first. Throws UNAVAILABLE once
   * the store is closed.
   */
  *keepReadable<Result>(steps: Steps<Result>): Steps<Result> {
    let unpin: (() => void) | undefined;
    try {
      for (;;) {
        if (this.#isClosed) throw kvError("UNAVAILABLE", { message: "the state was replaced or closed" });
        const step = steps.next();
        if (step.done) return step.value;
        unpin ??= this.#store.pin();
        yield;
      }
    } finally {
      unpin?.();
    }
  }

  /** The ordered store is closing: reads in progress fail at their next step. */
  close(): void {
    this.#isClosed = true;
  }

  #readerOf(request: RangeRequest, take: SpanTaker<boolean> | undefined): RangeReader {
    const store = this.#store;
    checkRangeRevision(store, request);
    return new RangeReader(store, request, { header: store.header(), budget: store.newBudget(), take });
  }
}
