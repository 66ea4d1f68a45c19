/**
 * Computes the field set of a value. Apply and update differ in one thing: a manager that applies a struct or
 * a list owns only its contents, while one that adds it by an update also owns the struct or list itself.
 */
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { isObject } from "../patch/json-equal.ts";
import { type FieldSet, LEAF, type MutableFieldSet } from "./field-set.ts";
import type { MergeList, MergeMap, MergeType } from "./merge-type.ts";
import { fieldElement, itemElement } from "./path-element.ts";

/** Fields of an object that never have an owner. */
export interface IgnoredFields {
  /** `true`: the field with all that is below it; undefined: nothing is ignored there. */
  get(name: string): IgnoredFields | true | undefined;
}

/**
 * The fields that an applied configuration names, an undeclared one as a leaf; undefined where there are
 * none. Throws ItemError.
 */
export function appliedFields(
  config: JsonObject,
  type: MergeType,
  ignored?: IgnoredFields,
): FieldSet | undefined {
  return type.map === undefined ? undefined : fieldsOfMap(config, type.map, false, false, ignored);
}

/** The node of a value that was added or removed as a whole. Throws ItemError. */
export function wholeFields(value: JsonValue, type: MergeType): FieldSet {
  return fieldsOf(value, type, true, true) ?? LEAF;
}

/** The fields below a value that was replaced by one of another shape. */
export function contentFields(value: JsonValue, type: MergeType): FieldSet | undefined {
  const fields = fieldsOf(value, type, true, false);
  return fields === LEAF ? undefined : fields;
}

/** `isSelf`: the value's own field belongs to the set too. */
function fieldsOf(
  value: JsonValue,
  type: MergeType,
  isWhole: boolean,
  isSelf: boolean,
): FieldSet | undefined {
  if (typeof value !== "object") return LEAF;
  const { map, list } = type;
  if (value === null) {
    const isLeaf = map ? map.isAtomic : type.scalar !== undefined || list?.relation === "atomic";
    return isLeaf || isSelf ? LEAF : undefined;
  }
  if (Array.isArray(value)) {
    if (list === undefined || list.relation === "atomic") return LEAF;
    return fieldsOfList(value, list, isWhole, isSelf);
  }
  if (map === undefined || map.isAtomic) return LEAF;
  return fieldsOfMap(value, map, isWhole, isSelf);
}

function fieldsOfMap(
  object: JsonObject,
  map: MergeMap,
  isWhole: boolean,
  isSelf: boolean,
  ignored?: IgnoredFields,
): FieldSet | undefined {
  let out: MutableFieldSet | undefined;
  for (const name of sortedNames(object)) {
    const value = object[name];
    const ignoredHere = ignored?.get(name);
    if (value === undefined || ignoredHere === true) continue;
    const named = map.field(name);
    const type = named ?? map.element;
    let node: FieldSet | undefined;
    // Safety: a field that only another version declares keeps its struct from being pruned as empty.
    if (type === undefined) node = isWhole ? undefined : LEAF;
    else if (ignoredHere !== undefined && isObject(value) && type.map !== undefined) {
      node = fieldsOfMap(value, type.map, isWhole, false, ignoredHere);
    } else node = fieldsOf(value, type, isWhole, isWhole || named === undefined || isNothing(value));
    if (node === undefined) continue;
    out ??= isSelf ? { ".": LEAF } : {};
    out[fieldElement(name)] = node;
  }
  return out ?? (isSelf ? LEAF : undefined);
}

/** Up to so many names, sorting by insertion is faster than `sort`. */
const FEW = 16;

/** A set that is built in serialization order need not be rebuilt. */
function sortedNames(object: JsonObject): string[] {
  const names = Object.keys(object);
  if (names.length > FEW) return names.sort();
  for (let i = 1; i < names.length; i++) {
    const name = names[i]!;
    let at = i;
    for (; at > 0 && names[at - 1]! > name; at--) names[at] = names[at - 1]!;
    names[at] = name;
  }
  return names;
}

/** A manager that sets a field to an empty value owns it. */
function isNothing(value: JsonValue): boolean {
  if (value === null) return true;
  if (typeof value !== "object" || Array.isArray(value)) return false;
  for (const key in value) if (value[key] !== undefined) return false;
  return true;
}

function fieldsOfList(
  items: readonly JsonValue[],
  list: MergeList,
  isWhole: boolean,
  isSelf: boolean,
): FieldSet | undefined {
  if (items.length === 0) return isSelf ? LEAF : undefined;
  const out: MutableFieldSet = isSelf ? { ".": LEAF } : {};
  for (const item of items) {
    const element = itemElement(list, item);
    // Items with duplicate keys are owned as a group, without their contents.
    out[element] = out[element] === undefined ? fieldsOf(item, list.element, isWhole, true)! : LEAF;
  }
  return out;
}
