/** Removes fields from an object, with the set algebra that decides about a struct by its contents. */
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { isObject } from "../patch/json-equal.ts";
import { setOwn } from "../set-own.ts";
import { type FieldSet, holdsSelf, isBare, LEAF, type MutableFieldSet, SELF } from "./field-set.ts";
import type { MergeType } from "./merge-type.ts";
import { fieldElement, itemElement } from "./path-element.ts";

/**
 * The object without the fields of a set; the object itself where it has none of them. A list or map that has
 * lost everything becomes null: absent, rather than empty.
 */
export function removeFields(object: JsonObject, fields: FieldSet | undefined, type: MergeType): JsonObject {
  return fields === undefined ? object : ((removeFrom(object, fields, type) ?? {}) as JsonObject);
}

function removeFrom(value: JsonValue, fields: FieldSet, { map, list }: MergeType): JsonValue {
  if (isObject(value) && map !== undefined && !map.isAtomic) {
    const out: JsonObject = {};
    let isSame = true;
    for (const name in value) {
      const child = value[name];
      if (child === undefined) continue;
      const node = fields[fieldElement(name)];
      const type = map.field(name) ?? map.element;
      if (node !== undefined && holdsSelf(node)) {
        isSame = false;
        continue;
      }
      const kept = node === undefined || type === undefined ? child : removeFrom(child, node, type);
      if (kept !== child) isSame = false;
      setOwn(out, name, kept);
    }
    if (isSame) return value;
    return isBare(out as FieldSet) ? null : out;
  }
  if (Array.isArray(value) && list !== undefined && list.relation !== "atomic") {
    const out: JsonValue[] = [];
    let isSame = true;
    for (const item of value) {
      const node = fields[itemElement(list, item)];
      if (node !== undefined && holdsSelf(node)) {
        isSame = false;
        continue;
      }
      const kept = node === undefined ? item : removeFrom(item, node, list.element);
      if (kept !== item) isSame = false;
      // An item that has lost all its fields has no key any more.
      if (kept !== null || item === null) out.push(kept);
    }
    if (isSame) return value;
    return out.length === 0 ? null : out;
  }
  return value;
}

/**
 * The set with every struct field that has fields of the set below it: `spec.replicas` -> `spec`,
 * `spec.replicas`. Items of lists and keys of maps are not added: those stay only if a manager owns them.
 */
export function withNamedFields(fields: FieldSet, type: MergeType | undefined, isSelf = false): FieldSet {
  if (isBare(fields)) return fields;
  const out: MutableFieldSet = {};
  if (isSelf || fields[SELF] !== undefined) out[SELF] = LEAF;
  for (const element in fields) {
    if (element === SELF) continue;
    const named = element[0] === "f" ? type?.map?.field(element.slice(2)) : undefined;
    const below = named ?? (element[0] === "f" ? type?.map?.element : type?.list?.element);
    out[element] = withNamedFields(fields[element]!, below, named !== undefined);
  }
  return out;
}
