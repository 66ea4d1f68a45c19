/** The part of `Store` that its commands and readers use, so that they need not import it. */
import type { Steps } from "@quorate/base";
import type { KeyIndex } from "./key-index.ts";
import type { KeyValue, ResponseHeader, Revision } from "./kv.ts";
import type { LeaseBook } from "./lease-book.ts";
import type { RevisionRecords } from "./revision-records.ts";
import type { StepBudget } from "./step-budget.ts";
import type { StoreCounts } from "./store-counts.ts";
import type { WatchHub } from "./watch-hub.ts";

/** The members are documented on `Store`. */
export interface StoreState {
  readonly index: KeyIndex;
  readonly leases: LeaseBook;
  readonly counts: StoreCounts;
  readonly records: RevisionRecords;
  readonly watches: WatchHub;
  readonly reads: { keepReadable<Result>(steps: Steps<Result>): Steps<Result> };
  readonly revision: Revision;
  readonly compactRevision: Revision;
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly isOutOfSpace: boolean;
  header(revision?: Revision): ResponseHeader;
  newBudget(): StepBudget;
  pin(): () => void;
  stageRecord(main: number, sub: number, record: Uint8Array, kv: KeyValue): void;
}
