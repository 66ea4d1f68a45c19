/**
 * The revisions of one key, oldest first, and what a new version of it needs to know of the newest.
 *
 *   put@3, put@5, delete@9, put@12   ->   older: [3,0·] [5,0·] [9,0†]   newest: [12,0·]
 *
 * at(8) is 5, at(9) is absent, at(2) is absent. compact(7) drops 3; compact(9) drops 3 and 5 and keeps the
 * tombstone, for a watch may still start at 9; compact(10) drops it too.
 */
import { placeOf, type RowPage } from "./key-rows.ts";

/** A position in the history of all keys: `sub` counts the writes of one transaction. */
export interface RevisionPair {
  readonly main: number;
  readonly sub: number;
}

/** A state of all keys: that after `revision`, or within it before the write `subEnd`. */
export interface ReadPoint {
  readonly revision: number;
  readonly subEnd: number;
}

/** The `subEnd` of a whole revision. */
export const ALL_SUBS = 2 ** 30 - 1;

/** Called for a dropped record; `bytes` is its length, or 0 if the index does not know it. */
export type DropRecord = (main: number, sub: number, bytes: number) => void;

/** A code has its record's length above the 32 bits that bit operators see, as far as a number is exact. */
const BYTES_UNIT = 2 ** 32;
const BYTES_MAX = 2 ** 21 - 1;

/**
 * One key's revisions, and what the next write of it builds on: a view of its row in the index, valid until a
 * compaction removes the key.
 */
export class KeyHistory {
  readonly row: number;
  readonly #page: RowPage;
  readonly #place: number;
  #key: string | ((row: number) => string);

  /** `key`: the string, or a function that returns it: most walks never need it. */
  constructor(page: RowPage, row: number, key: string | ((row: number) => string)) {
    this.row = row;
    this.#page = page;
    this.#place = placeOf(row);
    this.#key = key;
  }

  /** The key as a latin1 string. */
  get key(): string {
    if (typeof this.#key !== "string") this.#key = this.#key(this.row);
    return this.#key;
  }

  get createRevision(): number {
    return this.#page.createRevisions[this.#place]!;
  }

  /** 0 while the key does not exist. */
  get version(): number {
    return this.#page.versions[this.#place]!;
  }

  get lease(): bigint {
    return this.#page.lease(this.#place);
  }

  /** The newest revision of any kind, 0 for an empty history. */
  get newestMain(): number {
    return this.#page.mains[this.#place]!;
  }

  /** Of the newest: sub * 2 + (1 for a tombstone) + bytes * BYTES_UNIT. */
  get #newestCode(): number {
    return this.#page.codes[this.#place]!;
  }

