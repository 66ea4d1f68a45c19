/**
 * Defaults of a custom resource's schema, filled in place from the outside in. A null counts as absent where
 * the schema does not allow it. Branches without a default are never visited.
 */
import type { JsonObject, JsonValue } from "@quorate/object";
import type { SchemaNode } from "./schema-node.ts";

/** Fills in what `value` leaves out; gives whether there was anything. */
export function fillDefaults(value: JsonValue | undefined, node: SchemaNode | undefined): boolean {
  if (node === undefined || !node.hasDefaults || typeof value !== "object" || value === null) return false;
  return Array.isArray(value) ? fillList(value, node.items) : fillObject(value, node);
}

function fillList(list: JsonValue[], items: SchemaNode | undefined): boolean {
  if (items === undefined) return false;
  let isFilled = false;
  for (let i = 0; i < list.length; i++) {
    if (list[i] === null && !items.nullable && items.defaultValue !== undefined) {
      list[i] = copyOf(items.defaultValue);
      isFilled = true;
    }
    if (fillDefaults(list[i], items)) isFilled = true;
  }
  return isFilled;
}

function fillObject(object: JsonObject, node: SchemaNode): boolean {
  let isFilled = false;
  for (const property of node.defaulted!)
    if (fillField(object, property.name, property.node)) isFilled = true;
  if (node.further === undefined) return isFilled;
  for (const key in object) {
    if (!node.properties?.has(key) && fillField(object, key, node.further)) isFilled = true;
  }
  return isFilled;
}

function fillField(object: JsonObject, name: string, node: SchemaNode): boolean {
  const { defaultValue, hasDefaults, nullable } = node;
  if (!hasDefaults && defaultValue === undefined) return false;
  const value = object[name];
  const isAbsent = value === undefined || (value === null && !nullable);
  if (isAbsent && defaultValue !== undefined) {
    object[name] = copyOf(defaultValue);
    fillDefaults(object[name], node);
    return true;
  }
  return fillDefaults(value, node);
}

function copyOf(value: JsonValue): JsonValue {
  return typeof value === "object" && value !== null ? structuredClone(value) : value;
}
