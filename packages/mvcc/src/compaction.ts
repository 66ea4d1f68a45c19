/**
 * Physical compaction: walks the keys written since the last one in slices, and drops the revisions that are
 * no longer readable. Restarting at the first key (after a restart, or for a higher revision) is harmless.
 *
 * Incremental readers of a past revision pin what is readable: nothing compacted later is dropped meanwhile.
 * What was compacted earlier still is, so that always overlapping readers never retain all history.
 *
 *   compact 50, pin A, compact 80, pin B, compact 90; A unpins: all below 80 is dropped; B unpins: below 90
 */
import type { DropRecord, KeyHistory } from "./key-history.ts";
import type { KeyIndex } from "./key-index.ts";

/** A reader, and the compact revision when it began. */
interface Pin {
  readonly revision: number;
  /** Called if the reader is aborted for lack of space; absent: it can't be aborted. */
  readonly ended: (() => void) | undefined;
}

/** Bound: records dropped in one slice, whatever the number of keys and of one key's revisions. */
const DROPS_MAX = 500;

/** One store's physical compaction; `pump` does a slice. */
export class Compaction {
  readonly #index: KeyIndex;
  readonly #drop: DropRecord;
  /** The logical compact revision; physical compaction follows as the pins allow. */
  #wanted = 0;
  #revision = 0;
  /** The last compaction that was walked to its end: keys not written since have nothing to drop. */
  #finished = 0;
  /** Oldest first. */
  #pins: readonly Pin[] = [];
  /** The key to resume at; undefined if there is nothing to do. */
  #cursor: string | undefined;

  constructor(index: KeyIndex, drop: DropRecord) {
    this.#index = index;
    this.#drop = drop;
  }

  get isRunning(): boolean {
    return this.#cursor !== undefined;
  }

  /** Whether all that is compacted has been dropped. */
  get isDone(): boolean {
    return this.#cursor === undefined && this.#revision === this.#wanted;
  }

  /** Whether readers keep compacted history from being dropped. */
  get isHeld(): boolean {
    return this.#pins.length > 0 && this.#revision < this.#wanted;
  }

  /** The revision of the current or last physical compaction. */
  get revision(): number {
    return this.#revision;
  }

  /** `revision` is compacted: drops what that makes unreadable, as soon as nobody reads it. */
  start(revision: number): void {
    this.#wanted = revision;
    this.#goOn();
  }

  /** Keeps what can be read now until the returned function is called, or `ended`. */
  pin(ended?: () => void): () => void {
    const pin: Pin = { revision: this.#wanted, ended };
    this.#pins = [...this.#pins, pin];
    return () => {
      this.#pins = this.#pins.filter((other) => other !== pin);
      this.#goOn();
    };
  }

  /** Aborts the abortable readers that hold back a compaction. */
  endReaders(): void {
    if (!this.isHeld) return;
    const { true: over = [], false: left = [] } = Object.groupBy(this.#pins, ({ ended }) => String(!!ended));
    this.#pins = left;
    for (const { ended } of over) ended!();
    this.#goOn();
  }

  #goOn(): void {
    const revision = this.#pins[0]?.revision ?? this.#wanted;
    if (revision <= this.#revision) return;
    this.#revision = revision;
    this.#cursor = "";
  }

  /** Visits up to `keysMax` keys; true if more are left. */
  pump(keysMax: number): boolean {
    if (this.#cursor === undefined) return false;
    const empty: KeyHistory[] = [];
    let visited = 0;
    let dropped = 0;
    let next: string | undefined;
    const drop: DropRecord = (main, sub, bytes) => {
      dropped++;
      this.#drop(main, sub, bytes);
    };
    const visit = (history: KeyHistory): boolean => {
      if (visited++ >= keysMax || dropped >= DROPS_MAX) {
        next = history.key;
        return false;
      }
      if (history.compact(this.#revision, drop, DROPS_MAX - dropped)) {
        next = history.key;
        return false;
      }
      if (history.isEmpty) empty.push(history);
      return true;
    };
    this.#index.visit({ start: this.#cursor, end: undefined, single: false }, visit, this.#finished);
    for (const history of empty) this.#index.remove(history);
    if (next === undefined) this.#finished = this.#revision;
    this.#cursor = next;
    return next !== undefined;
  }
}
