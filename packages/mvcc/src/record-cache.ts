/**
 * A cache of recently written or read records: reading one from the ordered store costs several times as much
 * as sending it. They are packed into slabs, evicted oldest first, and indexed by a table of numbers, so that
 * the garbage collector sees no object per record.
 *
 *   revision 7.0 -> row 7 of the table: [7, 0, position, length] -> slab position / SLAB_BYTES
 *
 * Safety: the record of a revision never changes, so nothing here goes stale; and a slab is written once, so
 * views of it stay valid after its eviction.
 */

const SLAB_BYTES = 256 * 1024;
/** Larger ones cost by their bytes wherever they come from, and would leave the ends of slabs empty. */
export const RECORD_BYTES_MAX = SLAB_BYTES / 8;
/** The table has a row for this many bytes of the cache. */
const BYTES_A_ROW = 256;
const ROW_NUMBERS = 4;
/** Spreads the writes of one transaction over the table: an odd number of the golden ratio. */
const SUB_STRIDE = 0x9e3779b1;

/** Borrows the bytes at [start, end). */
export type SpanTaker<Result> = (bytes: Buffer, start: number, end: number) => Result;

/** The records of one store, by revision. */
export class RecordCache {
  readonly #slabs: (Buffer | undefined)[];
  /** The slab that is being filled. */
  #newest = Buffer.alloc(0);
  readonly #table: Float64Array;
  readonly #rows: number;
  /** Positions count all bytes ever cached; those of [#start, #end) still are. */
  #start = 0;
  #end = 0;

  /**
   * Bound: `bytesMax`, rounded up to whole slabs, and an eighth more for the table; allocated as it fills.
   */
  constructor(bytesMax: number) {
    this.#slabs = Array.from({ length: Math.ceil(bytesMax / SLAB_BYTES) });
    this.#rows = (this.#slabs.length * SLAB_BYTES) / BYTES_A_ROW;
    this.#table = new Float64Array(this.#rows * ROW_NUMBERS);
  }

  /** The result of `take` on the record. Views retain their whole slab: copy them to keep them for long. */
  find<Result>(main: number, sub: number, take: SpanTaker<Result>): Result | undefined {
    const table = this.#table;
    const row = this.#rowOf(main, sub);
    const position = table[row + 2]!;
    if (table[row] !== main || table[row + 1] !== sub || position < this.#start) return undefined;
    const slab = Math.floor(position / SLAB_BYTES);
    const at = (position - slab * SLAB_BYTES) | 0;
    return take(this.#slabs[slab % this.#slabs.length]!, at, (at + table[row + 3]!) | 0);
  }

  /** Copies the record in, possibly evicting others. */
  keep(main: number, sub: number, record: Uint8Array): void {
    const { length } = record;
    if (length > RECORD_BYTES_MAX) return;
    const slabs = this.#slabs;
    const slab = Math.floor((this.#end + length - 1) / SLAB_BYTES);
    const slabStart = slab * SLAB_BYTES;
    if (this.#end <= slabStart) {
      this.#newest = Buffer.allocUnsafeSlow(SLAB_BYTES);
      slabs[slab % slabs.length] = this.#newest;
      this.#end = slabStart;
      this.#start = slabStart - (slabs.length - 1) * SLAB_BYTES;
    }
    this.#newest.set(record, this.#end - slabStart);
    const table = this.#table;
    const row = this.#rowOf(main, sub);
    table[row] = main;
    table[row + 1] = sub;
    table[row + 2] = this.#end;
    table[row + 3] = length;
    this.#end += length;
  }

  #rowOf(main: number, sub: number): number {
    return (((main + Math.imul(sub, SUB_STRIDE)) >>> 0) % this.#rows) * ROW_NUMBERS;
  }
}
