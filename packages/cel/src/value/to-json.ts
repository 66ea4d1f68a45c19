/** Converts values to JSON, for patches and messages. */

import { jsonDouble, jsonInteger } from "@quorate/object";
import { Boxed } from "../type/type.ts";
import { CelError } from "./cel-error.ts";
import { entryOf, isMap, keysOf } from "./collection.ts";
import { spend, withinEffort } from "./effort.ts";
import { Double, Uint } from "./number.ts";
import { Duration, Timestamp } from "./time.ts";
import { typeOf } from "./type-of.ts";

/** Plain JSON, or the error that names the value that has no form in it. */
export function toJson(value: unknown): unknown {
  return withinEffort(() => jsonOf(value));
}

function jsonOf(value: unknown): unknown {
  spend(1);
  if (Array.isArray(value)) return firstError(value.map(jsonOf));
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (value instanceof Double) return jsonDouble(value.value);
  if (value instanceof Uint) return jsonInteger(BigInt(value.value));
  if (value instanceof Timestamp || value instanceof Duration) return String(value);
  if (isMap(value)) return mapToJson(value);
  if (!(value instanceof Boxed)) return value;
  return value instanceof CelError
    ? value
    : new CelError(`a value of type ${typeOf(value).name} has no form in JSON`);
}

function firstError(values: readonly unknown[]): unknown {
  return values.find((value) => value instanceof CelError) ?? values;
}

function mapToJson(map: Parameters<typeof keysOf>[0]): unknown {
  const entries: [string, unknown][] = [];
  for (const key of keysOf(map)) {
    if (typeof key !== "string")
      return new CelError(`map key "${key}" is of type ${typeOf(key).name}, not string`);
    const value = jsonOf(entryOf(map, key));
    if (value instanceof CelError) return value;
    entries.push([key, value]);
  }
  return Object.fromEntries(entries);
}
