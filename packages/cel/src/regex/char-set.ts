/**
 * Sets of code points as sorted, disjoint ranges `[low, high, low, high, ...]`, ends included: the
 * representation of character classes.
 */
import { lookupTable } from "@quorate/base";

/** Ranges of code points, see above. */
export type CharSet = readonly number[];

/** The last code point. */
export const CODE_POINT_MAX = 0x10ffff;
/** Every character. */
export const ANY: CharSet = [0, CODE_POINT_MAX];
/** What a dot matches. */
export const ANY_BUT_NEWLINE: CharSet = [0, 9, 11, CODE_POINT_MAX];
const DIGITS: CharSet = [0x30, 0x39];
const BLANKS: CharSet = [9, 10, 12, 13, 32, 32];
/** Letters, digits and `_`, ASCII only. */
export const WORD: CharSet = [0x30, 0x39, 0x41, 0x5a, 0x5f, 0x5f, 0x61, 0x7a];

/** `[[:name:]]`, ASCII only. */
export const POSIX: Readonly<Record<string, CharSet>> = lookupTable({
  alnum: [0x30, 0x39, 0x41, 0x5a, 0x61, 0x7a],
  alpha: [0x41, 0x5a, 0x61, 0x7a],
  ascii: [0, 0x7f],
  blank: [9, 9, 32, 32],
  cntrl: [0, 0x1f, 0x7f, 0x7f],
  digit: DIGITS,
  graph: [0x21, 0x7e],
  lower: [0x61, 0x7a],
  print: [0x20, 0x7e],
  punct: [0x21, 0x2f, 0x3a, 0x40, 0x5b, 0x60, 0x7b, 0x7e],
  space: [9, 13, 32, 32],
  upper: [0x41, 0x5a],
  word: WORD,
  xdigit: [0x30, 0x39, 0x41, 0x46, 0x61, 0x66],
});

/** `\d`, `\s`, `\w`, ASCII only. */
export const PERL: Readonly<Record<string, CharSet>> = lookupTable({ d: DIGITS, s: BLANKS, w: WORD });

/** Sorts ranges and joins those that touch. */
export function union(...sets: readonly CharSet[]): CharSet {
  const ranges: [number, number][] = [];
  for (const set of sets) for (let at = 0; at < set.length; at += 2) ranges.push([set[at]!, set[at + 1]!]);
  ranges.sort((a, b) => a[0] - b[0]);
  const joined: number[] = [];
  for (const [low, high] of ranges) {
    const last = joined.length - 1;
    if (last > 0 && low <= joined[last]! + 1) joined[last] = Math.max(joined[last]!, high);
    else joined.push(low, high);
  }
  return joined;
}

/** All code points that are not in a set. */
export function negate(set: CharSet): CharSet {
  const rest: number[] = [];
  let next = 0;
  for (let at = 0; at < set.length; at += 2) {
    if (set[at]! > next) rest.push(next, set[at]! - 1);
    next = set[at + 1]! + 1;
  }
  if (next <= CODE_POINT_MAX) rest.push(next, CODE_POINT_MAX);
  return rest;
}

/** Whether a code point is in a set. */
export function includes(set: CharSet, codePoint: number): boolean {
  for (let at = 0; at < set.length; at += 2) if (codePoint <= set[at + 1]!) return codePoint >= set[at]!;
  return false;
}

/** Every assigned code point but those for private use, in order; built lazily. */
let assigned: string | undefined;

function assignedText(): string {
  if (assigned === undefined) {
    const parts: string[] = [];
    for (let block = 0; block < 0xf0000; block += 0x1000) {
      if (block >= 0x40000 && block < 0xe0000) continue;
      const codes = Array.from({ length: 0x1000 }, (_, at) => block + at);
      parts.push(String.fromCodePoint(...codes.filter((code) => code < 0xd800 || code > 0xdfff)));
    }
    assigned = parts.join("");
  }
  return assigned;
}

const PRIVATE_USE: CharSet = [0xf0000, 0xffffd, 0x100000, 0x10fffd];
/** Bound: there are some 200 names. */
const properties = new Map<string, CharSet | undefined>();

/** `\p{name}`: a general category or a script; undefined where there is none of the name. */
export function unicodeProperty(name: string): CharSet | undefined {
  if (!properties.has(name)) properties.set(name, findProperty(name));
  return properties.get(name);
}

function findProperty(name: string): CharSet | undefined {
  if (name === "Any") return ANY;
  for (const property of [name.length <= 2 ? name : "", `Script=${name}`]) {
    if (!/^(?:Script=)?[A-Za-z_]+$/.test(property)) continue;
    let pattern: RegExp;
    try {
      pattern = new RegExp(`\\p{${property}}+`, "gu");
    } catch {
      continue;
    }
    const ranges: CharSet[] = [];
    for (const [run] of assignedText().matchAll(pattern)) ranges.push(runsOf(run));
    if (new RegExp(`\\p{${property}}`, "u").test("\u{f0000}")) ranges.push(PRIVATE_USE);
    return union(...ranges);
  }
  return undefined;
}

/** The ranges in a string of ascending code points. */
function runsOf(text: string): CharSet {
  const ranges: number[] = [];
  for (const char of text) {
    const code = char.codePointAt(0)!;
    if (code === ranges.at(-1)! + 1) ranges[ranges.length - 1] = code;
    else ranges.push(code, code);
  }
  return ranges;
}

/** Letters with more than one case, each with all its forms; built lazily. */
let cases: ReadonlyMap<number, readonly number[]> | undefined;

function caseForms(): ReadonlyMap<number, readonly number[]> {
  if (!cases) {
    const byUpper = new Map<string, number[]>();
    for (const [run] of assignedText().matchAll(/[\p{L}\p{M}\p{N}\p{S}]+/gu)) {
      for (const char of run) {
        const upper = char.toUpperCase();
        const lower = char.toLowerCase();
        if (upper === char && lower === char) continue;
        if (upper.length > 2 || (upper.length === 2 && char.length === 1)) continue;
        const forms = byUpper.get(upper) ?? [];
        byUpper.set(upper, [...forms, char.codePointAt(0)!]);
      }
    }
    byUpper.get("K")?.push(0x212a);
    byUpper.get("Å")?.push(0x212b);
    cases = new Map([...byUpper.values()].flatMap((forms) => forms.map((form) => [form, forms] as const)));
  }
  return cases;
}

/** The set with all forms of its letters. */
export function foldCase(set: CharSet): CharSet {
  const added: number[] = [];
  for (const [code, forms] of caseForms()) {
    if (includes(set, code)) for (const form of forms) added.push(form, form);
  }
  return union(set, added);
}
