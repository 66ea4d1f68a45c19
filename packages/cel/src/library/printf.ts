/**
 * `'%s is %d'.format([...])`: the clauses of a format, and how each formats a value. The parser is shared by
 * the compiler, which checks literal formats against the types of their arguments.
 */

import { lookupTable } from "@quorate/base";
import { goQuote } from "@quorate/object";
import { CelError } from "../value/cel-error.ts";
import { entryOf, isMap, type JsonObject, keysOf, type MapValue } from "../value/collection.ts";
import { fixedText } from "../value/decimal-text.ts";
import { spend, spendOn } from "../value/effort.ts";
import { type Double, doubleValue, isDouble, isInt, Uint } from "../value/number.ts";
import { compareText } from "../value/text.ts";
import { Duration, Timestamp } from "../value/time.ts";
import { typeOf } from "../value/type-of.ts";
import { toText } from "./conversions.ts";

/** Bound: digits after the point; a double has none that differ beyond it. */
const PRECISION_MAX = 1100;
const PRECISION = 6;

/** What follows a `%`. */
export interface Clause {
  readonly verb: "b" | "d" | "e" | "f" | "o" | "s" | "X" | "x";
  readonly precision: number;
}

/** An invalid format; `argument` is the offending one, if any. */
export class FormatError extends Error {
  readonly argument: number | undefined;

  constructor(message: string, argument?: number) {
    super(message);
    this.argument = argument;
  }
}

/** Each clause's error message for a value that it can't format. */
export const CLAUSE_ERRORS: Readonly<Record<Clause["verb"], string>> = {
  b: "only integers and bools can be formatted as binary",
  d: "decimal clause can only be used on integers",
  e: "scientific clause can only be used on doubles",
  f: "fixed-point clause can only be used on doubles",
  o: "octal clause can only be used on integers",
  s:
    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, " +
    "durations, and timestamps",
  X: "only integers, byte buffers, and strings can be formatted as hex",
  x: "only integers, byte buffers, and strings can be formatted as hex",
};

const CLAUSE = /%(?:%|(?:\.(\d*))?(.?))/su;

/** The format with each clause replaced by the result of `write`; throws FormatError. */
export function interpolate(
  format: string,
  count: number,
  write: (at: number, clause: Clause) => string,
): string {
  let text = "";
  let rest = format;
  for (let at = 0; ; at++) {
    const match = CLAUSE.exec(rest);
    if (!match) return text + rest;
    const [whole, digits, verb = ""] = match;
    text += rest.slice(0, match.index);
    rest = rest.slice(match.index + whole.length);
    if (whole === "%%") {
      text += "%";
      at--;
      continue;
    }
    if (at >= count) throw new FormatError(`index ${at} out of range`);
    if (whole === "%") throw new FormatError("unexpected end of string");
    text += write(at, { verb: verb as Clause["verb"], precision: precisionOf(digits, verb) });
  }
}

function precisionOf(digits: string | undefined, verb: string): number {
  const reject = (why: string) => new FormatError(`could not parse formatting clause: ${why}`);
  if (digits !== undefined && verb === "") {
    throw reject("error while parsing precision: could not find end of precision specifier");
  }
  if (digits === "") {
    const why = 'strconv.Atoi: parsing "": invalid syntax';
    throw reject(`error while parsing precision: error while converting precision to integer: ${why}`);
  }
  if (Number(digits) > PRECISION_MAX) {
    const why = `precision ${digits} exceeds maximum allowed precision ${PRECISION_MAX}`;
    throw reject(`error while parsing precision: ${why}`);
  }
  if (!Object.hasOwn(CLAUSE_ERRORS, verb)) throw reject(`unrecognized formatting clause "${verb}"`);
  return digits === undefined ? PRECISION : Number(digits);
}

/** `format` at run time. */
export function format(text: string, values: readonly unknown[]): string | CelError {
  try {
    return interpolate(text, values.length, (at, clause) => writeClause(values[at], clause));
  } catch (error) {
    if (error instanceof FormatError) return new CelError(error.message);
    throw error;
  }
}

function failed(message: string): FormatError {
  return new FormatError(`error during formatting: ${message}`);
}

function writeClause(value: unknown, { verb, precision }: Clause): string {
  const text = WRITERS[verb](value, precision);
  if (text === undefined) throw failed(`${CLAUSE_ERRORS[verb]}, was given ${typeOf(value).name}`);
  return text;
}