  /** The others, oldest first, as pairs of numbers: main, code. */
  get #older(): number[] | undefined {
    return this.#page.older(this.#place);
  }

  get isLive(): boolean {
    return this.version > 0;
  }

  get isEmpty(): boolean {
    return this.newestMain === 0;
  }

  put(main: number, sub: number, createRevision: number, version: number, lease: bigint): void {
    this.#push(main, sub * 2);
    this.#setState(createRevision, version, lease);
  }

  /** `isOfMany` as for `RowPage.pushOlder`. */
  delete(main: number, sub: number, isOfMany = false): void {
    this.#push(main, sub * 2 + 1, isOfMany);
    this.#setState(0, 0, 0n);
  }

  /** The length of the record that was put or deleted last, so that a compaction need not read it. */
  noteBytes(bytes: number): void {
    if (bytes <= BYTES_MAX) this.#page.codes[this.#place] = (this.#newestCode >>> 0) + bytes * BYTES_UNIT;
  }

  get newestSub(): number {
    return this.#newestCode >> 1;
  }

  /** The length of the newest record; 0 if the index does not know it. */
  get newestBytes(): number {
    return Math.floor(this.#newestCode / BYTES_UNIT);
  }

  isNewest(main: number, sub: number): boolean {
    return this.newestMain === main && this.newestSub === sub;
  }

  /** Whether the key exists at `revision`. */
  isLiveAt(revision: number): boolean {
    if (this.newestMain <= revision) return this.version > 0;
    const place = this.#lastOlder(revision);
    return place >= 0 && (this.#older![place + 1]! & 1) === 0;
  }

  /** The put that is current at a `ReadPoint`, undefined if the key does not exist then. */
  at(revision: number, subEnd: number = ALL_SUBS): RevisionPair | undefined {
    const main = this.newestMain;
    if (main < revision || (main === revision && this.newestSub < subEnd)) {
      return this.version > 0 ? { main, sub: this.newestSub } : undefined;
    }
    const older = this.#older;
    let place = this.#lastOlder(revision);
    while (place >= 0 && older![place] === revision && older![place + 1]! >> 1 >= subEnd) place -= 2;
    return this.#liveAt(place);
  }

  /** The state before the write at revision `main`: the put it replaced or deleted, if any. */
  before(main: number): RevisionPair | undefined {
    return this.at(main - 1);
  }

  /**
   * The revisions that are still readable after a compaction at `compacted`, up to `revision`: what members'
   * hashes compare, however far each one's physical compaction has come.
   */
  readable(compacted: number, revision: number, visit: (main: number, sub: number) => void): void {
    const older = this.#older ?? [];
    const keep = this.#dropped(compacted);
    for (let place = keep; place < older.length && older[place]! <= revision; place += 2) {
      visit(older[place]!, older[place + 1]! >> 1);
    }
    if (keep <= older.length && this.newestMain <= revision) visit(this.newestMain, this.#newestCode >> 1);
  }

  /**
   * Whether a write is among those that `readable` visits, or to come. A transaction may write a key more
   * than once: a compaction at its revision leaves the last of them.
   */
  isReadable(compacted: number, main: number, sub: number): boolean {
    const keep = this.#dropped(compacted);
    const older = this.#older ?? [];
    if (main === this.newestMain && sub === this.newestSub) return keep <= older.length;
    for (let place = this.#lastOlder(main); place >= keep && older[place] === main; place -= 2) {
      if (older[place + 1]! >> 1 === sub) return true;
    }
    return false;
  }

  /**
   * Drops what nobody can read once `revision` is compacted, oldest first and `max` revisions at most; `drop`
   * gets each of them. True if more is left to be dropped.
   */
  compact(revision: number, drop: DropRecord, max = Number.MAX_SAFE_INTEGER): boolean {
    const all = this.#dropped(revision);
    if (all === 0) return false;
    const keep = Math.min(all, max * 2);
    const older = this.#older ?? [];
    for (let place = 0; place < keep && place < older.length; place += 2) {
      drop(older[place]!, older[place + 1]! >> 1, Math.floor(older[place + 1]! / BYTES_UNIT));
    }
    this.#page.setOlder(this.#place, keep < older.length ? older.slice(keep) : undefined);
    if (keep <= older.length) return keep < all;
    drop(this.newestMain, this.newestSub, this.newestBytes);
    this.#setNewest(0, 0);
    return false;
  }

  /** How many numbers of #older, the newest's counted after them, a compaction makes unreadable. */
  #dropped(compacted: number): number {
    const older = this.#older ?? [];
    const last = this.newestMain <= compacted ? older.length : this.#lastOlder(compacted);
    if (last < 0) return 0;
    const main = last < older.length ? older[last]! : this.newestMain;
    const code = last < older.length ? older[last + 1]! : this.#newestCode;
    return (code & 1) === 1 && main < compacted ? last + 2 : last;
  }

  #push(main: number, code: number, isOfMany = false): void {
    if (this.newestMain > 0) this.#page.pushOlder(this.#place, this.newestMain, this.#newestCode, isOfMany);
    this.#setNewest(main, code);
  }

  #setNewest(main: number, code: number): void {
    this.#page.mains[this.#place] = main;
    this.#page.codes[this.#place] = code;
  }

  #setState(createRevision: number, version: number, lease: bigint): void {
    this.#page.createRevisions[this.#place] = createRevision;
    this.#page.versions[this.#place] = version;
    this.#page.setLease(this.#place, lease);
  }

  #liveAt(place: number): RevisionPair | undefined {
    if (place < 0 || this.#older![place + 1]! & 1) return undefined;
    return { main: this.#older![place]!, sub: this.#older![place + 1]! >> 1 };
  }

  /** The place in #older of the last revision with main <= `revision`, -2 where there is none. */
  #lastOlder(revision: number): number {
    const older = this.#older;
    if (!older) return -2;
    let low = 0;
    let high = older.length / 2 - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      if (older[middle * 2]! <= revision) low = middle + 1;
      else high = middle - 1;
    }
    return high * 2;
  }
}
