/** String functions. Positions count code points. */
import { SHORT_ESCAPES } from "@quorate/object";
import { CelError } from "../value/cel-error.ts";
import { codePointCount, isPlain, LENGTH_MAX, TOO_LONG } from "../value/text.ts";
import { declare } from "./declaration.ts";

type Int = number | bigint;

function outOfRange(at: Int): CelError {
  return new CelError(`index out of range: ${at}`);
}

/** A substring by code points. */
function slice(text: string, start: number, end?: number): string {
  return isPlain(text) ? text.slice(start, end) : Array.from(text).slice(start, end).join("");
}

function charAt(text: string, at: Int): unknown {
  const size = codePointCount(text);
  return at < 0 || at > size ? outOfRange(at) : slice(text, Number(at), Number(at) + 1);
}

function indexOf(text: string, part: string, from: Int = 0): unknown {
  if (from < 0) return outOfRange(from);
  const size = codePointCount(text);
  if (part === "") return from > size ? size : from;
  if (from >= size) return -1;
  const skipped = slice(text, 0, Number(from)).length;
  const at = text.indexOf(part, skipped);
  return at < 0 ? -1 : codePointCount(text.slice(0, at));
}

function lastIndexOf(text: string, part: string, from?: Int): unknown {
  const size = codePointCount(text);
  if (from === undefined) {
    if (part === "") return size;
    return size === 0 ? -1 : lastIndexOf(text, part, size - 1);
  }
  if (from < 0) return outOfRange(from);
  if (part === "") return from > size ? size : from;
  if (from >= size) return -1;
  const at = text.lastIndexOf(part, slice(text, 0, Number(from)).length);
  return at < 0 ? -1 : codePointCount(text.slice(0, at));
}

function substring(text: string, start: Int, end?: Int): unknown {
  if (end !== undefined && start > end) {
    return new CelError(`invalid substring range. start: ${start}, end: ${end}`);
  }
  const size = codePointCount(text);
  for (const at of [start, end ?? size]) if (at < 0 || at > size) return outOfRange(at);
  return slice(text, Number(start), end === undefined ? undefined : Number(end));
}

function replace(text: string, old: string, by: string, limit: Int = -1): unknown {
  const pieces = old === "" ? Array.from(text) : text.split(old);
  if (old === "") pieces.unshift("");
  const places = old === "" ? pieces.length : pieces.length - 1;
  const count = limit < 0 ? places : Math.min(Number(limit), places);
  if (text.length + count * by.length > LENGTH_MAX) return TOO_LONG;
  if (old === "") return pieces.map((piece, at) => piece + (at < count ? by : "")).join("");
  return (
    pieces.slice(0, count + 1).join(by) +
    pieces
      .slice(count + 1)
      .map((piece) => old + piece)
      .join("")
  );
}

function split(text: string, separator: string, limit: Int = -1): string[] {
  if (limit === 0) return [];
  const parts = separator === "" ? Array.from(text) : text.split(separator);
  if (limit < 0 || parts.length <= limit) return parts;
  const count = Number(limit) - 1;
  return [...parts.slice(0, count), parts.slice(count).join(separator)];
}

function join(texts: readonly string[], separator = ""): unknown {
  let size = separator.length * texts.length;
  for (const text of texts) {
    if (typeof text !== "string") return new CelError(`join: invalid input: ${text}`);
    size += text.length;
  }
  return size > LENGTH_MAX ? TOO_LONG : texts.join(separator);
}

/** Unicode white space, as Go trims it: without the byte order mark. */
const BLANKS = "[\\t-\\r \\x85\\xa0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000]";
const BLANK = new RegExp(BLANKS);

function trim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && BLANK.test(text[start]!)) start++;
  while (end > start && BLANK.test(text[end - 1]!)) end--;
  return text.slice(start, end);
}

/** In double quotes; only what has a short escape gets one. */
function quote(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is escaped
  return `"${text.toWellFormed().replace(/[\x07-\r"\\]/g, (char) => SHORT_ESCAPES[char]!)}"`;
}

/** Methods of strings, `join` and `strings.quote`. */
export const STRINGS = declare({
  "contains_string: (string).contains(string) -> bool": (text: string, part: string) => text.includes(part),
  "ends_with_string: (string).endsWith(string) -> bool": (text: string, part: string) => text.endsWith(part),
  "starts_with_string: (string).startsWith(string) -> bool": (text: string, part: string) =>
    text.startsWith(part),
  "string_char_at_int: (string).charAt(int) -> string": charAt,
  "string_index_of_string: (string).indexOf(string) -> int": indexOf,
  "string_index_of_string_int: (string).indexOf(string, int) -> int": indexOf,
  "string_last_index_of_string: (string).lastIndexOf(string) -> int": lastIndexOf,
  "string_last_index_of_string_int: (string).lastIndexOf(string, int) -> int": lastIndexOf,
  "string_lower_ascii: (string).lowerAscii() -> string": (text: string) =>
    text.replace(/[A-Z]+/g, (part) => part.toLowerCase()),
  "string_replace_string_string: (string).replace(string, string) -> string": replace,
  "string_replace_string_string_int: (string).replace(string, string, int) -> string": replace,
  "string_split_string: (string).split(string) -> list<string>": split,
  "string_split_string_int: (string).split(string, int) -> list<string>": split,
  "string_substring_int: (string).substring(int) -> string": substring,
  "string_substring_int_int: (string).substring(int, int) -> string": substring,
  "string_trim: (string).trim() -> string": trim,
  "string_upper_ascii: (string).upperAscii() -> string": (text: string) =>
    text.replace(/[a-z]+/g, (part) => part.toUpperCase()),
  "strings_quote: strings.quote(string) -> string": quote,
  "list_join: (list<string>).join() -> string": join,
  "list_join_string: (list<string>).join(string) -> string": join,
});