const SPECIAL: Readonly<Record<string, number>> = lookupTable({ Infinity, "-Infinity": -Infinity, NaN });

/** A double, or one of the three strings for NaN and the infinities. */
function asDouble(value: unknown): number | undefined {
  if (typeof value === "string") return SPECIAL[value];
  return isDouble(value) ? doubleValue(value as number | Double) : undefined;
}

function specialText(value: number): string | undefined {
  if (Number.isNaN(value)) return "NaN";
  return Number.isFinite(value) ? undefined : value > 0 ? "∞" : "-∞";
}

function wholeOf(value: unknown): number | bigint | undefined {
  if (value instanceof Uint) return value.value;
  return isInt(value) ? value : undefined;
}

/** Compat: digits are grouped, as in cel-go's English locale. */
function fixed(value: unknown, precision: number): string | undefined {
  const number = asDouble(value);
  if (number === undefined) return undefined;
  const [whole, fraction] = fixedText(Number.isFinite(number) ? number : 0, precision).split(".") as [
    string,
    string?,
  ];
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return specialText(number) ?? (fraction === undefined ? grouped : `${grouped}.${fraction}`);
}

const SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/** Compat: cel-go treats the precision as a width, and always writes six digits. */
function scientific(value: unknown, precision: number): string | undefined {
  const number = asDouble(value);
  if (number === undefined) return undefined;
  const special = specialText(number);
  if (special) return special.padStart(precision);
  const [digits, exponent] = number.toExponential(PRECISION).split("e") as [string, string];
  const raised = exponent
    .slice(1)
    .padStart(2, "0")
    .replace(/\d/g, (digit) => SUPERSCRIPTS[Number(digit)]!);
  return `${digits}×10${exponent.startsWith("-") ? "⁻" : ""}${raised}`.padStart(precision);
}

function hexadecimal(value: unknown): string | undefined {
  if (typeof value === "string" || value instanceof Uint8Array)
    return Buffer.from(value as string).toString("hex");
  return wholeOf(value)?.toString(16);
}

const WRITERS: Readonly<Record<Clause["verb"], (value: unknown, precision: number) => string | undefined>> = {
  b: (value) => (typeof value === "boolean" ? String(Number(value)) : wholeOf(value)?.toString(2)),
  d: (value) => wholeOf(value)?.toString(),
  e: scientific,
  f: fixed,
  o: (value) => wholeOf(value)?.toString(8),
  s: plainText,
  X: (value) => hexadecimal(value)?.toUpperCase(),
  x: hexadecimal,
};

/** `%s`, which accepts everything except opaque values of other libraries. */
export function plainText(value: unknown): string | undefined {
  if (typeof value === "string") return value;
  if (Array.isArray(value) || isMap(value)) return innerText(value);
  const { kind } = typeOf(value);
  if (kind === "opaque" || kind === "struct") return undefined;
  const text = toText(value);
  if (text instanceof CelError) throw failed(`could not convert argument "${text.message}" to string`);
  return text;
}

/** A value within a list or map: strings quoted, times as constructor calls. */
function innerText(value: unknown): string {
  spend(50);
  spendOn(value);
  if (typeof value === "string") return goQuote(value);
  if (Array.isArray(value)) return `[${value.map(innerText).join(", ")}]`;
  if (isMap(value)) return mapText(value);
  if (isDouble(value)) {
    const number = doubleValue(value);
    return Number.isFinite(number) ? fixedText(number, PRECISION) : `"${toText(number)}"`;
  }
  if (value instanceof Timestamp) return `timestamp("${value}")`;
  if (value instanceof Duration) return `duration("${value}")`;
  const text = plainText(value);
  if (text === undefined) throw failed(`no formatting function for ${typeOf(value).name}`);
  return value instanceof Uint8Array ? `b${goQuote(text)}` : text;
}

function mapText(map: MapValue | JsonObject): string {
  const entries = keysOf(map).map((key) => {
    if (isDouble(key)) throw failed(`no formatting function for map key of type double`);
    return [innerText(key), innerText(entryOf(map, key))] as const;
  });
  entries.sort(([a], [b]) => compareText(a, b));
  return `{${entries.map(([key, value]) => `${key}:${value}`).join(", ")}}`;
}
