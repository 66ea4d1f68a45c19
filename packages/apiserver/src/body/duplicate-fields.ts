/**
 * Finds duplicate keys in JSON objects, of which `JSON.parse` silently keeps the last. The usual body has
 * none, which comparing two counts shows: members in the source and keys in the parsed value. Only if they
 * differ is the source scanned with paths.
 *
 *   {"data":{"a":1,"a":2}}  ->  ["data.a"]
 */
import { parseJson, stringEnd } from "@quorate/object";

/** Bound: kube-apiserver reports no more than this. */
const REPORTED_MAX = 100;

/**
 * Paths of duplicate keys in document order, each once. `text` must be valid JSON and `value` what it parses
 * to, `members` the count from `requireShallow`.
 */
export function duplicateFields(text: string, value: unknown, members: number): string[] {
  return members === countKeys(value) ? [] : new DuplicateWalk(text).run();
}

function countKeys(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value) count += countKeys(item);
    return count;
  }
  for (const key in value) {
    count++;
    const inner = (value as Record<string, unknown>)[key];
    if (typeof inner === "object") count += countKeys(inner);
  }
  return count;
}

class DuplicateWalk {
  readonly #text: string;
  readonly #found = new Set<string>();
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  run(): string[] {
    this.#value("");
    return [...this.#found];
  }

  #value(path: string): void {
    const char = this.#skip();
    if (char === "{") this.#object(path);
    else if (char === "[") this.#array(path);
    else if (char === '"') this.#at = stringEnd(this.#text, this.#at) + 1;
    else while (this.#at < this.#text.length && !",]} \t\r\n".includes(this.#text[this.#at]!)) this.#at++;
  }

  #object(path: string): void {
    const keys = new Set<string>();
    this.#at++;
    while (this.#skip() !== "}") {
      const end = stringEnd(this.#text, this.#at);
      const key = parseJson(this.#text.slice(this.#at, end + 1)) as string;
      const field = path === "" ? key : `${path}.${key}`;
      if (keys.has(key) && this.#found.size < REPORTED_MAX) this.#found.add(field);
      keys.add(key);
      this.#at = end + 1;
      this.#skip();
      this.#at++;
      this.#value(field);
      if (this.#skip() === ",") this.#at++;
    }
    this.#at++;
  }

  #array(path: string): void {
    this.#at++;
    for (let index = 0; this.#skip() !== "]"; index++) {
      this.#value(`${path}[${index}]`);
      if (this.#skip() === ",") this.#at++;
    }
    this.#at++;
  }

  /** Skips white space and returns the next character. */
  #skip(): string | undefined {
    while (this.#at < this.#text.length && " \t\r\n".includes(this.#text[this.#at]!)) this.#at++;
    return this.#text[this.#at];
  }
}
