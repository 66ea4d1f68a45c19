/** Lists by key, built in one pass where searching a list for each of its items would take quadratic time. */
import { stringIn } from "./json-read.ts";
import type { JsonObject } from "./kubernetes-object.ts";

/** Appends a value to the list of its key. */
export function addToGroup<Key, Value>(groups: Map<Key, Value[]>, key: Key, value: Value): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}

/** The first item of each name, as `find` would give it. */
export function firstByName(items: readonly JsonObject[]): Map<string, JsonObject> {
  const byName = new Map<string, JsonObject>();
  for (const item of items) {
    const name = stringIn(item, "name");
    if (!byName.has(name)) byName.set(name, item);
  }
  return byName;
}
