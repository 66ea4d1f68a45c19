/**
 * Parses RE2 syntax as Go's regexp package does, with its errors. Without back-references and look-around,
 * every pattern can be matched in linear time.
 */

import { lookupTable } from "@quorate/base";
import {
  ANY,
  ANY_BUT_NEWLINE,
  type CharSet,
  CODE_POINT_MAX,
  foldCase,
  negate,
  PERL,
  POSIX,
  unicodeProperty,
  union,
} from "./char-set.ts";

/** A zero-width assertion. */
export type Assertion =
  | "line end"
  | "line start"
  | "no word boundary"
  | "text end"
  | "text start"
  | "word boundary";

/** A regular expression as a tree. */
export type Pattern =
  | { readonly kind: "empty" }
  | { readonly kind: "set"; readonly set: CharSet }
  | { readonly kind: "assertion"; readonly assertion: Assertion }
  | { readonly kind: "sequence" | "choice"; readonly parts: readonly Pattern[] }
  | {
      readonly kind: "repeat";
      readonly part: Pattern;
      readonly min: number;
      /** Infinity where there is no limit. */
      readonly max: number;
      readonly isLazy: boolean;
      /** `max` of it and of the counted repeats inside, as a product. */
      readonly times: number;
    };

/** An invalid pattern; the message is cel-go's. */
export class RegexSyntaxError extends Error {
  constructor(problem: string, part: string) {
    super(`error parsing regexp: ${problem}: \`${part}\``);
  }
}

interface Flags {
  readonly i: boolean;
  readonly m: boolean;
  readonly s: boolean;
  readonly U: boolean;
}

const NESTING_MAX = 1000;
const REPEAT_MAX = 1000;
const ESCAPES: Readonly<Record<string, number>> = lookupTable({ a: 7, f: 12, t: 9, n: 10, r: 13, v: 11 });
const NO_CLASS_RANGE = "invalid character class range";

/** Parses a pattern; throws RegexSyntaxError. */
export function parseRegex(source: string): Pattern {
  const parser = new RegexParser(source);
  return parser.parseAll();
}

class RegexParser {
  readonly #source: string;
  #at = 0;
  #depth = 0;
  #flags: Flags = { i: false, m: false, s: false, U: false };

  constructor(source: string) {
    this.#source = source;
  }

  parseAll(): Pattern {
    const pattern = this.#choice();
    if (this.#at < this.#source.length) throw new RegexSyntaxError("unexpected )", this.#source);
    return pattern;
  }

  #fail(problem: string, from: number, to = this.#at): never {
    throw new RegexSyntaxError(problem, this.#source.slice(from, to));
  }

  #take(text: string): boolean {
    if (!this.#source.startsWith(text, this.#at)) return false;
    this.#at += text.length;
    return true;
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#source);
    if (match) this.#at += match[0].length;
    return match;
  }

  #codePoint(): number {
    const code = this.#source.codePointAt(this.#at)!;
    this.#at += code > 0xffff ? 2 : 1;
    return code;
  }

