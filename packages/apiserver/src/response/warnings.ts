/**
 * The Warning headers of one answer: each text once, in UTF-8, and cut short where they are too many to be
 * sent whole, as the reference does.
 */

import { wireText } from "@quorate/http2";

/** Bound: characters of all texts of an answer; beyond it each is cut. */
const CHARACTERS_MAX = 4096;
/** What is left of a text that is cut. */
const CUT_CHARACTERS = 256;

/** Collects texts until the answer begins. */
export class Warnings {
  readonly #texts = new Set<string>();
  #length = 0;
  #isCut = false;

  /** Equal texts are said once. */
  add(text: string): void {
    if (text === "" || this.#texts.has(text) || (this.#isCut && this.#length >= CHARACTERS_MAX)) return;
    this.#texts.add(text);
    if (!this.#isCut && this.#length + lengthOf(text) > CHARACTERS_MAX) {
      this.#isCut = true;
      this.#length = 0;
      for (const one of this.#texts) this.#length += lengthOf(cut(one));
    } else this.#length += lengthOf(this.#isCut ? cut(text) : text);
  }

  /** A value for each header, its bytes as characters, which is how headers are given to a connection. */
  headers(): string[] {
    return Array.from(this.#texts, (text) => warningHeader(this.#isCut ? cut(text) : text));
  }
}

function lengthOf(text: string): number {
  // Most texts are short, and a very long one is too long however it is counted.
  const isClear = text.length <= CUT_CHARACTERS || text.length > 2 * CHARACTERS_MAX;
  return isClear ? text.length : Array.from(text).length;
}

function cut(text: string): string {
  if (text.length <= CUT_CHARACTERS) return text;
  return Array.from(text.slice(0, 2 * CUT_CHARACTERS))
    .slice(0, CUT_CHARACTERS)
    .join("");
}

/** RFC 7234 warn-code 299 with a quoted text; control characters, which no header carries, as escapes. */
function warningHeader(text: string): string {
  const quoted = text
    .toWellFormed()
    .replace(/[\\"]/g, "\\$&")
    .replace(/\p{Cc}/gu, encodeURIComponent);
  return wireText(`299 - "${quoted}"`);
}
