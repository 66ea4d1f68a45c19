/**
 * Merges an applied configuration into an object: its values win, and all other fields stay. Lists of named
 * items follow the order of the configuration; items that only the object has keep their position among them.
 * The result shares whatever did not change, and is the object itself where nothing did.
 */

import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { isObject, jsonEqual } from "../patch/json-equal.ts";
import { setOwn } from "../set-own.ts";
import type { MergeList, MergeMap, MergeType } from "./merge-type.ts";
import { itemElement } from "./path-element.ts";

/** Throws ItemError if a list item can't be identified. Neither input is changed. */
export function mergeValues(live: JsonObject, config: JsonObject, type: MergeType): JsonObject {
  return type.map === undefined ? live : mergeMaps(live, config, type.map);
}

function mergeValue(live: JsonValue | undefined, config: JsonValue, type: MergeType): JsonValue {
  if (live === undefined || live === config) return config;
  const { map, list } = type;
  if (isObject(config)) {
    if (map === undefined || map.isAtomic || !isObject(live)) return jsonEqual(live, config) ? live : config;
    return isEmpty(live) && isEmpty(config) ? live : mergeMaps(live, config, map);
  }
  if (Array.isArray(config)) {
    const isWhole = list === undefined || list.relation === "atomic" || !Array.isArray(live);
    if (isWhole) return jsonEqual(live, config) ? live : config;
    return live.length === 0 && config.length === 0 ? live : mergeLists(live, config, list);
  }
  return config === null && isKept(live, type) ? live : config;
}

/** A null in a configuration names no field of a struct or list, and so removes none. */
function isKept(live: JsonValue, { map, list }: MergeType): boolean {
  if (Array.isArray(live)) {
    return map === undefined && list !== undefined && list.relation !== "atomic" && live.length > 0;
  }
  return isObject(live) && map !== undefined && !map.isAtomic && !isEmpty(live);
}

function isEmpty(object: JsonObject): boolean {
  for (const key in object) if (object[key] !== undefined) return false;
  return true;
}

function mergeMaps(live: JsonObject, config: JsonObject, map: MergeMap): JsonObject {
  let out = live;
  for (const name in config) {
    const wanted = config[name];
    if (wanted === undefined) continue;
    const current = Object.hasOwn(live, name) ? live[name] : undefined;
    const type = map.field(name) ?? map.element;
    const merged = type === undefined ? wanted : mergeValue(current, wanted, type);
    if (merged === current) continue;
    if (out === live) out = { ...live };
    setOwn(out, name, merged);
  }
  return out;
}

/**
 * Example: live [a, x, b], configuration [b, c, a] -> [x, b, c, a]: `a` has moved after `b`, and `x`, which
 * the configuration omits, comes before `b`.
 */
function mergeLists(live: JsonValue[], config: readonly JsonValue[], list: MergeList): JsonValue[] {
  const type = list.element;
  const former = live.map((item) => itemElement(list, item));
  const wanted = config.map((item) => itemElement(list, item));
  // The usual case: the same items in the same order. A configuration has none twice.
  if (former.length === wanted.length && former.every((element, at) => element === wanted[at])) {
    return sameUnless(
      live,
      live.map((item, at) => mergeValue(item, config[at]!, type)),
    );
  }
  const byElement = new Map<string, JsonValue>();
  // Items with duplicate keys are replaced by the applied item, not merged with it.
  former.forEach((element, at) => void byElement.set(element, byElement.has(element) ? null : live[at]!));
  const isWanted = new Set(wanted);
  const shared = wanted.filter((element) => byElement.has(element));
  const out: JsonValue[] = [];
  let sharedDone = 0;
  let done = 0;
  const takeNext = (): void => {
    const element = wanted[done]!;
    out.push(mergeValue(byElement.get(element), config[done]!, type));
    done++;
    if (element === shared[sharedDone]) sharedDone++;
  };
  former.forEach((element, at) => {
    if (!isWanted.has(element)) out.push(live[at]!);
    else if (element === shared[sharedDone]) {
      for (const until = sharedDone + 1; sharedDone < until; ) takeNext();
    } else if (sharedDone === shared.length && done < wanted.length) {
      // Compat: a repeated item makes room for the next new one.
      takeNext();
    }
  });
  while (done < wanted.length) takeNext();
  return sameUnless(live, out);
}

/** Returns the original list if the other has exactly its items. */
function sameUnless(list: JsonValue[], other: JsonValue[]): JsonValue[] {
  return other.length === list.length && other.every((item, at) => item === list[at]) ? list : other;
}
