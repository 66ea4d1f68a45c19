/**
 * The Warning headers of one response: deduplicated, in UTF-8, and truncated if they are too many to be sent
 * whole, as kube-apiserver does.
 */

import { wireText } from "@quorate/http2";

/** Bound: characters of all warnings of a response; beyond it each is truncated. */
const CHARACTERS_MAX = 4096;
/** The length of a truncated warning. */
const CUT_CHARACTERS = 256;

/** Collects warnings until the response begins. */
export class Warnings {
  readonly #texts = new Set<string>();
  #length = 0;
  #isCut = false;

  /** Duplicates are dropped. */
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
  // Most warnings are short, and a very long one is too long however it is counted.
  const isClear = text.length <= CUT_CHARACTERS || text.length > 2 * CHARACTERS_MAX;
  return isClear ? text.length : Array.from(text).length;
}

function cut(text: string): string {
  if (text.length <= CUT_CHARACTERS) return text;
  return Array.from(text.slice(0, 2 * CUT_CHARACTERS))
    .slice(0, CUT_CHARACTERS)
    .join("");
}

/** RFC 7234 warn-code 299 with a quoted string; control characters, which no header carries, as escapes. */
function warningHeader(text: string): string {
  const quoted = text
    .toWellFormed()
    .replace(/[\\"]/g, "\\$&")
    .replace(/\p{Cc}/gu, encodeURIComponent);
  return wireText(`299 - "${quoted}"`);
}
