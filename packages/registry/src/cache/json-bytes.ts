/**
 * Finds a value in the bytes of an object without decoding the rest: a selector over a hundred thousand
 * objects costs microseconds each, not a parse of each. The bytes are valid JSON, with no white space around
 * the members that are searched.
 */

import { BoundedCache } from "@quorate/base";
import { objectJson, parseJson } from "@quorate/object";
import { isAt } from "./stored-bytes.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;

/** Longer strings are skipped by a call into Node, which costs as much as this many bytes. */
const SHORT_STRING = 64;

/** A path of member names, prepared for searching. */
class JsonPath {
  /** The one copy of the string that all objects share. */
  readonly text: string;
  readonly #names: readonly string[];
  readonly #keys: readonly Buffer[];

  constructor(text: string) {
    this.text = text;
    this.#names = text.split(".");
    this.#keys = this.#names.map((name) => Buffer.from(objectJson(name)));
  }

  /** The offset of the value in the document `json`; -1 if it is absent. */
  offsetIn(json: Buffer): number {
    let at = 0;
    for (let i = 0; i < this.#keys.length && at >= 0; i++) at = this.#member(json, at, i);
    return at;
  }

  #member(json: Buffer, object: number, depth: number): number {
    if (json[object] !== OPEN_BRACE) return -1;
    const key = this.#keys[depth]!;
    for (let at = object + 1; json[at] === QUOTE; at++) {
      if (isAt(json, key, at)) return at + key.length + 1;
      const colon = stringEnd(json, at);
      if (isEscaped(json, at, colon) && parseJson(json.toString("utf8", at, colon)) === this.#names[depth]) {
        return colon + 1;
      }
      at = valueEnd(json, colon + 1);
      if (json[at] !== COMMA) break;
    }
    return -1;
  }
}

/** Bound: paths come from the selectable fields of kinds. */
const paths = new BoundedCache<string, JsonPath>(1_000);

/** The path of member names separated by dots. */
export function pathOf(text: string): JsonPath {
  let path = paths.get(text);
  if (path === undefined) {
    path = new JsonPath(text);
    paths.set(text, path);
  }
  return path;
}

/** Whether the string between two offsets has an escape. */
export function isEscaped(json: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if (json[at] === BACKSLASH) return true;
  return false;
}

/** The offset after the closing quote of the string that begins at `start`. */
export function stringEnd(json: Buffer, start: number): number {
  let at = start + 1;
  for (const end = Math.min(json.length, start + SHORT_STRING); at < end; at++) {
    const byte = json[at];
    if (byte === QUOTE) return at + 1;
    if (byte === BACKSLASH) at++;
  }
  for (at = json.indexOf(QUOTE, at); at >= 0; at = json.indexOf(QUOTE, at + 1)) {
    let slashes = 0;
    while (json[at - 1 - slashes] === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return at + 1;
  }
  return json.length;
}

/** The offset after the value that begins at `start`. */
export function valueEnd(json: Buffer, start: number): number {
  let depth = 0;
  for (let at = start; at < json.length; at++) {
    const byte = json[at];
    if (byte === QUOTE) {
      at = stringEnd(json, at) - 1;
      if (depth === 0) return at + 1;
    } else if (byte === OPEN_BRACE || byte === OPEN_BRACKET) depth++;
    else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) {
      // After a number or a literal, the bracket belongs to the enclosing value.
      if (depth === 0) return at;
      if (--depth === 0) return at + 1;
    } else if (byte === COMMA && depth === 0) return at;
  }
  return json.length;
}
