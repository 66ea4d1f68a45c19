/**
 * The runtime cost of calls: the figures of cel-go, by function and overload. They decide which expressions
 * end with "cost limit exceeded", so they are part of the API.
 */

import { lookupTable } from "@quorate/base";
import { entryOf, isMap, keysOf } from "../value/collection.ts";
import { costSize } from "../value/size.ts";

/** The cost of a call by its arguments (the receiver first) and its result. */
export type CostOf = (args: readonly unknown[], result: unknown) => number;

const PER_CHARACTER = 0.1;
const PER_PATTERN_CHARACTER = 0.25;
/** What creating a list costs, besides its items. */
export const LIST_COST = 10;
/** What creating a map costs, besides its entries. */
export const MAP_COST = 30;
/** What building a struct costs, besides its fields. */
export const STRUCT_COST = 40;

function traversal(size: number, factor = 1): number {
  return Math.ceil(size * factor * PER_CHARACTER);
}

const byFirst = (factor: number): CostOf => {
  return ([first]) => traversal(costSize(first), factor);
};
const bySecond: CostOf = ([, second]) => traversal(costSize(second));
const byBoth: CostOf = ([a, b]) => traversal(costSize(a) + costSize(b));

/** Of two values that are compared, the smaller counts. */
export const comparisonCost: CostOf = ([a, b]) => traversal(Math.min(costSize(a), costSize(b)));

const byPattern: CostOf = ([text, pattern]) =>
  traversal(1 + costSize(text)) * Math.ceil(costSize(pattern) * PER_PATTERN_CHARACTER);

/** The total size of a value, with 1 for each scalar. */
function wholeSize(value: unknown): number {
  if (typeof value === "string") return Math.floor(Buffer.byteLength(value) * PER_CHARACTER);
  if (value instanceof Uint8Array) return Math.floor(value.length * PER_CHARACTER);
  if (Array.isArray(value)) return value.reduce((sum: number, item) => sum + wholeSize(item), 0);
  if (!isMap(value)) return 1;
  return keysOf(value).reduce((sum: number, key) => sum + wholeSize(key) + wholeSize(entryOf(value, key)), 0);
}

const byWhole: CostOf = ([first]) => wholeSize(first);

/** Lists that a call creates: the base cost of a list, 1 for the call, and a cost for each item. */
const allocation = (size: number, factor = 1) => Math.trunc(size * factor) + 1 + LIST_COST;
const byResult: CostOf = (_, result) => allocation(costSize(result));

/** Comparing all items of a list with one another. */
const selfComparison = (place: 0 | 1): CostOf => {
  return (args) => {
    const list = args[place] as readonly unknown[];
    const isText = typeof list[0] === "string" || list[0] instanceof Uint8Array;
    return allocation(list.length ** 2, isText ? 2 + PER_CHARACTER : 2);
  };
};

const bySets = (factor: number): CostOf => {
  return ([a, b]) => 1 + Math.trunc(costSize(a) * costSize(b) * factor);
};

const selectorCost: CostOf = ([, selector]) => {
  const size = costSize(selector);
  return LIST_COST + traversal(size) + Math.ceil(Math.ceil(size * 0.5) * (LIST_COST + STRUCT_COST));
};

const containsAddress =
  (isNetwork: boolean, isText: boolean): CostOf =>
  ([network, other]) => {
    const size = costSize(network);
    const masking = isNetwork ? traversal(size) + 1 : 0;
    return traversal(2 * size) + masking + (isText ? traversal(costSize(other)) : 0);
  };

const AUTHORIZATION_CHECK = 350_000;

/** Costs by overload, which take precedence over those by function. */
const BY_OVERLOAD: Readonly<Record<string, CostOf | number>> = lookupTable({
  starts_with_string: bySecond,
  ends_with_string: bySecond,
  string_to_bytes: byFirst(1),
  bytes_to_string: byFirst(1),
  strings_quote: byFirst(1),
  string_format: byFirst(1),
  in_list: ([, list]) => costSize(list),
  ...Object.fromEntries(
    ["less", "less_equals", "greater", "greater_equals"].flatMap((order) => [
      [`${order}_string`, comparisonCost],
      [`${order}_bytes`, comparisonCost],
    ]),
  ),
  add_string: byBoth,
  add_bytes: byBoth,
  matches: byPattern,
  matches_string: byPattern,
  contains_string: ([text, part]) => traversal(costSize(text)) * traversal(costSize(part)),
  list_slice: byResult,
  lists_range: byResult,
  list_reverse: byResult,
  list_flatten: ([list]) => allocation(costSize(list)),
  list_flatten_int: ([list, depth]) => allocation(costSize(list), Number(depth) < 0 ? 1 : Number(depth)),
  list_distinct: selfComparison(0),
  list_sets_contains_list: bySets(1),
  list_sets_intersects_list: bySets(1),
  list_sets_equivalent_list: bySets(2),
  cidr_ip: 1,
  cidr_contains_ip_ip: containsAddress(false, false),
  cidr_contains_ip_string: containsAddress(false, true),
  cidr_contains_cidr: containsAddress(true, false),
  cidr_contains_cidr_string: containsAddress(true, true),
});

const BY_FUNCTION: Readonly<Record<string, CostOf | number>> = lookupTable({
  check: AUTHORIZATION_CHECK,
  fieldSelector: selectorCost,
  labelSelector: selectorCost,
  ...Object.fromEntries(
    ["isSorted", "sum", "max", "min", "indexOf", "lastIndexOf", "includes"].map((name) => [name, byWhole]),
  ),
  ...Object.fromEntries(
    [
      ...[
        "url",
        "lowerAscii",
        "upperAscii",
        "substring",
        "trim",
        "jsonpatch.escapeKey",
        "cidr",
        "isIP",
        "isCIDR",
      ],
      ...["ip", "quantity", "isQuantity", "semver", "isSemver"],
    ].map((name) => [name, byFirst(1)]),
  ),
  replace: byFirst(2),
  split: byFirst(2),
  "ip.isCanonical": byFirst(2),
  join: (_, result) => traversal(costSize(result), 2),
  find: byPattern,
  findAll: byPattern,
  containsIP: containsAddress(false, false),
  containsCIDR: containsAddress(true, false),
  validate: ([format, text]) => {
    const pattern = (format as { readonly patternSize?: number }).patternSize ?? 0;
    return traversal(1 + costSize(text)) * Math.ceil(pattern * PER_PATTERN_CHARACTER);
  },
});

/** The cost of a call, a number if it is constant; `overload` is undefined for dynamic dispatch. */
export function callCost(name: string, overload: string | undefined): CostOf | number {
  if (overload !== undefined) {
    if (/^list_.*_sort$/.test(overload)) return selfComparison(0);
    if (overload.endsWith("_sortByAssociatedKeys")) return selfComparison(1);
    if (Object.hasOwn(BY_OVERLOAD, overload)) return BY_OVERLOAD[overload]!;
  }
  return Object.hasOwn(BY_FUNCTION, name) ? BY_FUNCTION[name]! : 1;
}
