/**
 * Strings as Go's `%q` and encoding/json print it: kube-apiserver's messages carry both, and clients (and
 * tests of controllers) compare whole messages.
 */

import { lookupTable } from "@quorate/base";
import { objectJson } from "./object-json.ts";

/** Characters that have a short escape, with it. */
export const SHORT_ESCAPES: Readonly<Record<string, string>> = lookupTable({
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
  "\\": "\\\\",
  '"': '\\"',
});

const PLAIN = /^[ !#-[\]-~]*$/;
const ASCII = /^[ -~\b\f\n\r\t]*$/;
const ESCAPED = /["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu;

/** A string in double quotes, escaped as Go's strconv.Quote does. */
export function goQuote(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`;
  // JSON escapes these as Go does.
  if (ASCII.test(text)) return objectJson(text);
  return `"${text.replace(ESCAPED, (char) => SHORT_ESCAPES[char] ?? escapeRune(char.codePointAt(0)!))}"`;
}

function escapeRune(code: number): string {
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, "0")}`;
  if (code > 0xffff) return `\\U${code.toString(16).padStart(8, "0")}`;
  return `\\u${code.toString(16).padStart(4, "0")}`;
}

const HTML = /[<>&\u2028\u2029]/g;

/** JSON as encoding/json writes it: the HTML characters are escaped. Keys keep their order. */
export function goJson(value: unknown): string {
  const text = objectJson(value);
  return text.replace(HTML, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
