/**
 * The fast path of schema validation: most values are valid, and need no path, old value or match count. Rare
 * or doubtful cases are left to `validateValue`, which alone reports errors.
 */
import { type JsonObject, type JsonValue, ownField } from "@quorate/object";
import type { Junctors, SchemaNode } from "./schema-node.ts";

const INT32 = 2 ** 31;
const INT64 = 2 ** 63;
/**
 * Longer strings are matched only by the full validation, which skips those that an update did not change.
 */
const MATCHED_LENGTH_MAX = 256;

/** True only where validation would find nothing. */
export function isCertainlyValid(node: SchemaNode, value: JsonValue | undefined): boolean {
  if (value === undefined || (node.enum !== undefined && !node.isInEnum(value))) return false;
  if (value === null) return node.nullable && node.enum === undefined;
  if (node.junctors !== undefined && !fitsJunctors(node.junctors, value)) return false;
  if (typeof value === "string") return takes(node, "string") && fitsText(node, value);
  if (typeof value === "number") return fitsNumber(node, value);
  if (typeof value === "bigint") return false;
  if (typeof value === "bigint") return false;
  if (typeof value === "boolean") return takes(node, "boolean");
  if (Array.isArray(value)) return takes(node, "array") && fitsList(node, value);
  return takes(node, "object") && fitsObject(node, value);
}

function takes({ types, format }: SchemaNode, type: string): boolean {
  return types.length === 0 ? format === "" : types[0] === type || types.includes(type);
}

/** The fast path can't prove that a value is invalid, which `oneOf` and `not` would need. */
function fitsJunctors({ anyOf, allOf, oneOf, not }: Junctors, value: JsonValue): boolean {
  if (oneOf !== undefined || not !== undefined) return false;
  const fits = (node: SchemaNode) => isCertainlyValid(node, value);
  return (anyOf?.some(fits) ?? true) && (allOf?.every(fits) ?? true);
}

function fitsText({ limits, checkFormat }: SchemaNode, text: string): boolean {
  if (checkFormat !== undefined && !checkFormat(text)) return false;
  if (limits === undefined) return true;
  const { minLength = 0, maxLength, pattern } = limits;
  // A character has one code unit or two.
  if (!isWithin(text.length, 2 * minLength - 1, maxLength)) return false;
  return pattern === undefined || (text.length <= MATCHED_LENGTH_MAX && pattern.test(text));
}

function fitsNumber(node: SchemaNode, value: number): boolean {
  const { limits } = node;
  if (!(Number.isSafeInteger(value) && takes(node, "integer")) && !takes(node, "number")) return false;
  if (!isInRange(node, value)) return false;
  if (limits === undefined) return true;
  if (limits.multipleOf !== undefined || limits.exclusiveMinimum || limits.exclusiveMaximum) return false;
  const { minimum, maximum } = limits;
  if (maximum !== undefined && maximum >= INT64) return false;
  return isWithin(value, minimum, maximum) && isInRange(node, minimum ?? 0) && isInRange(node, maximum ?? 0);
}

/** Whether the type and format of a schema can hold a number. */
export function isInRange({ types, format, gates }: SchemaNode, value: number | bigint): boolean {
  if (format === "float") return Number.isFinite(Math.fround(Number(value)));
  if (types.length !== 1 || types[0] !== "integer") return true;
  if (typeof value === "number" && !(Number.isInteger(value) && Math.abs(value) < INT64)) {
    return !gates.hasChange("NumberRangesEnforced");
  }
  return format !== "int32" || (value >= -INT32 && value < INT32);
}

function fitsList({ items, limits }: SchemaNode, list: readonly JsonValue[]): boolean {
  if (limits !== undefined && !isWithin(list.length, limits.minItems, limits.maxItems)) return false;
  if (items !== undefined) for (const item of list) if (!isCertainlyValid(items, item)) return false;
  return true;
}

function fitsObject(node: SchemaNode, object: JsonObject): boolean {
  const { required, limits } = node;
  let count = 0;
  for (const key in object) {
    count++;
    const child = node.child(key);
    if (child === undefined ? node.allowsAdditional === false : !isCertainlyValid(child, object[key]))
      return false;
  }
  if (required?.some((name) => ownField(object, name) === undefined)) return false;
  return limits === undefined || isWithin(count, limits.minProperties, limits.maxProperties);
}

function isWithin(value: number, least: number | undefined, most: number | undefined): boolean {
  return (least === undefined || value >= least) && (most === undefined || value <= most);
}
