/** Values for any type of the kind tables: the nth valid one, as far as the tables and a few hints tell. */

import { builtinSchema } from "@quorate/kinds";
import type { JsonObject, JsonValue } from "@quorate/object";
import type { FieldTable, TypeName, ValueTable } from "@quorate/schema";
import { STRING_HINTS, STRUCT_HINTS } from "./sample-hints.ts";

/** The kinds that are served by default. */
export const SCHEMA = builtinSchema();

const TIME = "2026-01-01T00:00:00";

function sampleString(field: FieldTable, index: number): string {
  if (Object.hasOwn(STRING_HINTS, field.name)) return STRING_HINTS[field.name]!(index);
  return field.enum?.find((value) => value !== "") ?? `a${index}`;
}

/** The value number `index` for a field, or for an item of it. */
export function sampleValue(field: FieldTable, index: number, value: ValueTable = field.value): JsonValue {
  switch (value.type) {
    case "string":
      return sampleString(field, index);
    case "bool":
      return true;
    case "int32":
    case "int64":
    case "double":
    case "intOrString":
      return (index % 65_535) + 1;
    case "bytes":
      return "YQ==";
    case "time":
      return `${TIME}Z`;
    case "microTime":
      return `${TIME}.000000Z`;
    case "duration":
      return "1s";
    case "quantity":
      return "1";
    case "raw":
      return { a: index };
    case "list":
      return [sampleValue(field, index, value.elem)];
    case "map":
      return { [sampleKey(value, index)]: sampleValue(field, index, value.elem) };
    case "struct":
      return sampleStruct(value.ref!, index);
    default:
      return { type: "string" };
  }
}

/** The key number `index` of a map. */
export function sampleKey(map: ValueTable, index: number): string {
  return map.elem?.type === "quantity" ? `a.io/r${index}` : `k${index}`;
}

/** A struct with its required fields and its name, and with what its hint adds. */
export function sampleStruct(type: TypeName, index: number): JsonObject {
  const { fields, goName } = SCHEMA.resolve(type);
  const needed = fields.filter(({ required, name }) => required || name === "name");
  const sample = Object.fromEntries(needed.map((field) => [field.name, sampleValue(field, index)]));
  return { ...sample, ...STRUCT_HINTS[goName]?.(index) } as JsonObject;
}

/** The value with the same shape, and with strings and numbers that few rules take. */
export function spoiled(value: JsonValue | undefined): JsonValue | undefined {
  if (typeof value === "number") return -value;
  // Times, quantities and base64 stay: an error in decoding them ends a request at the first item.
  if (typeof value === "string") return /^\d[^.]*$|^2026-|==$/.test(value) ? value : `${value} /%!`;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => spoiled(item)!);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, spoiled(inner)]));
}
