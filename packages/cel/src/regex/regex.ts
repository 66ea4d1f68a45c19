/**
 * Regular expressions that match in linear time: JavaScript's own can backtrack catastrophically (ReDoS).
 * `test` reads each character once, using a lazily built DFA. If that grows too large, and to find the
 * position of a match, the NFA is simulated (Pike VM).
 */

import { BoundedCache } from "@quorate/base";
import { CelError } from "../value/cel-error.ts";
import { spend, withinEffort } from "../value/effort.ts";
import { Alphabet, type Side, sideOf } from "./alphabet.ts";
import { parseRegex, RegexSyntaxError } from "./parse-regex.ts";
import { programOf } from "./program.ts";
import { Threads } from "./threads.ts";

/**
 * Bound: steps of all cached DFA states, a few hundred kilobytes. Beyond it the rest of the input is matched
 * without the table, and the next input starts a new one.
 */
const STEPS_MAX = 20_000;
/** The overhead of a state besides its steps. */
const STATE_STEPS = 50;

const MATCHED = 1;
const START = 2;
const DEAD = 3;

interface State {
  readonly steps: Int32Array;
  /** The kind of the preceding character. */
  readonly before: Side;
}

/** A compiled regular expression. */
export class Regex {
  readonly #alphabet: Alphabet;
  readonly #threads: Threads;
  /** By state and class: the next state, one of the constants, or 0 where it isn't known yet. */
  #table = new Int32Array(0);
  #states: State[] = [];
  #numbers = new Map<string, number>();
  #cachedSteps = 0;

  /** Throws RegexSyntaxError. */
  constructor(source: string) {
    const steps = programOf(parseRegex(source), source);
    this.#alphabet = new Alphabet(steps);
    this.#threads = new Threads(steps, this.#alphabet);
    this.#reset();
  }

  /** Whether the pattern matches anywhere in the string. */
  test(text: string): boolean | CelError {
    return withinEffort(() => this.#test(text));
  }

  #test(text: string): boolean {
    const alphabet = this.#alphabet;
    const width = alphabet.size;
    let state = START;
    for (let at = 0; at < text.length; at++) {
      let code = text.charCodeAt(at);
      if ((code & 0xfc00) === 0xd800) {
        code = text.codePointAt(at)!;
        if (code > 0xffff) at++;
      }
      const charClass = alphabet.classOf(code);
      const next = this.#table[state * width + charClass] || this.#advance(state, charClass);
      if (next === MATCHED) return true;
      if (next === DEAD) return false;
      if (this.#cachedSteps > STEPS_MAX) {
        this.#reset();
        return this.#threads.search(text, 0, true) !== undefined;
      }
      state = next;
    }
    return (this.#table[state * width] || this.#advance(state, 0)) === MATCHED;
  }

  /** The first match, or undefined. */
  find(text: string): string | undefined | CelError {
    return withinEffort(() => {
      const found = this.#threads.search(text, 0, false);
      return found && text.slice(found.start, found.end);
    });
  }

  /** All matches from left to right, without overlap; `limit` of them at most, where it isn't negative. */
  findAll(text: string, limit = -1): string[] | CelError {
    return withinEffort(() => this.#findAll(text, limit));
  }

  #findAll(text: string, limit: number): string[] {
    const found: string[] = [];
    let at = 0;
    let last = -1;
    while (at <= text.length && (limit < 0 || found.length < limit)) {
      const match = this.#threads.search(text, at, false);
      if (!match) break;
      const { start, end } = match;
      // An empty match right after the one before doesn't count.
      if (end > start || start !== last) found.push(text.slice(start, end));
      last = end;
      at = end > start ? end : end + (text.codePointAt(end)! > 0xffff ? 2 : 1);
    }
    return found;
  }

  #reset(): void {
    const none = new Int32Array(0);
    this.#states = [
      { steps: none, before: "edge" },
      { steps: none, before: "edge" },
    ];
    this.#numbers = new Map();
    this.#cachedSteps = 0;
    this.#table = new Int32Array(this.#alphabet.size * 8);
    this.#number(Int32Array.of(0), "edge");
    this.#number(none, "other");
  }

  #number(steps: Int32Array, before: Side): number {
    const key = steps.length === 0 ? "" : `${before}${steps.join()}`;
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#states.push({ steps, before }) - 1;
    this.#numbers.set(key, number);
    this.#cachedSteps += steps.length + STATE_STEPS;
    const needed = (number + 1) * this.#alphabet.size;
    if (needed > this.#table.length) {
      const larger = new Int32Array(needed * 2);
      larger.set(this.#table);
      this.#table = larger;
    }
    return number;
  }

  /** Fills in one entry of the table. */
  #advance(from: number, charClass: number): number {
    const { steps, before } = this.#states[from]!;
    const after = charClass === 0 ? "edge" : sideOf(this.#alphabet.sample(charClass));
    const reached = this.#threads.step(steps, before, after, charClass);
    // Making a state takes longer than a step.
    spend(steps.length * 10);
    const next = reached ? this.#number(reached, after) : MATCHED;
    this.#table[from * this.#alphabet.size + charClass] = next;
    return next;
  }
}

/** Bound: the most recent patterns that are cached. */
const CACHED_MAX = 200;
const kept = new BoundedCache<string, Regex | CelError>(CACHED_MAX);

/** Compiles a pattern, or returns its syntax error. */
export function compileRegex(source: string): Regex | CelError {
  const known = kept.touch(source);
  if (known) return known;
  let regex: Regex | CelError;
  try {
    regex = new Regex(source);
  } catch (error) {
    if (!(error instanceof RegexSyntaxError)) throw error;
    regex = new CelError(error.message);
  }
  kept.set(source, regex);
  return regex;
}
