/**
 * Changes to an object, by path: `spec.ports[0].name`, `spec.ports[+]` (appends), `metadata.labels[a.b/c]`
 * (a key with dots). Missing parents are created, and `undefined` removes.
 */
import { type Fields, isFields } from "./exact-json.ts";

/** Values by path, applied in order. */
export type Changes = Readonly<Record<string, unknown>>;

function segmentsOf(path: string): string[] {
  return path.match(/\[[^\]]*\]|[^.[\]]+/g) ?? [];
}

const keyOf = (segment: string) => (segment.startsWith("[") ? segment.slice(1, -1) : segment);

function changedAt(parent: unknown, [segment, ...rest]: string[], value: unknown): unknown {
  if (segment === undefined) return value;
  if (value === undefined && parent === undefined) return undefined;
  const key = keyOf(segment);
  const isRemoved = value === undefined && rest.length === 0;
  if (/^\[(\d+|\+)\]$/.test(segment) && !isFields(parent)) {
    const items = Array.isArray(parent) ? [...parent] : [];
    const index = key === "+" ? items.length : Number(key);
    if (isRemoved) items.splice(index, 1);
    else items[index] = changedAt(items[index], rest, value);
    return items;
  }
  const fields = isFields(parent) ? parent : {};
  const child = changedAt(Object.hasOwn(fields, key) ? fields[key] : undefined, rest, value);
  const result = { ...fields, [key]: child };
  if (child === undefined) delete result[key];
  return result;
}

/** A copy with the changes; unchanged parts are shared. */
export function changed(object: unknown, changes: Changes = {}): Fields {
  let result = object;
  for (const [path, value] of Object.entries(changes)) result = changedAt(result, segmentsOf(path), value);
  return result as Fields;
}

/** The value at a path. In a list, `[Ready]` also finds the item with that `type` or `name`. */
export function valueAt(object: unknown, path: string): unknown {
  let value = object;
  for (const key of segmentsOf(path).map(keyOf)) {
    if (Array.isArray(value)) {
      value = value[Number(key)] ?? value.find((item) => item?.type === key || item?.name === key);
    } else value = isFields(value) ? value[key] : undefined;
  }
  return value;
}
