/**
 * The large reads of a command that is applied: its ranges, and the `prevKvs` of its deletes. The history has
 * what each would have seen at its place in the transaction, so they are read afterwards and hold up no
 * later entry of the log.
 */

import type { Steps } from "@quorate/base";
import type { CommandResponse } from "./command.ts";
import type { KvTaker, RangeRequest, ResponseHeader, ResponseOp } from "./kv.ts";
import { RangeReader } from "./range-reader.ts";
import type { StoreState } from "./store-state.ts";

/** One read, and the response that lacks its keys until then. */
export interface DeferredRead {
  readonly request: RangeRequest;
  /** The state that it sees: the revision of the header, up to before the write `subEnd`. */
  readonly header: ResponseHeader;
  readonly subEnd: number;
  readonly into: Extract<ResponseOp, { op: "range" | "delete-range" }>;
}

/** Pins the history against compaction until `read` has ended, or `release` is called. */
export class DeferredReads {
  readonly release: () => void;
  readonly #store: StoreState;
  readonly #response: CommandResponse;
  readonly #reads: readonly DeferredRead[];

  constructor(store: StoreState, response: CommandResponse, reads: readonly DeferredRead[]) {
    this.#store = store;
    this.#response = response;
    this.#reads = reads;
    this.release = store.pin();
  }

  /** Completes the response of the command. Throws UNAVAILABLE if the store was closed meanwhile. */
  *read(takeKvs?: KvTaker): Steps<CommandResponse> {
    const store = this.#store;
    const budget = store.newBudget();
    try {
      for (const { request, header, subEnd, into } of this.#reads) {
        const reader = new RangeReader(store, request, { header, subEnd, budget, take: takeKvs?.(into) });
        const found = yield* store.reads.keepReadable(reader.read());
        Object.assign(into.response, into.op === "range" ? found : { prevKvs: found.kvs });
        if (budget.endsStep(1)) yield;
      }
      return this.#response;
    } finally {
      this.release();
    }
  }
}
