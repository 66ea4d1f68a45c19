/** Safe access to client-chosen keys of plain objects (no prototype pollution). */
import type { JsonObject, JsonValue } from "./kubernetes-object.ts";

/** Assigns. Safety: `__proto__` becomes a key like any other, where an assignment would set the prototype. */
export function setOwn(object: JsonObject, key: string, value: JsonValue): void {
  if (key !== "__proto__") object[key] = value;
  else Object.defineProperty(object, key, { value, enumerable: true, configurable: true, writable: true });
}

/** Reads by a key that a user has chosen: `constructor` and `__proto__` are absent unless they were set. */
export function ownField<Value>(
  object: Readonly<Record<string, Value>> | null | undefined,
  key: string,
): Value | undefined {
  return object && Object.hasOwn(object, key) ? object[key] : undefined;
}
