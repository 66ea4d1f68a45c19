/**
 * What the index knows of each key, as rows of numbers in pages outside the heap: one object per key would
 * fill the heap at some ten million keys, and the garbage collector's pauses would grow with them. A key
 * keeps its row for as long as it has any history; then the row is given to another.
 */

const PAGE_BITS = 10;
const PAGE_ROWS = 1 << PAGE_BITS;

/** Of a row's number, its place in its page. */
export function placeOf(row: number): number {
  return row & (PAGE_ROWS - 1);
}

/** The columns of this many rows; `KeyHistory` says what they mean. */
export class RowPage {
  readonly createRevisions = new Float64Array(PAGE_ROWS);
  readonly versions = new Float64Array(PAGE_ROWS);
  readonly mains = new Float64Array(PAGE_ROWS);
  readonly codes = new Float64Array(PAGE_ROWS);
  /** The leaf that has the key's bytes; of a free row, the next free one. */
  readonly leaves = new Int32Array(PAGE_ROWS);
  /** These two are made when a row first needs them: most keys have one revision and no lease. */
  #leases: BigUint64Array | undefined;
  #older: Map<number, number[]> | undefined;
  /** The one older revision of rows that a large delete has hit, until a compaction or a write. */
  #onlyOlder: Float64Array | undefined;
  #onlyOlderRows = 0;

  lease(place: number): bigint {
    return this.#leases ? this.#leases[place]! : 0n;
  }

  setLease(place: number, lease: bigint): void {
    if (lease !== 0n) this.#leases ??= new BigUint64Array(PAGE_ROWS);
    if (this.#leases) this.#leases[place] = lease;
  }

  /** A row's older revisions; only `pushOlder` and `setOlder` change them. */
  older(place: number): number[] | undefined {
    const only = this.#onlyOlder;
    if (only && only[2 * place] !== 0) return [only[2 * place]!, only[2 * place + 1]!];
    return this.#older?.get(place);
  }

  setOlder(place: number, older: number[] | undefined): void {
    if (this.#onlyOlder && this.#onlyOlder[2 * place] !== 0) {
      this.#onlyOlder[2 * place] = 0;
      if (--this.#onlyOlderRows === 0) this.#onlyOlder = undefined;
    }
    this.#older ??= new Map();
    if (older) this.#older.set(place, older);
    else this.#older.delete(place);
  }

  /** `isOfMany`: this happens to very many rows at once, so a column costs less than their arrays. */
  pushOlder(place: number, main: number, code: number, isOfMany: boolean): void {
    const kept = this.#older?.get(place);
    const older = kept ?? this.older(place);
    if (kept) kept.push(main, code);
    else if (older) this.setOlder(place, [...older, main, code]);
    else if (!isOfMany) this.setOlder(place, [main, code]);
    else {
      this.#onlyOlder ??= new Float64Array(2 * PAGE_ROWS);
      this.#onlyOlder[2 * place] = main;
      this.#onlyOlder[2 * place + 1] = code;
      this.#onlyOlderRows++;
    }
  }
}

/** Allocates and frees rows. Bound: 36 bytes per key, at the peak number of keys. */
export class KeyRows {
  readonly #pages: RowPage[] = [];
  #made = 0;
  #firstFree = -1;
  /** Rows in use. */
  size = 0;

  pageOf(row: number): RowPage {
    return this.#pages[row >>> PAGE_BITS]!;
  }

  /** A row with an empty history. */
  take(): number {
    this.size++;
    const free = this.#firstFree;
    if (free >= 0) {
      this.#firstFree = this.leafOf(free);
      return free;
    }
    if (placeOf(this.#made) === 0) this.#pages.push(new RowPage());
    return this.#made++;
  }

  /** The row's history must be empty. */
  giveBack(row: number): void {
    this.size--;
    this.setLeaf(row, this.#firstFree);
    this.#firstFree = row;
  }

  leafOf(row: number): number {
    return this.pageOf(row).leaves[placeOf(row)]!;
  }

  setLeaf(row: number, leaf: number): void {
    this.pageOf(row).leaves[placeOf(row)] = leaf;
  }
}
