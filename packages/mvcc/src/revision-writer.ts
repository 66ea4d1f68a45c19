/**
 * The writes of one new revision, into the index, the revision log and the batch. Readers use the store's
 * revision, so they see none of them until the store commits it, however many steps that takes.
 *
 * A revision with many writes, or one that replaces many bytes, is large: watchers are served from the
 * history. After many deletes nothing is made for a deleted key: its record is deferred
 * (`DeferredTombstones`). No sooner, since compactions and copies wait until deferred records are on disk.
 */

import type { Steps } from "@quorate/base";
import type { TextRange } from "./byte-text.ts";
import type { KeyHistory } from "./key-history.ts";
import type { Change, KeyValue, LeaseId } from "./kv.ts";
import type { Lease } from "./lease-book.ts";
import { deletedKey, encodeRecord, encodeTombstone, tombstoneBytes } from "./record.ts";
import type { RevisionLog } from "./revision-log.ts";
import { sortedKeys } from "./sorted-lease-keys.ts";
import { bytesCost, RECORD_COST, type StepBudget } from "./step-budget.ts";
import type { StoreState } from "./store-state.ts";
import type { AppliedChange } from "./watch-groups.ts";

const ALL_KEYS: TextRange = { start: "", end: undefined, single: false };
/** Scanning this many keys of the index costs less than sorting and finding one. */
const SCAN_RATIO = 32;
/** A delete in the index alone. */
const DELETE_COST = 2;

/** One revision in progress. */
export class RevisionWriter {
  readonly main: number;
  /** All its changes, unless it is large. */
  readonly changes: AppliedChange[] = [];
  /** Ranges that hold every key that it writes. */
  readonly ranges: (TextRange | string)[] = [];
  /** Writes so far: the sub of the next. */
  size = 0;
  writtenBytes = 0;
  /** The sub from which on it is large. */
  largeFrom: number | undefined;
  /** The sub from which on its deletes have no records; it is large by then. */
  deferredFrom: number | undefined;
  readonly #store: StoreState;
  readonly #log: RevisionLog;
  /** What its changes may cost watchers before it is large. */
  readonly #small: StepBudget;
  /** What the records of its deletes may cost before the rest are deferred; made by the first delete. */
  #tombstones: StepBudget | undefined;

  constructor(store: StoreState, log: RevisionLog) {
    this.#store = store;
    this.#log = log;
    this.#small = store.newBudget();
    this.main = store.revision + 1;
  }

  put(history: KeyHistory, kv: KeyValue): void {
    this.#store.leases.move(history.key, history.lease, kv.lease);
    this.ranges.push(history.key);
    this.#noteSize();
    this.#write(history, encodeRecord(kv), { type: "put", kv });
  }

  /** Deletes the keys of the range; returns how many there were. */
  *deleteRange(range: TextRange, budget: StepBudget): Steps<number> {
    const before = this.size;
    /** Rows by lease, of a large revision. */
    let leased: Map<LeaseId, number[]> | undefined;
    yield* this.#store.index.visitInSteps(range, budget, (history, keyLength) => {
      if (!history.isLive) return true;
      const { lease } = history;
      if (lease !== 0n && this.largeFrom === undefined) this.#store.leases.move(history.key, lease, 0n);
      else if (lease !== 0n) {
        leased ??= new Map();
        (leased.get(lease) ?? leased.set(lease, []).get(lease)!).push(history.row);
      }
      budget.spend(DELETE_COST);
      this.#delete(history, keyLength);
      return true;
    });
    if (leased) yield* this.#detach(leased, budget);
    if (this.size > before) this.ranges.push(range);
    return this.size - before;
  }

  /**
   * Detaches keys from their leases. A lease that loses all is cleared: finding each key's string is slow.
   */
  *#detach(leased: ReadonlyMap<LeaseId, readonly number[]>, budget: StepBudget): Steps<void> {
    const { index, leases } = this.#store;
    for (const [id, rows] of leased) {
      const keys = leases.find(id)?.keys;
      if (keys?.size === rows.length) keys.clear();
      for (const row of keys?.size ? rows : []) {
        keys!.delete(index.historyOf(row).key);
        if (budget.endsStep(RECORD_COST)) yield;
      }
      if (budget.endsStep(DELETE_COST)) yield;
    }
  }

  /** Deletes the keys of a lease in their order. Its own list of them stays, to go with it. */
  *deleteKeysOf(lease: Lease, budget: StepBudget): Steps<void> {
    const { index } = this.#store;
    let first: KeyHistory | undefined;
    let last: KeyHistory | undefined;
    const remove = (history: KeyHistory, keyLength: number): void => {
      first ??= history;
      last = history;
      budget.spend(DELETE_COST);
      this.#delete(history, keyLength);
    };
    if (lease.keys.size > SCAN_RATIO && lease.keys.size * SCAN_RATIO > index.size) {
      yield* index.visitInSteps(ALL_KEYS, budget, (history, keyLength) => {
        if (history.lease === lease.id) remove(history, keyLength);
        return this.size < lease.keys.size;
      });
    } else {
      for (const key of yield* sortedKeys(lease, budget)) {
        const history = index.find(key);
        if (history?.isLive) remove(history, key.length);
        if (budget.endsStep(RECORD_COST)) yield;
      }
    }
    if (first && last) this.ranges.push({ start: first.key, end: `${last.key}\0`, single: false });
  }

  #noteSize(): void {
    if (this.#small.isSpent) this.largeFrom ??= this.size;
  }

  #delete(history: KeyHistory, keyLength: number): void {
    this.#noteSize();
    this.#tombstones ??= this.#store.newBudget();
    if (this.#tombstones.isSpent) {
      this.deferredFrom ??= this.size;
      this.#store.index.delete(history, this.main, this.size, true);
      this.#store.counts.deletes++;
      this.#append(history, true, tombstoneBytes(keyLength));
      return;
    }
    this.#tombstones.spend(RECORD_COST);
    const kv = deletedKey(history.key, this.main);
    this.#write(history, encodeTombstone(kv.key), { type: "delete", kv });
  }

  #write(history: KeyHistory, record: Uint8Array, change: Change): void {
    const store = this.#store;
    const { isLive } = history;
    store.stageRecord(this.main, this.size, record, change.kv);
    store.counts.add(change);
    this.#small.spend(RECORD_COST + (isLive ? bytesCost(history.newestBytes) : 0));
    if (this.largeFrom === undefined) {
      const beforeMain = isLive ? history.newestMain : 0;
      this.changes.push({ history, change, beforeMain, beforeSub: isLive ? history.newestSub : 0 });
    }
    if (change.type === "put") store.index.put(history, this.main, this.size, change.kv);
    else store.index.delete(history, this.main, this.size);
    this.#append(history, change.type === "delete", record.length);
  }

  #append(history: KeyHistory, tombstone: boolean, bytes: number): void {
    history.noteBytes(bytes);
    this.writtenBytes += bytes;
    this.#log.append(this.main, this.size++, tombstone, history);
  }
}
