/** Compat: a field error shows a struct as the JSON of kube-apiserver's internal type, which has no tags. */
import { type JsonObject, type JsonValue, setOwn } from "@quorate/object";

/**
 * Capitalises the field names, and writes null for undefined. The caller lists every field, in Go's order.
 * Label selectors keep their JSON names.
 */
export function internalForm(value: JsonValue | undefined): JsonValue {
  if (Array.isArray(value)) return value.map(internalForm);
  if (typeof value !== "object" || value === null) return value ?? null;
  const shown: JsonObject = {};
  for (const [key, item] of Object.entries(value)) {
    const name = key.replace(/^api|^./, (start) => start.toUpperCase());
    setOwn(shown, name, key === "selector" ? (item ?? null) : internalForm(item));
  }
  return shown;
}
