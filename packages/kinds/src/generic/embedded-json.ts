/** JSON in an annotation or a Secret, read as Go's `json.Unmarshal` reads it. */

import { lookupTable } from "@quorate/base";
import { goJsonError, isObject, type JsonValue, parseJson } from "@quorate/object";

/** A Go type: its name in error messages, and what it holds. Without `fields` or `items` it is a scalar. */
export interface GoShape {
  readonly name: string;
  readonly json: "string" | "bool" | "object" | "array";
  /** Of a struct; keys match whatever their case. An object without it holds anything. */
  readonly fields?: Readonly<Record<string, GoShape>>;
  readonly items?: GoShape;
}

const JSON_TYPES: Readonly<Record<string, string>> = lookupTable({ boolean: "bool", bigint: "number" });

/** A Go string. */
export const GO_STRING: GoShape = { name: "string", json: "string" };

/** The value, with only the fields that `shape` names and in its spelling, or Go's error message. */
export function readEmbeddedJson<T>(text: string, shape: GoShape): { value?: T; error?: string } {
  let parsed: JsonValue;
  try {
    parsed = parseJson(text) as JsonValue;
  } catch {
    return { error: goJsonError(text) };
  }
  const mismatches: string[] = [];
  const value = convert(parsed, shape, { struct: "", path: "" }, mismatches) as T | undefined;
  return mismatches.length > 0 ? { error: mismatches[0] } : { value };
}

function convert(
  value: JsonValue | undefined,
  shape: GoShape,
  { struct, path }: { struct: string; path: string },
  mismatches: string[],
): unknown {
  if (value === null || value === undefined || mismatches.length > 0) return undefined;
  const json = Array.isArray(value) ? "array" : (JSON_TYPES[typeof value] ?? typeof value);
  if (json !== shape.json) {
    const target = struct === "" ? "Go value" : `Go struct field ${struct}${path}`;
    mismatches.push(`json: cannot unmarshal ${json} into ${target} of type ${shape.name}`);
    return undefined;
  }
  const { items, fields } = shape;
  if (Array.isArray(value)) return value.map((item) => convert(item, items!, { struct, path }, mismatches));
  if (!fields || !isObject(value)) return value;
  const result: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(value)) {
    const name = Object.keys(fields).find((known) => known.toLowerCase() === key.toLowerCase());
    if (name === undefined) continue;
    const place = { struct: shape.name.slice(shape.name.indexOf(".") + 1), path: `${path}.${name}` };
    result[name] = convert(inner, fields[name]!, place, mismatches);
  }
  return result;
}
