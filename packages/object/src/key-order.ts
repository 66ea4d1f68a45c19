/** Go writes the keys of a map in the order of their bytes, so equal values have equal JSON. */
import type { JsonObject, JsonValue } from "./kubernetes-object.ts";
import { setOwn } from "./set-own.ts";

/**
 * The value with the keys of all its objects sorted, to be serialized and not to be changed. Parts that are
 * sorted already are shared with `value`.
 */
export function inKeyOrder(value: JsonValue): JsonValue {
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value)) return objectInKeyOrder(value);
  let list = value;
  for (let at = 0; at < value.length; at++) {
    const item = inKeyOrder(value[at]!);
    if (item === value[at]) continue;
    if (list === value) list = [...value];
    list[at] = item;
  }
  return list;
}

function objectInKeyOrder(object: JsonObject): JsonObject {
  const keys = Object.keys(object);
  const isSorted = keys.every((key, at) => at === 0 || compareKeys(keys[at - 1]!, key) < 0);
  if (!isSorted) keys.sort(compareKeys);
  let sorted = isSorted ? object : {};
  let hasIndex = false;
  for (const key of keys) {
    const given = object[key]!;
    const inner = inKeyOrder(given);
    if (isSorted && inner === given) continue;
    if (sorted === object) sorted = { ...object };
    setOwn(sorted, key, inner);
    hasIndex ||= key >= "0" && key < ":";
  }
  // JavaScript enumerates keys such as "9" and "10" first and by value; only a proxy can have another order.
  return hasIndex && !isSorted ? new Proxy(sorted, { ownKeys: () => keys }) : sorted;
}

/** By code points, which is the order of UTF-8 bytes. */
function compareKeys(a: string, b: string): number {
  for (let at = 0; at < a.length && at < b.length; at++) {
    if (a.charCodeAt(at) !== b.charCodeAt(at)) return a.codePointAt(at)! - b.codePointAt(at)!;
  }
  return a.length - b.length;
}
