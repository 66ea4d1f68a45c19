/** CEL's `==`: by value, numbers across their types, everything else false if the types differ. */

import { ownField } from "@quorate/object";
import { escapeName } from "../type/names.ts";
import { Boxed } from "../type/type.ts";
import { entryOf, isMap, type JsonObject, keysOf, type MapValue, mapSize } from "./collection.ts";
import { spend } from "./effort.ts";
import { JsonStruct } from "./json-struct.ts";
import { KeyedList } from "./keyed-list.ts";
import { compareNumbers, isNumeric } from "./number.ts";

/** Whether two values are equal. Neither may be an error. */
export function equal(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || a === null) {
    if (typeof a === "string" || typeof a === "boolean" || a === null) return false;
    return isNumeric(a) && isNumeric(b) && compareNumbers(a, b) === 0;
  }
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    spend(a.length);
    return a instanceof KeyedList ? a.equalsUnordered(b, equal) : a.every((item, at) => equal(item, b[at]));
  }
  if (a instanceof Uint8Array) return b instanceof Uint8Array && compareBytes(a, b) === 0;
  if (isMap(a)) return isMap(b) && areMapsEqual(a, b);
  return a instanceof Boxed && a.equals(b);
}

function areMapsEqual(a: MapValue | JsonObject, b: MapValue | JsonObject): boolean {
  const size = mapSize(a);
  if (size !== mapSize(b)) return false;
  spend(size * 3);
  if (a instanceof JsonStruct && b instanceof JsonStruct && !areUntypedFieldsEqual(a, b)) return false;
  for (const key of keysOf(a)) {
    const other = entryOf(b, key);
    if (other === undefined || !equal(entryOf(a, key), other)) return false;
  }
  return true;
}

/**
 * Fields that expressions can't read count too: null ones, those without a type or a name, and preserved
 * unknown ones. Compat: kube-apiserver passes over an unknown field that only one of two objects of the same
 * size has.
 */
function areUntypedFieldsEqual({ json, shape }: JsonStruct, other: JsonStruct): boolean {
  for (const key in json) {
    const name = escapeName(key) ?? key;
    if (shape.fields?.has(name)) {
      if (json[key] === null && other.get(name) !== undefined) return false;
      continue;
    }
    const isCompared = Object.hasOwn(other.json, key) || shape.untypedKeys?.has(key);
    if (isCompared && !isSameJson(json[key], ownField(other.json, key))) return false;
  }
  return true;
}

/** Whether two values of JSON are deeply equal, ignoring key order. */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    spend(a.length);
    for (let at = 0; at < a.length; at++) if (!isSameJson(a[at], b[at])) return false;
    return true;
  }
  if (Array.isArray(b)) return false;
  let count = 0;
  // Objects of JSON inherit nothing that can be enumerated; this is several times faster than Object.keys().
  for (const key in a) {
    if (key === "__proto__" && !Object.hasOwn(b as JsonObject, key)) return false;
    if (!isSameJson((a as JsonObject)[key], (b as JsonObject)[key])) return false;
    count++;
  }
  spend(count);
  for (const _ in b) count--;
  return count === 0;
}

/** -1, 0 or 1, byte by byte. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) {
    if (a[at] !== b[at]) return a[at]! < b[at]! ? -1 : 1;
  }
  return Math.sign(a.length - b.length);
}
