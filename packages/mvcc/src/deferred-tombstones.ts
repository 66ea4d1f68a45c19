/**
 * The records of a large delete that the ordered store does not have yet. A tombstone is only its key, which
 * the index has, so the delete is applied without making them: they are made in pieces afterwards, and one
 * that is read earlier is made on demand.
 *
 * Safety: they reach the disk in one batch with the applied index of their entry, or not at all. No
 * compaction may take their keys out of the index or the revision log before.
 */
import { bytesOf } from "./byte-text.ts";
import type { StoreWrite } from "./ordered-store.ts";
import { encodeTombstone, revisionKey } from "./record.ts";
import type { LogVisitor, RevisionLog } from "./revision-log.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";

/** Those of one store. */
export class DeferredTombstones {
  readonly #log: RevisionLog;
  /** By revision: all its deletes from this sub on. */
  readonly #unwritten = new Map<number, number>();
  /** Where `take` resumes, for each revision that it has not finished. */
  readonly #untaken: { readonly main: number; sub: number }[] = [];

  constructor(log: RevisionLog) {
    this.#log = log;
  }

  get isEmpty(): boolean {
    return this.#unwritten.size === 0;
  }

  /** The revision of the oldest; infinite if there is none. */
  get firstRevision(): number {
    return this.#unwritten.keys().next().value ?? Number.POSITIVE_INFINITY;
  }

  get hasUntaken(): boolean {
    return this.#untaken.length > 0;
  }

  /** The deletes of a revision from `sub` on have no records. */
  add(main: number, sub: number): void {
    this.#unwritten.set(main, sub);
    this.#untaken.push({ main, sub });
  }

  find(main: number, sub: number): Uint8Array | undefined {
    if (sub < (this.#unwritten.get(main) ?? Number.POSITIVE_INFINITY)) return undefined;
    let record: Uint8Array | undefined;
    this.#log.walk(
      main,
      (_main, _sub, tombstone, history) => {
        if (tombstone) record = encodeTombstone(bytesOf(history.key));
        return false;
      },
      sub,
    );
    return record;
  }

  /** The next records, as many as the budget allows. */
  take(budget: StepBudget): StoreWrite[] {
    const writes: StoreWrite[] = [];
    for (let next = this.#untaken[0]; next && !budget.isSpent; next = this.#untaken[0]) {
      const cursor = next;
      let isCut = false;
      const visit: LogVisitor = (main, sub, tombstone, history) => {
        if (main !== cursor.main) return false;
        cursor.sub = sub;
        isCut = budget.isSpent;
        if (isCut || !tombstone) return !isCut;
        const value = encodeTombstone(bytesOf(history.key));
        budget.spend(RECORD_COST + bytesCost(value.length));
        return writes.push({ type: "put", key: revisionKey(main, sub), value }) > 0;
      };
      this.#log.walk(cursor.main, visit, cursor.sub);
      if (!isCut) this.#untaken.shift();
    }
    return writes;
  }

  /** The ordered store shows those up to `revision`. */
  written(revision: number): void {
    for (const main of this.#unwritten.keys()) if (main <= revision) this.#unwritten.delete(main);
  }
}
