/**
 * All records of revisions that can be read at one moment, for those who copy them while the store goes on:
 * backups, snapshots for followers. They are read page by page, each page anew, so that neither the ordered
 * store nor memory holds an older state for as long as a copy takes.
 *
 * A record is written once, at a revision of its own, and dropped by a compaction. What comes later is told
 * by its revision, what later compactions drop is pinned. What the present compaction has yet to drop is left
 * out, whether it is still there or not: a walk that saw a put and then missed the deletion behind it would
 * bring the key back.
 */
import { CodedError } from "@quorate/base";
import { textOf } from "./byte-text.ts";
import type { OrderedStore } from "./ordered-store.ts";
import { asBuffer, decodeHeader, REVISION_RECORDS, readUint64, revisionKey } from "./record.ts";
import type { RecordBytes } from "./state-record.ts";
import type { Store } from "./store.ts";

const PAGE_SIZE = 1_000;
const NO_ROOM =
  "the disk is nearly full, and the history that was copied was needed back: free some space first";

/** How far the compaction has come, and how it is held back. */
interface CompactionState {
  /** Whether all that is compacted is dropped. */
  readonly isSettled: boolean;
  readonly pin: (ended: () => void) => () => void;
}

/** The history as of the moment it was made; each walk of `pages` shows the same. */
export class FrozenHistory {
  readonly revision: number;
  readonly #store: Store;
  readonly #disk: OrderedStore;
  /** Up to where a record may be one that is still to be dropped. */
  readonly #unsettled: number;
  readonly #compactRevision: number;
  readonly #unpin: () => void;
  #isEnded = false;

  constructor(store: Store, disk: OrderedStore, { isSettled, pin }: CompactionState) {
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
   * with SNAPSHOT_BROKEN once it was ended.
   */
  async *pages(pageSize = PAGE_SIZE, { transient = false } = {}): AsyncGenerator<readonly RecordBytes[]> {
    const end = revisionKey(this.revision + 1, 0);
    let start: Buffer = REVISION_RECORDS.start;
    for (;;) {
      let last: Uint8Array | undefined;
      for await (const page of this.#disk.pages({ start, end }, pageSize, { once: true, transient })) {
        if (this.#isEnded) throw new CodedError("SNAPSHOT_BROKEN", NO_ROOM);
        last = page.at(-1)![0];
        const kept = page.filter((record) => this.#isReadable(record));
        if (kept.length > 0) yield kept;
      }
      if (this.#isEnded) throw new CodedError("SNAPSHOT_BROKEN", NO_ROOM);
      if (!last) return;
      start = Buffer.concat([last, Buffer.of(0)]);
    }
  }

  /** Lets compactions drop the records. To be called once, whatever became of the walks. */
  release(): void {
    this.#unpin();
  }

  #isReadable([key, value]: RecordBytes): boolean {
    const main = readUint64(asBuffer(key), 1);
    if (main > this.#unsettled) return true;
    const history = this.#store.index.find(textOf(decodeHeader(value).key));
    return history?.isReadable(this.#compactRevision, main) ?? false;
  }
}
