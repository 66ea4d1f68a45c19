/** Sets of JSON values, for where comparing each value with each other one would take quadratic time. */
import type { JsonObject } from "./kubernetes-object.ts";
import { objectJson } from "./object-json.ts";
import { jsonEqual } from "./patch/json-equal.ts";

/** Up to this many values, comparing them is faster than serializing them. */
const SHORT = 8;

/** JSON with sorted keys: two values serialize alike exactly if `jsonEqual` holds. */
export function canonicalJson(value: unknown): string {
  if (typeof value !== "object" || value === null) return objectJson(value);
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join()}]`;
  let text = "{";
  for (const key of Object.keys(value).sort()) {
    const inner = (value as JsonObject)[key];
    if (inner !== undefined) text += `${objectJson(key)}:${canonicalJson(inner)},`;
  }
  return `${text}}`;
}

/** A set whose members are compared by `jsonEqual`. They must not change while they are in it. */
export class JsonSet {
  readonly #first: unknown[] = [];
  /** All members, once there are more than SHORT. */
  #texts: Set<string> | undefined;

  constructor(values: readonly unknown[] = []) {
    for (const value of values) this.add(value);
  }

  has(value: unknown): boolean {
    return this.#texts?.has(canonicalJson(value)) ?? this.#first.some((other) => jsonEqual(other, value));
  }

  /** Returns whether the value is new. */
  add(value: unknown): boolean {
    if (this.#texts !== undefined) return this.#texts.size < this.#texts.add(canonicalJson(value)).size;
    if (this.has(value)) return false;
    if (this.#first.push(value) > SHORT) this.#texts = new Set(this.#first.map(canonicalJson));
    return true;
  }
}
