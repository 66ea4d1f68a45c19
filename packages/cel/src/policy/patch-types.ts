/**
 * What mutating policies build: `Object{spec: Object.spec{replicas: 3}}` for an apply configuration, and
 * `JSONPatch{op: "add", path: "/spec/replicas", value: 3}`. An object's fields are untyped here: the caller
 * that applies it validates them.
 */

import { lookupTable } from "@quorate/base";
import { goQuote } from "@quorate/object";
import { DYN, STRING, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { entryOf, isMap, keysOf } from "../value/collection.ts";
import { StructValue } from "../value/struct-value.ts";
import { toJson } from "../value/to-json.ts";

const PATCH_FIELDS: Readonly<Record<string, Type>> = lookupTable({
  op: STRING,
  path: STRING,
  from: STRING,
  value: DYN,
});

/** `JSONPatch`, one operation. */
export const JSON_PATCH = struct("JSONPatch", (name) =>
  Object.hasOwn(PATCH_FIELDS, name) ? PATCH_FIELDS[name] : undefined,
);

/** `Object`, and `Object.spec` and so on for the objects in it. */
export function findPatchType(name: string): Type | undefined {
  if (name === "JSONPatch") return JSON_PATCH;
  return name === "Object" || name.startsWith("Object.") ? struct(name, () => DYN) : undefined;
}

/** An operation of RFC 6902. */
export interface JsonPatchOperation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: unknown;
}

/** The object of an apply configuration as JSON, or what is wrong with it. */
export function toApplyConfiguration(value: unknown): { readonly [key: string]: unknown } | CelError {
  if (!(value instanceof StructValue) || value.type.name !== "Object") {
    return new CelError("unsupported return type from ApplyConfiguration expression");
  }
  const problem = misnamed(value, "Object");
  const json = problem ? new CelError(`type mismatch: ${problem}`) : toJson(value);
  return json as { readonly [key: string]: unknown } | CelError;
}

/** The operations of a JSON patch, or what is wrong with one. */
export function toJsonPatch(value: unknown): JsonPatchOperation[] | CelError {
  const operations: JsonPatchOperation[] = [];
  for (const item of Array.isArray(value) ? value : [value]) {
    if (!(item instanceof StructValue) || item.type.name !== "JSONPatch") {
      return new CelError("type mismatch: JSONPatchType.expression should evaluate to array of JSONPatch");
    }
    const inner = item.get("value");
    const problem = inner instanceof StructValue ? misnamed(inner, inner.type.name) : undefined;
    if (problem) return new CelError(`type mismatch: ${problem}`);
    const json = toJson(item);
    if (json instanceof CelError) return json;
    operations.push({ op: "", path: "", ...(json as object) });
  }
  return operations;
}

/** Object types are named after their field paths; returns the first that is not. */
function misnamed(value: unknown, path: string): string | undefined {
  if (Array.isArray(value)) return firstOf(value, (item) => misnamed(item, path));
  if (!isMap(value)) return undefined;
  const isObject = value instanceof StructValue;
  if (isObject && value.type.name !== path) {
    const expected = `expected ${goQuote(path)}, which matches field name path from root Object type`;
    return `unexpected type name ${goQuote(value.type.name)}, ${expected}`;
  }
  return firstOf(keysOf(value), (key) => misnamed(entryOf(value, key), isObject ? `${path}.${key}` : path));
}

function firstOf<Item>(items: readonly Item[], find: (item: Item) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}
