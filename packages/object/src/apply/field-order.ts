/**
 * The order in which field sets are written: a node itself, then its fields by name, items by key, by value,
 * by index. Compat: Kubernetes' own tests compare the serialized form.
 *
 *   { "f:name": {}, "f:image": {}, ".": {} }   ->   { ".": {}, "f:image": {}, "f:name": {} }
 */

import { lookupTable } from "@quorate/base";
import { isJsonNumber } from "../int64.ts";
import { parseJson } from "../parse-json.ts";
import { type FieldSet, LEAF, type MutableFieldSet } from "./field-set.ts";

/** The rank of each kind of element, by its first letter. */
const RANKS: Readonly<Record<string, number>> = lookupTable({ f: 1, k: 2, v: 3, i: 4 });

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** The same set where it is in order already. */
export function inFieldOrder(set: FieldSet): FieldSet {
  if (set === LEAF) return set;
  let out: MutableFieldSet | undefined;
  if (isOrdered(set)) {
    for (const element in set) {
      const child = set[element]!;
      const ordered = inFieldOrder(child);
      if (ordered === child) continue;
      out ??= { ...set };
      out[element] = ordered;
    }
    return out ?? set;
  }
  out = {};
  for (const element of Object.keys(set).sort(compareElements)) out[element] = inFieldOrder(set[element]!);
  return out;
}

function isOrdered(set: FieldSet): boolean {
  let last = "";
  for (const element in set) {
    if (last !== "" && compareElements(last, element) > 0) return false;
    last = element;
  }
  return true;
}

function compareElements(a: string, b: string): number {
  if (a[0] === "f" && b[0] === "f") return a < b ? -1 : a > b ? 1 : 0;
  if (a === b) return 0;
  if (a === ".") return -1;
  if (b === ".") return 1;
  if (a[0] !== b[0]) return RANKS[a[0]!]! - RANKS[b[0]!]!;
  return compareTexts(a, b) ?? compareValues(parseJson(a.slice(2)), parseJson(b.slice(2)));
}

/**
 * Fast path: most keys first differ inside a string, which orders them without parsing; otherwise undefined.
 */
function compareTexts(a: string, b: string): number | undefined {
  let isInText = false;
  for (let i = 0; i < a.length; i++) {
    const left = a.charCodeAt(i);
    const right = b.charCodeAt(i);
    if (left === BACKSLASH || right === BACKSLASH) return undefined;
    if (left === right) {
      if (left === QUOTE) isInText = !isInText;
      continue;
    }
    if (!isInText) return undefined;
    if (left === QUOTE) return -1;
    return right === QUOTE ? 1 : left - right;
  }
  return undefined;
}

/** Numbers by value, strings lexically, keys field by field. */
function compareValues(a: unknown, b: unknown): number {
  if (typeof a === "object" && typeof b === "object" && a !== null && b !== null) {
    const theirs = Object.entries(b);
    for (const [index, [name, value]] of Object.entries(a).entries()) {
      const other = theirs[index];
      if (other === undefined) return 1;
      const difference = compareValues(name, other[0]) || compareValues(value, other[1]);
      if (difference !== 0) return difference;
    }
    return Object.keys(a).length - theirs.length;
  }
  if (typeof a === typeof b || (isJsonNumber(a) && isJsonNumber(b)))
    return (a as string) < (b as string) ? -1 : (a as string) > (b as string) ? 1 : 0;
  return typeof a < typeof b ? -1 : 1;
}
