/**
 * Lists whose items have an identity (`x-kubernetes-list-type`): their keys (`map`) or their value (`set`).
 */
import {
  canonicalJson,
  duplicate,
  type FieldError,
  invalid,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEqual,
  ownField,
  setOwn,
} from "@quorate/object";
import { addErrors, CRD_ERRORS_MAX } from "./add-errors.ts";
import type { SchemaNode } from "./schema-node.ts";

/** Lists up to this length are searched item by item. */
const SHORT = 16;

/** Finds items of a list by the keys of another one; undefined where there is none. */
export function itemFinder(
  list: readonly JsonValue[],
  keys: readonly string[],
): (item: JsonValue) => JsonValue | undefined {
  if (list.length <= SHORT) {
    const isSame = (other: JsonValue, item: JsonObject) =>
      isObject(other) && keys.every((key) => jsonEqual(other[key], item[key]));
    return (item) => (isObject(item) ? list.find((other) => isSame(other, item)) : undefined);
  }
  const byKeys = new Map<string, JsonValue>();
  for (const item of list) {
    if (!isObject(item)) continue;
    const text = canonicalJson(keysOf(item, keys));
    if (!byKeys.has(text)) byKeys.set(text, item);
  }
  return (item) => (isObject(item) ? byKeys.get(canonicalJson(keysOf(item, keys))) : undefined);
}

/**
 * Whether an update left a value unchanged; items of a map list may have been reordered. Compat: an object
 * with a field that has no schema counts as changed, and so the root always does, for its metadata.
 */
export function isUnchanged(node: SchemaNode | undefined, value?: JsonValue, old?: JsonValue): boolean {
  if (node === undefined) return false;
  if (isObject(value) && isObject(old)) {
    const keys = Object.keys(value);
    const isKept = (key: string) =>
      isUnchanged(node.properties?.get(key) ?? node.additional, value[key], ownField(old, key));
    return keys.length === Object.keys(old).length && keys.every(isKept);
  }
  if (node.listType !== "map" || !Array.isArray(value) || !Array.isArray(old)) return jsonEqual(value, old);
  const find = itemFinder(old, node.listMapKeys);
  return value.length === old.length && value.every((item) => isUnchanged(node.items, item, find(item)));
}

/** Errors for duplicate items of sets and map lists. */
export function duplicateItems(node: SchemaNode, value: JsonValue | undefined): FieldError[] {
  return mayRepeat(node, value) ? duplicatesIn(node, value, "") : [];
}

/** Whether a full check is needed: in most lists the keys are distinct strings. */
function mayRepeat(node: SchemaNode | undefined, value: JsonValue | undefined): boolean {
  if (!node?.hasKeyedLists || typeof value !== "object" || value === null) return false;
  if (Array.isArray(value)) {
    const { listType, listMapKeys, items } = node;
    if (listType === "set" && !areDistinctStrings(value)) return true;
    if (listType === "map" && !areDistinctStrings(value, listMapKeys[0])) return true;
    return items?.hasKeyedLists === true && value.some((item) => mayRepeat(items, item));
  }
  for (const key in value) {
    if (mayRepeat(node.properties?.get(key) ?? node.additional, value[key])) return true;
  }
  return false;
}

/** `key`: of objects that have this one; items with one key different need no look at the others. */
function areDistinctStrings(list: readonly JsonValue[], key?: string): boolean {
  const seen = new Set<string>();
  for (const item of list) {
    const text = key === undefined ? item : isObject(item) ? item[key] : undefined;
    if (typeof text !== "string" || seen.has(text)) return false;
    seen.add(text);
  }
  return true;
}

/** `path` is the value's own. */
function duplicatesIn(
  node: SchemaNode | undefined,
  value: JsonValue | undefined,
  path: string,
): FieldError[] {
  if (!node?.hasKeyedLists || typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) {
    const own =
      node.listType === "set" ? inSet(value, path) : node.listType === "map" ? inMap(node, value, path) : [];
    const errors = own.slice(0, CRD_ERRORS_MAX);
    for (let i = 0; i < value.length && errors.length < CRD_ERRORS_MAX && node.items?.hasKeyedLists; i++) {
      addErrors(errors, duplicatesIn(node.items, value[i], `${path}[${i}]`));
    }
    return errors;
  }
  const errors: FieldError[] = [];
  for (const key in value) {
    const property = node.properties?.get(key);
    const name = property === undefined ? `${path}[${key}]` : path === "" ? key : `${path}.${key}`;
    addErrors(errors, duplicatesIn(property ?? node.additional, value[key], name));
  }
  return errors;
}

function inSet(list: readonly JsonValue[], path: string): FieldError[] {
  return repeated(list).map((i) => duplicate(`${path}[${i}]`, list[i]));
}

function inMap({ listMapKeys }: SchemaNode, list: readonly JsonValue[], path: string): FieldError[] {
  const odd = list.findIndex((item) => item !== null && !isObject(item));
  if (odd >= 0) {
    return [invalid(`${path}[${odd}]`, list[odd], "must be an object for an array of list-type map")];
  }
  const names = [...listMapKeys].sort();
  const keys = list.map((item) => keysOf(item as JsonObject | null, names));
  return repeated(keys).map((i) => duplicate(`${path}[${i}]`, keys[i]));
}

function keysOf(item: JsonObject | null, names: readonly string[]): JsonObject {
  const keys: JsonObject = {};
  for (const name of names) {
    const value = ownField(item, name);
    if (value !== undefined) setOwn(keys, name, value);
  }
  return keys;
}

/** Indexes of second occurrences; later ones are not reported. */
function repeated(values: readonly JsonValue[]): number[] {
  if (values.length < 2) return [];
  const times = new Map<string, number>();
  const places: number[] = [];
  values.forEach((value, i) => {
    const text = canonicalJson(value);
    const count = (times.get(text) ?? 0) + 1;
    times.set(text, count);
    if (count === 2) places.push(i);
  });
  return places;
}
