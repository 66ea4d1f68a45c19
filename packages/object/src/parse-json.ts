/**
 * `JSON.parse` for API objects: all of int64 is exact (see `int64.ts`). A text without 16 digits in a row
 * costs one look at every 16th character more than `JSON.parse`.
 */
import { jsonInteger } from "./int64.ts";
import type { JsonValue } from "./kubernetes-object.ts";
import { replaceNumbers } from "./replace-numbers.ts";

/** 2^53 has 16 digits. */
const LONG_DIGITS = 16;
/** With its sign; longer integers are beyond int64. */
const INT64_LENGTH_MAX = 20;
const FLOAT = /[.eE]/;
/** An escape: a surrogate pair, half of one (captured), or any other. */
const ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]..|(ud[89a-f][\da-f]{2})|.)/gi;

/** Parses JSON that this server or kube-apiserver wrote. Throws a SyntaxError. */
export function parseJson(text: string): JsonValue {
  const value = JSON.parse(text) as JsonValue;
  return hasLongDigits(text) ? (withNumbers(text, value, exactNumber) as JsonValue) : value;
}

/** A number that no double holds; the message is Go's. */
export class NumberRangeError extends SyntaxError {
  constructor(literal: string) {
    super(`json: cannot unmarshal number ${literal.slice(0, 64)} into Go value of type float64`);
  }
}

/**
 * Parses JSON from a client or webhook as Go does: half a surrogate pair becomes U+FFFD, and `1e400` is a
 * NumberRangeError. `mayHaveFloats: false` saves a pass over a text in which no number has `.` or `e`.
 */
export function parseSentJson(sent: string, mayHaveFloats = true): JsonValue {
  const text = wellFormed(sent);
  const value = JSON.parse(text) as JsonValue;
  return mayHaveFloats || hasLongDigits(text) ? (withNumbers(text, value, finiteNumber) as JsonValue) : value;
}

/**
 * Go rejects `1.0` and `1e3` for a field of an integer type, though they are whole. Returns the value of
 * valid JSON with a symbol for each such number, whose description is its text; undefined if there is none.
 */
export function parseWholeFloats(text: string): unknown {
  const isWholeFloat = (literal: string) => FLOAT.test(literal) && Number.isInteger(Number(literal));
  if (replaceNumbers(text, (literal) => (isWholeFloat(literal) ? "" : undefined)) === text) return undefined;
  return withNumbers(text, undefined, (literal) =>
    isWholeFloat(literal) ? Symbol(literal) : exactNumber(literal),
  );
}

function wellFormed(text: string): string {
  if (!text.includes("\\u") || !/\\ud/i.test(text)) return text;
  return text.replace(ESCAPE, (whole, half?: string) => (half === undefined ? whole : "\\ufffd"));
}

function hasLongDigits(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let start = at;
    while (start > 0 && isDigit(text.charCodeAt(start - 1))) start--;
    while (at + 1 < text.length && isDigit(text.charCodeAt(at + 1))) at++;
    if (at - start + 1 >= LONG_DIGITS) return true;
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/** The value of a number beyond ±2^53; undefined for all others. */
function exactNumber(literal: string): number | bigint | undefined {
  const near = Number(literal);
  if (Math.abs(near) <= Number.MAX_SAFE_INTEGER) return undefined;
  const isInteger = literal.length <= INT64_LENGTH_MAX && !FLOAT.test(literal);
  return isInteger ? jsonInteger(BigInt(literal)) : near;
}

function finiteNumber(literal: string): number | bigint | undefined {
  if (!Number.isFinite(Number(literal))) throw new NumberRangeError(literal);
  return exactNumber(literal);
}

/**
 * Parses `text` with the values that `read` gives for its numbers; `parsed` if it gives none. Each is
 * written as a placeholder from 2^53 on, which is unambiguous because `read` takes all numbers of that size.
 */
function withNumbers(text: string, parsed: unknown, read: (literal: string) => unknown): unknown {
  const values: unknown[] = [];
  const marked = replaceNumbers(text, (literal) => {
    const value = read(literal);
    return value === undefined ? undefined : String(2 ** 53 + 2 * (values.push(value) - 1));
  });
  if (values.length === 0) return parsed;
  const root = { value: JSON.parse(marked) as unknown };
  const waiting: Record<string, unknown>[] = [root];
  for (let holder = waiting.pop(); holder !== undefined; holder = waiting.pop()) {
    for (const key of Object.keys(holder)) {
      const inner = holder[key];
      if (typeof inner === "number" && inner >= 2 ** 53) holder[key] = values[(inner - 2 ** 53) / 2];
      else if (typeof inner === "object" && inner !== null) waiting.push(inner as Record<string, unknown>);
    }
  }
  return root.value;
}
