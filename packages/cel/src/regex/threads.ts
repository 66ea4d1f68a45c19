/**
 * The Pike VM: the steps of a program that are active at one input position, in priority order. Arrays are
 * allocated once for a program, never while matching.
 */
import { spend } from "../value/effort.ts";
import { type Alphabet, type Side, sideOf } from "./alphabet.ts";
import { includes } from "./char-set.ts";
import type { Assertion } from "./parse-regex.ts";
import type { Step } from "./program.ts";

/** Where a match begins and ends, in UTF-16 units. */
export interface Match {
  readonly start: number;
  readonly end: number;
}

function holds(assertion: Assertion, before: Side, after: Side): boolean {
  switch (assertion) {
    case "text start":
      return before === "edge";
    case "text end":
      return after === "edge";
    case "line start":
      return before === "edge" || before === "newline";
    case "line end":
      return after === "edge" || after === "newline";
    case "word boundary":
      return (before === "word") !== (after === "word");
    case "no word boundary":
      return (before === "word") === (after === "word");
  }
}

/** A program with its working space. */
export class Threads {
  readonly #steps: readonly Step[];
  readonly #alphabet: Alphabet;
  /** By step: the classes that it reads. */
  readonly #reads: readonly (Uint8Array | undefined)[];
  /** Whether a match can begin at the start of the input only. */
  readonly #isAnchored: boolean;
  /** When a step was last reached, to skip duplicates at one position. */
  readonly #marks: Uint32Array;
  readonly #waiting: Int32Array;
  readonly #waitingStarts: Int32Array;
  #alive: Int32Array;
  #aliveStarts: Int32Array;
  #next: Int32Array;
  #nextStarts: Int32Array;
  #mark = 0;

  constructor(steps: readonly Step[], alphabet: Alphabet) {
    this.#steps = steps;
    this.#alphabet = alphabet;
    const known = new Map<readonly number[], Uint8Array>();
    this.#reads = steps.map((step) => {
      if (step.kind !== "read") return undefined;
      let classes = known.get(step.set);
      if (!classes) {
        classes = new Uint8Array(alphabet.size);
        for (let at = 1; at < classes.length; at++) {
          classes[at] = Number(includes(step.set, alphabet.sample(at)));
        }
        known.set(step.set, classes);
      }
      return classes;
    });
    const [first] = steps;
    this.#isAnchored = first?.kind === "assert" && first.assertion === "text start";
    const count = steps.length + 1;
    this.#marks = new Uint32Array(count);
    this.#waiting = new Int32Array(count * 3);
    this.#waitingStarts = new Int32Array(count * 3);
    [this.#alive, this.#aliveStarts] = [new Int32Array(count), new Int32Array(count)];
    [this.#next, this.#nextStarts] = [new Int32Array(count), new Int32Array(count)];
  }

  /** The active steps after a character of a class; undefined if there was a match before it. */
  step(steps: Int32Array, before: Side, after: Side, charClass: number): Int32Array | undefined {
    this.#alive.set(steps);
    const count = this.#read(steps.length, before, after, charClass);
    if (count < 0) return undefined;
    const reached = this.#next.slice(0, count);
    // A match may begin at every position.
    return this.#isAnchored || charClass === 0 || reached.includes(0)
      ? reached
      : Int32Array.of(...reached, 0);
  }

  /**
   * The leftmost match from a position on, the one that the pattern prefers. With `isAnyEnough` its ends may
   * be those of another.
   */
  search(text: string, from: number, isAnyEnough: boolean): Match | undefined {
    let best: Match | undefined;
    let before: Side = from === 0 ? "edge" : sideOf(text.codePointAt(from - 1)!);
    let count = 0;
    for (let place = from; ; ) {
      const code = place < text.length ? text.codePointAt(place)! : -1;
      const after = code < 0 ? "edge" : sideOf(code);
      if (!best && (place === 0 || !this.#isAnchored)) {
        this.#alive[count] = 0;
        this.#aliveStarts[count++] = place;
      }
      spend(count + 1);
      const alive = this.#read(count, before, after, code < 0 ? 0 : this.#alphabet.classOf(code));
      if (alive < 0) best = { start: this.#matchStart, end: place };
      if (best && isAnyEnough) return best;
      count = alive < 0 ? -alive - 1 : alive;
      [this.#alive, this.#next] = [this.#next, this.#alive];
      [this.#aliveStarts, this.#nextStarts] = [this.#nextStarts, this.#aliveStarts];
      if (code < 0 || (count === 0 && (best || this.#isAnchored))) return best;
      before = after;
      place += code > 0xffff ? 2 : 1;
    }
  }

  #matchStart = 0;

  /**
   * Advances `alive` into `next` and returns the count. A thread that matches cuts off all of lower priority:
   * the result is then `-1 - count`, and `#matchStart` has its start.
   */
  #read(count: number, before: Side, after: Side, charClass: number): number {
    const mark = ++this.#mark;
    const waiting = this.#waiting;
    const starts = this.#waitingStarts;
    let found = 0;
    for (let thread = 0; thread < count; thread++) {
      let top = 1;
      waiting[0] = this.#alive[thread]!;
      starts[0] = this.#aliveStarts[thread]!;
      while (top > 0) {
        const at = waiting[--top]!;
        const start = starts[top]!;
        if (this.#marks[at] === mark) continue;
        this.#marks[at] = mark;
        const step = this.#steps[at]!;
        if (step.kind === "read") {
          if (this.#reads[at]![charClass] === 0) continue;
          this.#next[found] = at + 1;
          this.#nextStarts[found++] = start;
        } else if (step.kind === "done") {
          this.#matchStart = start;
          return -1 - found;
        } else if (step.kind === "fork") {
          waiting[top] = step.other;
          starts[top++] = start;
          waiting[top] = step.next;
          starts[top++] = start;
        } else if (holds(step.assertion, before, after)) {
          waiting[top] = at + 1;
          starts[top++] = start;
        }
      }
    }
    return found;
  }
}
