/** What `type(x)` gives for any value. */
import { BOOL, Boxed, BYTES, DOUBLE, INT, LIST, MAP, NULL, STRING, type Type } from "../type/type.ts";
import { isInt } from "./number.ts";

/** The type of a value; for lists and maps, without element types. */
export function typeOf(value: unknown): Type {
  switch (typeof value) {
    case "string":
      return STRING;
    case "boolean":
      return BOOL;
    case "number":
      return isInt(value) ? INT : DOUBLE;
    case "bigint":
      return INT;
  }
  if (value === null) return NULL;
  if (value instanceof Boxed) return value.type;
  if (Array.isArray(value)) return LIST;
  return value instanceof Uint8Array ? BYTES : MAP;
}
