/**
 * The classes of characters that a program can distinguish: usually a dozen, so that a table has a column for
 * each. Class 0 is the end of the input.
 */
import { type CharSet, includes, WORD } from "./char-set.ts";
import type { Step } from "./program.ts";

const NEWLINE: CharSet = [10, 10];

/** Classes of characters, by number. */
export class Alphabet {
  /** Where each class begins, rising; a boundary of any set is one. */
  readonly #starts: readonly number[];
  readonly #ascii = new Uint16Array(128);
  /** One more than there are classes of characters. */
  readonly size: number;

  constructor(steps: readonly Step[]) {
    const starts = new Set([0]);
    const addSet = (set: CharSet) => {
      for (let at = 0; at < set.length; at += 2) starts.add(set[at]!).add(set[at + 1]! + 1);
    };
    for (const step of steps) if (step.kind === "read") addSet(step.set);
    if (steps.some(({ kind }) => kind === "assert")) for (const set of [NEWLINE, WORD]) addSet(set);
    this.#starts = [...starts].sort((a, b) => a - b);
    this.size = this.#starts.length + 1;
    for (let code = 0; code < 128; code++) this.#ascii[code] = this.#find(code);
  }

  classOf(codePoint: number): number {
    return codePoint < 128 ? this.#ascii[codePoint]! : this.#find(codePoint);
  }

  /** A sample character of a class, for testing set membership. */
  sample(charClass: number): number {
    return this.#starts[charClass - 1]!;
  }

  #find(codePoint: number): number {
    let low = 0;
    let high = this.#starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#starts[middle]! <= codePoint) low = middle;
      else high = middle - 1;
    }
    return low + 1;
  }
}

/** The kind of character next to a position, as assertions see it. */
export type Side = "edge" | "newline" | "other" | "word";

/** Classifies a character for assertions. */
export function sideOf(codePoint: number): Side {
  if (codePoint === 10) return "newline";
  return includes(WORD, codePoint) ? "word" : "other";
}
