/**
 * A consistent view of all readable revision records, for copying them while the store keeps running:
 * backups, and snapshots for followers. Each page is read anew, so that neither the ordered store nor memory
 * holds an older state for the duration of a copy.
 *
 * A record is written once, at its own revision, and dropped by a compaction. Later records are recognized by
 * their revision; what later compactions would drop is pinned. What the current compaction has yet to drop is
 * left out, whether it is still there or not: a walk that saw a put and then missed its tombstone would
 * resurrect the key.
 *
 * Safety: every walk ends by comparing what it read with the state's digest, so a copy is complete or fails.
 */
import { CodedError } from "@quorate/base";
import { textOf } from "./byte-text.ts";
import type { OrderedStore } from "./ordered-store.ts";
import {
  asBuffer,
  decodeHeader,
  OTHER_RECORDS,
  REVISION_RECORDS,
  readUint64,
  revisionKey,
} from "./record.ts";
import { stateDamage } from "./state-damage.ts";
import {
  APPLIED_KEY,
  encodeApplied,
  isAppliedKey,
  RecordSum,
  recordHash,
  revisionHash,
  revisionKeyHash,
  type StateSums,
  SUM_NAMES,
} from "./state-digest.ts";
import type { RecordBytes } from "./state-record.ts";
import type { StatePoint } from "./state-storage.ts";
import type { StoreState } from "./store-state.ts";

const PAGE_SIZE = 1_000;
/** Bound: keys of the index that are summed up between two pages. */
const SUMMED_KEYS_MAX = 2_000;
const NO_ROOM =
  "the disk is nearly full or the store is at twice its quota, and the history that was copied was needed " +
  "back: free some space first, or read the copy faster";

/** The state's digest, the compaction's progress, and how to pin it. */
interface FrozenOptions {
  readonly sums: StateSums;
  /** Whether all that is compacted is dropped. */
  readonly isSettled: boolean;
  readonly pin: (ended: () => void) => () => void;
  /** Aborted when nobody waits for the copy any more. */
  readonly signal: AbortSignal | undefined;
}

/** The history as of the moment it was made; each walk of `pages` shows the same. */
export class FrozenHistory {
  readonly revision: number;
  readonly #store: StoreState;
  readonly #disk: OrderedStore;
  /** Up to where a record may be one that is still to be dropped. */
  readonly #unsettled: number;
  readonly #compactRevision: number;
  readonly #unpin: () => void;
  readonly #signal: AbortSignal | undefined;
  readonly #point: StatePoint;
  readonly #sums: StateSums;
  /** Safety: requested in the same turn as the digest, since these records are overwritten. */
  readonly #others: readonly AsyncIterable<readonly RecordBytes[]>[];
  /**
   * During a compaction the state's digest also covers what is yet to be dropped, so the copy's digest is
   * summed from the key index. This is the key to resume at; undefined when it is complete.
   */
  #unsummedFrom: string | undefined;
  #filesChecked: Promise<void> | undefined;
  #isEnded = false;

  constructor(store: StoreState, disk: OrderedStore, { isSettled, pin, sums, signal }: FrozenOptions) {
    this.#signal = signal;
    this.#point = { index: store.appliedIndex, term: store.appliedTerm };
    this.#sums = {
      revisions: new RecordSum(isSettled ? sums.revisions : undefined),
      others: new RecordSum(sums.others),
    };
    this.#others = OTHER_RECORDS.map((range) => disk.pages(range, PAGE_SIZE));
    this.#unsummedFrom = isSettled ? undefined : "";
    this.revision = store.revision;
    this.#store = store;
    this.#disk = disk;
    this.#compactRevision = store.compactRevision;
    this.#unsettled = isSettled ? 0 : store.compactRevision;
    this.#unpin = pin(() => {
      this.#isEnded = true;
    });
  }

  /**
   * Pages in the order of revisions, none of them empty; `transient` as for `OrderedStore.pages`. Rejects
   * with SNAPSHOT_BROKEN once it was aborted for space, with the signal's reason, and at the latest after the
   * last page with STATE_DAMAGED.
   */
  async *pages(pageSize = PAGE_SIZE, { transient = false } = {}): AsyncGenerator<readonly RecordBytes[]> {
    const end = revisionKey(this.revision + 1, 0);
    let start: Buffer = REVISION_RECORDS.start;
    const read = new RecordSum();
    await this.#checkFiles();
    for (;;) {
      this.#signal?.throwIfAborted();
      let last: Uint8Array | undefined;
      for await (const page of this.#disk.pages({ start, end }, pageSize, { once: true, transient })) {
        if (this.#isEnded) throw new CodedError("SNAPSHOT_BROKEN", NO_ROOM);
        last = page.at(-1)![0];
        const kept = page.filter((record) => this.#isReadable(record));
        for (const [key] of kept) read.add(revisionKeyHash(key));
        if (kept.length > 0) yield kept;
      }
      if (this.#isEnded) throw new CodedError("SNAPSHOT_BROKEN", NO_ROOM);
      this.#sumNextKeys();
      if (last) start = Buffer.concat([last, Buffer.of(0)]);
      else if (this.#unsummedFrom === undefined) break;
    }
    this.#compare(read, "revisions");
  }

  /**
   * Pages of all other records, except that of the applied index; to be walked once. Rejects after the last
   * page with STATE_DAMAGED.
   */
  async *otherPages(): AsyncGenerator<readonly RecordBytes[]> {
    const read = new RecordSum();
    await this.#checkFiles();
    for (const pages of this.#others) {
      for await (const page of pages) {
        const kept = page.filter(([key]) => !isAppliedKey(key));
        for (const [key, value] of kept) read.add(recordHash(key, value));
        yield kept;
      }
    }
    this.#compare(read, "others");
  }

  /**
   * The record of the applied index with the digest of the copy, which is complete once `pages` has ended.
   */
  appliedRecord(): RecordBytes {
    return [APPLIED_KEY, encodeApplied(this.#point, this.#sums)];
  }

  /** Lets compactions drop the records. Call it once, whatever became of the walks. */
  release(): void {
    this.#unpin();
  }

  async #checkFiles(): Promise<void> {
    this.#signal?.throwIfAborted();
    this.#filesChecked ??= this.#disk.checkFiles?.();
    await this.#filesChecked;
  }

  #compare(read: RecordSum, half: keyof StateSums): void {
    const difference = read.differenceFrom(this.#sums[half], SUM_NAMES[half]);
    if (difference) throw stateDamage(this.#disk, difference);
  }

  #sumNextKeys(): void {
    const start = this.#unsummedFrom;
    if (start === undefined) return;
    this.#unsummedFrom = undefined;
    const add = (main: number, sub: number): void => this.#sums.revisions.add(revisionHash(main, sub));
    let keys = 0;
    this.#store.index.visit({ start, end: undefined, single: false }, (history) => {
      if (keys++ < SUMMED_KEYS_MAX) history.readable(this.#compactRevision, this.revision, add);
      else this.#unsummedFrom = history.key;
      return this.#unsummedFrom === undefined;
    });
  }

  #isReadable([key, value]: RecordBytes): boolean {
    const main = readUint64(asBuffer(key), 1);
    if (main > this.#unsettled) return true;
    const history = this.#store.index.find(textOf(decodeHeader(value).key));
    return history?.isReadable(this.#compactRevision, main, asBuffer(key).readUInt32BE(9)) ?? false;
  }
}
