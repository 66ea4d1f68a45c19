/** Quotes strings as JSON, faster than `JSON.stringify`: an event has a dozen. */
import { BoundedCache } from "@quorate/base";
import { objectJson } from "@quorate/object";

/** Printable ASCII but for quote and backslash. */
const PLAIN = /^[ !#-[\]-~]*$/;
/** Bound: cached strings, and the length of one. */
const WORDS_MAX = 1_000;
const WORD_LENGTH_MAX = 256;

const words = new BoundedCache<string, string>(WORDS_MAX);

/** What `JSON.stringify` gives. */
export function quoted(text: string): string {
  return PLAIN.test(text) ? `"${text}"` : objectJson(text);
}

/** The same, cached, for a string that recurs often. */
export function quotedWord(text: string): string {
  if (text.length > WORD_LENGTH_MAX) return objectJson(text);
  let known = words.get(text);
  if (known === undefined) {
    known = objectJson(text);
    words.set(text, known);
  }
  return known;
}
