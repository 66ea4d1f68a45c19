/**
 * What was written at each revision since the compaction, in order: what a watch that starts in the past
 * walks. Positions only; keys and values are read from the records.
 *
 *   txn 7: put a, delete b; put 8: c   ->   [7.0 a] [7.1 b†] [8.0 c]
 */
import type { KeyHistory } from "./key-history.ts";
import type { KeyIndex } from "./key-index.ts";

const CHUNK = 1_024;

interface Chunk {
  size: number;
  readonly mains: Float64Array;
  /** sub * 2 + (1 for a tombstone). */
  readonly codes: Uint32Array;
  /** Safety: a key keeps its row while it has a write that is not compacted, and no walk begins below. */
  readonly rows: Uint32Array;
}

function lastMain({ mains, size }: Chunk): number {
  return mains[size - 1]!;
}

/** Called for each write; false ends the walk before the next one. */
export type LogVisitor = (main: number, sub: number, tombstone: boolean, history: KeyHistory) => boolean;

/** Appended by every write, trimmed by compactions; binary-searched. */
export class RevisionLog {
  readonly #index: KeyIndex;
  #chunks: Chunk[] = [];

  constructor(index: KeyIndex) {
    this.#index = index;
  }

  append(main: number, sub: number, tombstone: boolean, history: KeyHistory): void {
    let last = this.#chunks.at(-1);
    if (!last || last.size === CHUNK) {
      last = {
        size: 0,
        mains: new Float64Array(CHUNK),
        codes: new Uint32Array(CHUNK),
        rows: new Uint32Array(CHUNK),
      };
      this.#chunks.push(last);
    }
    last.mains[last.size] = main;
    last.codes[last.size] = sub * 2 + (tombstone ? 1 : 0);
    last.rows[last.size++] = history.row;
  }

  /** Visits writes from `fromSub` of revision `from` on, in order, until the visitor returns false. */
  walk(from: number, visit: LogVisitor, fromSub = 0): void {
    const first = this.#chunkOf(from, fromSub);
    for (let at = first; at < this.#chunks.length; at++) {
      const chunk = this.#chunks[at]!;
      const { mains, codes, rows } = chunk;
      for (let place = at === first ? lowerBound(chunk, from, fromSub) : 0; place < chunk.size; place++) {
        const code = codes[place]!;
        if (!visit(mains[place]!, code >> 1, (code & 1) === 1, this.#index.historyOf(rows[place]!))) return;
      }
    }
  }

  /** Forgets the chunks that lie wholly below `revision`. */
  trim(revision: number): void {
    let drop = 0;
    while (drop < this.#chunks.length && lastMain(this.#chunks[drop]!) < revision) drop++;
    if (drop > 0) this.#chunks = this.#chunks.slice(drop);
  }

  /** The first chunk that ends at that write or later. */
  #chunkOf(from: number, sub: number): number {
    let low = 0;
    let high = this.#chunks.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const chunk = this.#chunks[middle]!;
      if (isBefore(chunk, chunk.size - 1, from, sub)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function isBefore({ mains, codes }: Chunk, place: number, main: number, sub: number): boolean {
  return mains[place]! < main || (mains[place] === main && codes[place]! >>> 1 < sub);
}

function lowerBound(chunk: Chunk, from: number, sub: number): number {
  let low = 0;
  let high = chunk.size;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(chunk, middle, from, sub)) low = middle + 1;
    else high = middle;
  }
  return low;
}