  #choice(): Pattern {
    if (++this.#depth > NESTING_MAX) this.#fail("expression nests too deeply", 0, this.#source.length);
    const flags = this.#flags;
    const parts = [this.#sequence()];
    while (this.#take("|")) parts.push(this.#sequence());
    this.#flags = flags;
    this.#depth--;
    return parts.length === 1 ? parts[0]! : { kind: "choice", parts };
  }

  #sequence(): Pattern {
    const parts: Pattern[] = [];
    while (this.#at < this.#source.length && !"|)".includes(this.#source[this.#at]!)) {
      const from = this.#at;
      if (this.#take("\\Q")) parts.push(...this.#quoted());
      else if (this.#match(/[*+?]/y)) this.#fail("missing argument to repetition operator", from);
      else {
        const atom = this.#atom();
        if (atom) parts.push(this.#repeated(atom));
      }
    }
    return parts.length === 1 ? parts[0]! : { kind: "sequence", parts };
  }

  #quoted(): Pattern[] {
    const end = this.#source.indexOf("\\E", this.#at);
    const text = this.#source.slice(this.#at, end < 0 ? undefined : end);
    this.#at = end < 0 ? this.#source.length : end + 2;
    return Array.from(text, (char) => this.#char(char.codePointAt(0)!));
  }

  #repeated(atom: Pattern): Pattern {
    let part = atom;
    let before = -1;
    for (;;) {
      const from = this.#at;
      const match = this.#match(/([*+?])|\{(\d+)(?:(,)(\d*))?\}/y);
      if (!match) return part;
      const isLazy = this.#take("?") !== this.#flags.U;
      if (before >= 0) this.#fail("invalid nested repetition operator", before);
      before = from;
      const [whole, sign, least, comma, most] = match;
      const min = sign ? Number(sign === "+") : Number(least);
      const unlimited = sign ? sign !== "?" : comma !== undefined && most === "";
      const max = unlimited ? Infinity : sign ? 1 : Number(comma ? most : least);
      const isTooMany = min > REPEAT_MAX || (max > REPEAT_MAX && !unlimited);
      if (isTooMany || max < min) this.#fail("invalid repeat count", from, from + whole.length);
      const times = Math.max(unlimited ? min : max, 1) * repeats(part);
      part = { kind: "repeat", part, min, max, isLazy, times };
      if (!sign && times > REPEAT_MAX) this.#fail("invalid repeat count", from, from + whole.length);
    }
  }

  #char(code: number): Pattern {
    const set = [code, code];
    return { kind: "set", set: this.#flags.i ? foldCase(set) : set };
  }

  #assertion(assertion: Assertion): Pattern {
    return { kind: "assertion", assertion };
  }

  /** One repeatable atom; undefined for a group that only sets flags. */
  #atom(): Pattern | undefined {
    const from = this.#at;
    const code = this.#codePoint();
    switch (String.fromCodePoint(code)) {
      case "(":
        return this.#group(from);
      case "[":
        return this.#class(from);
      case ".":
        return { kind: "set", set: this.#flags.s ? ANY : ANY_BUT_NEWLINE };
      case "^":
        return this.#assertion(this.#flags.m ? "line start" : "text start");
      case "$":
        return this.#assertion(this.#flags.m ? "line end" : "text end");
      case "\\":
        return this.#escape(from);
      default:
        return this.#char(code);
    }
  }

  #group(from: number): Pattern | undefined {
    if (this.#take("?")) {
      if (!this.#match(/P?<[A-Za-z0-9_]+>/y)) {
        const bad = this.#match(/P?<[^>]*>?/y);
        if (bad) this.#fail("invalid named capture", from, bad[0].endsWith(">") ? this.#at : undefined);
        const flags = this.#match(/([imsU]*)(?:-([imsU]+))?([:)])/y);
        if (!flags) {
          this.#match(/[^:)]*[:)]?/y);
          this.#fail("invalid or unsupported Perl syntax", from, Math.min(this.#at, from + 3));
        }
        const [, on = "", off = "", end] = flags;
        const changed = { ...this.#flags };
        for (const flag of on) changed[flag as keyof Flags] = true;
        for (const flag of off) changed[flag as keyof Flags] = false;
        if (end === ")") {
          this.#flags = changed;
          return undefined;
        }
        const outer = this.#flags;
        this.#flags = changed;
        const inner = this.#inGroup();
        this.#flags = outer;
        return inner;
      }
    }
    return this.#inGroup();
  }

  #inGroup(): Pattern {
    const inner = this.#choice();
    if (!this.#take(")")) throw new RegexSyntaxError("missing closing )", this.#source);
    return inner;
  }

  #escape(from: number): Pattern {
    if (this.#at >= this.#source.length) {
      throw new RegexSyntaxError("trailing backslash at end of expression", "");
    }
    const assertions = { A: "text start", z: "text end", b: "word boundary", B: "no word boundary" } as const;
    const letter = this.#source[this.#at] as keyof typeof assertions;
    if (Object.hasOwn(assertions, letter)) {
      this.#at++;
      return this.#assertion(assertions[letter]);
    }
    const set = this.#escapedSet(from);
    return set ? { kind: "set", set } : this.#char(this.#escapedCodePoint(from));
  }

  /** `\d`, `\pL`, `\p{Greek}` and their opposites, past the backslash. */
  #escapedSet(from: number): CharSet | undefined {
    const perl = this.#match(/[dswDSW]/y)?.[0];
    if (perl) {
      const set = PERL[perl.toLowerCase()]!;
      return perl === perl.toLowerCase() ? set : negate(set);
    }
    const match = this.#match(/([pP])(?:\{(\^?)([^}]*)\}|([^{]))/y);
    if (!match) return undefined;
    const [, letter, caret, long, short] = match;
    const found = unicodeProperty(long ?? short!);
    if (!found) this.#fail(NO_CLASS_RANGE, from);
    const set = this.#flags.i ? foldCase(found) : found;
    return (letter === "P") !== (caret === "^") ? negate(set) : set;
  }

  #escapedCodePoint(from: number): number {
    const octal = this.#match(/0[0-7]{0,2}|[1-7][0-7]{1,2}/y);
    if (octal) return Number.parseInt(octal[0], 8);
    const hex = this.#match(/x(?:([0-9a-fA-F]{2})|\{([0-9a-fA-F]+)\})/y);
    if (hex) {
      const code = Number.parseInt(hex[1] ?? hex[2]!, 16);
      if (code <= CODE_POINT_MAX) return code;
      this.#fail("invalid escape sequence", from);
    }
    const code = this.#codePoint();
    const char = String.fromCodePoint(code);
    if (code < 0x80 && !/[A-Za-z0-9]/.test(char)) return code;
    return (
      (Object.hasOwn(ESCAPES, char) ? ESCAPES[char] : undefined) ??
      this.#fail("invalid escape sequence", from)
    );
  }

  #class(from: number): Pattern {
    const isNegated = this.#take("^");
    const sets: CharSet[] = [];
    for (let isFirst = true; isFirst || !this.#take("]"); isFirst = false) {
      if (this.#at >= this.#source.length) this.#fail("missing closing ]", from, this.#source.length);
      sets.push(this.#classItem());
    }
    let set = union(...sets);
    if (this.#flags.i) set = foldCase(set);
    return { kind: "set", set: isNegated ? negate(set) : set };
  }

  #classItem(): CharSet {
    const from = this.#at;
    const posix = this.#match(/\[:(\^?)([^\]]*?):\]/y);
    if (posix) {
      const set = Object.hasOwn(POSIX, posix[2]!) ? POSIX[posix[2]!] : undefined;
      if (!set) this.#fail(NO_CLASS_RANGE, from);
      return posix[1] ? negate(set) : set;
    }
    if (this.#source[this.#at] === "\\") {
      this.#at++;
      const set = this.#escapedSet(from);
      if (set) return set;
      this.#at = from;
    }
    const low = this.#classCodePoint();
    const isRange = this.#source[this.#at] === "-" && !["]", undefined].includes(this.#source[this.#at + 1]);
    if (!isRange) return [low, low];
    this.#at++;
    const high = this.#classCodePoint();
    if (high < low) this.#fail(NO_CLASS_RANGE, from);
    return [low, high];
  }

  #classCodePoint(): number {
    const from = this.#at;
    const code = this.#codePoint();
    if (code !== 0x5c) return code;
    if (this.#at >= this.#source.length) {
      throw new RegexSyntaxError("trailing backslash at end of expression", "");
    }
    return this.#escapedCodePoint(from);
  }
}

/** The product of nested counted repeats, which the repeat nodes cache. */
function repeats(pattern: Pattern): number {
  if (pattern.kind === "repeat") return pattern.times;
  if (!("parts" in pattern)) return 1;
  return pattern.parts.reduce((most, part) => Math.max(most, repeats(part)), 1);
}
