/** Functions of lists, sets and optional values. */

import { lookupTable } from "@quorate/base";
import { add } from "../value/arithmetic.ts";
import { CelError, noOverload } from "../value/cel-error.ts";
import { isMap, mapSize } from "../value/collection.ts";
import { spend } from "../value/effort.ts";
import { equal } from "../value/equal.ts";
import { Double, isNumeric, toDouble, Uint } from "../value/number.ts";
import { Optional } from "../value/optional.ts";
import { compare } from "../value/order.ts";
import { Duration } from "../value/time.ts";
import { typeOf } from "../value/type-of.ts";
import { declare, forEachType } from "./declaration.ts";

type List = readonly unknown[];
type Int = number | bigint;

const ORDERED = ["int", "uint", "double", "bool", "duration", "timestamp", "string", "bytes"];
const ZEROS: Readonly<Record<string, unknown>> = lookupTable({
  int: 0,
  uint: new Uint(0),
  double: new Double(0),
  duration: new Duration(0n),
});

/** Bound: the longest list that a function generates. */
const LENGTH_MAX = 1_000_000;

function isSorted(list: List): unknown {
  for (let at = 1; at < list.length; at++) {
    const order = compare(list[at - 1], list[at]);
    if (order instanceof CelError) return order;
    if (order > 0) return false;
  }
  return true;
}

function sum(zero: unknown) {
  return (list: List): unknown => {
    let total = zero;
    for (const item of list) total = add(total, item);
    return total;
  };
}

/** The first minimum (`sign` -1) or maximum (1). */
function extreme(name: string, sign: 1 | -1) {
  return (list: List): unknown => {
    if (list.length === 0) return new CelError(`${name} called on empty list`);
    let best = list[0];
    for (const item of list) {
      const order = compare(item, best);
      if (order instanceof CelError) return order;
      if (order === sign) best = item;
    }
    return best;
  };
}

function indexOf(list: List, item: unknown): number {
  return list.findIndex((other) => equal(other, item));
}

function includes(list: unknown, item: unknown): boolean {
  return Array.isArray(list) ? indexOf(list, item) >= 0 : equal(list, item);
}

function slice(list: List, start: Int, end: Int): unknown {
  const reject = (why: string) => new CelError(`cannot slice(${start}, ${end}), ${why}`);
  if (start < 0 || end < 0) return reject("negative indexes not supported");
  if (start > end) return reject("start index must be less than or equal to end index");
  return end > list.length ? reject(`list is length ${list.length}`) : list.slice(Number(start), Number(end));
}

function flatten(list: List, depth: Int = 1): unknown {
  if (depth < 0) return new CelError("level must be non-negative");
  return list.flat(Math.min(Number(depth), 1000));
}

function sortBy(list: List, keys: List): unknown {
  if (list.length !== keys.length) return noOverload(list, keys);
  const type = typeOf(keys[0]);
  let problem: CelError | undefined;
  spend(keys.length * 100);
  const places = Array.from(keys.keys()).sort((a, b) => {
    const order =
      typeOf(keys[a]) === type && typeOf(keys[b]) === type ? compare(keys[a], keys[b]) : undefined;
    if (typeof order === "number") return order;
    problem ??= order ?? new CelError("list elements must have the same type");
    return 0;
  });
  if (keys.length > 0 && compare(keys[0], keys[0]) instanceof CelError) {
    return new CelError("list elements must be comparable");
  }
  return problem ?? places.map((at) => list[at]);
}

function distinct(list: List): unknown[] {
  const found: unknown[] = [];
  const seen = new Set<unknown>();
  for (const item of list) {
    if (typeof item === "string" ? seen.has(item) : indexOf(found, item) >= 0) continue;
    if (typeof item === "string") seen.add(item);
    found.push(item);
  }
  return found;
}

function range(size: Int): unknown {
  if (size < 0) return new CelError(`lists.range: size must be non-negative, got ${size}`);
  if (size > LENGTH_MAX)
    return new CelError(`lists.range: size ${size} exceeds maximum allowed (${LENGTH_MAX})`);
  return Array.from({ length: Number(size) }, (_, at) => at);
}

const hasAll = (list: List, items: List) => items.every((item) => indexOf(list, item) >= 0);

/** Functions of lists and `sets.*`. */
export const LISTS = [
  ...declare({
    "list_a_index_of_int: (list<A>).indexOf(A) -> int": indexOf,
    "list_a_last_index_of_int: (list<A>).lastIndexOf(A) -> int": (list: List, item: unknown) =>
      list.findLastIndex((other) => equal(other, item)),
    "list_sets_contains_list: sets.contains(list<T>, list<T>) -> bool": hasAll,
    "list_sets_equivalent_list: sets.equivalent(list<T>, list<T>) -> bool": (a: List, b: List) =>
      hasAll(a, b) && hasAll(b, a),
    "list_sets_intersects_list: sets.intersects(list<T>, list<T>) -> bool": (a: List, b: List) =>
      a.some((item) => indexOf(b, item) >= 0),
  }),
  ...forEachType(ORDERED, {
    "list_$_is_sorted_bool: (list<$>).isSorted() -> bool": isSorted,
    "list_$_max_$: (list<$>).max() -> $": extreme("max", 1),
    "list_$_min_$: (list<$>).min() -> $": extreme("min", -1),
  }),
  ...Object.entries(ZEROS).flatMap(([type, zero]) =>
    declare({ [`list_${type}_sum_${type}: (list<${type}>).sum() -> ${type}`]: sum(zero) }),
  ),
];

/** cel-go's list extensions, which Kubernetes has since 1.34. */
export const LISTS_OF_1_34 = [
  ...declare({
    "list_slice: (list<T>).slice(int, int) -> list<T>": slice,
    "list_flatten: (list<list<T>>).flatten() -> list<T>": flatten,
    "list_flatten_int: (list<dyn>).flatten(int) -> list<dyn>": flatten,
    "lists_range: lists.range(int) -> list<int>": range,
    "list_reverse: (list<T>).reverse() -> list<T>": (list: List) => list.toReversed(),
    "list_distinct: (list<T>).distinct() -> list<T>": distinct,
  }),
  ...forEachType(ORDERED, {
    "list_$_sort: (list<$>).sort() -> list<$>": (list: List) => sortBy(list, list),
  }),
  ...ORDERED.flatMap((type) =>
    declare({
      [`list_${type}_sortByAssociatedKeys: (list<T>).@sortByAssociatedKeys(list<${type}>) -> list<T>`]:
        sortBy,
    }),
  ),
];

/** What Kubernetes' own list library has since 1.37. */
export const LISTS_OF_1_37 = declare({
  "list_includes_dyn_dyn: (dyn).includes(dyn) -> bool": includes,
});

function isZero(value: unknown): boolean {
  if (value === null || value === false || value === "") return true;
  if (isNumeric(value)) return toDouble(value) === 0;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  if (value instanceof Duration) return value.nanos === 0n;
  return isMap(value) && mapSize(value) === 0;
}

function unwrap(list: List): unknown {
  const found: unknown[] = [];
  for (const item of list) {
    if (!(item instanceof Optional)) return new CelError(`value ${item} is not optional`);
    if (item.hasValue) found.push(item.value);
  }
  return found;
}

const first = (list: List) => (list.length === 0 ? Optional.none : new Optional(list[0]));
const last = (list: List) => (list.length === 0 ? Optional.none : new Optional(list.at(-1)));

/** `optional.*` and the methods of optional values. */
export const OPTIONALS = declare({
  "optional_of: optional.of(V) -> optional<V>": (value: unknown) => new Optional(value),
  "optional_ofNonZeroValue: optional.ofNonZeroValue(V) -> optional<V>": (value: unknown) =>
    isZero(value) ? Optional.none : new Optional(value),
  "optional_none: optional.none() -> optional<V>": () => Optional.none,
  "optional_value: (optional<V>).value() -> V": ({ value }: Optional) =>
    value === undefined ? new CelError("optional.none() dereference") : value,
  "optional_hasValue: (optional<V>).hasValue() -> bool": ({ hasValue }: Optional) => hasValue,
  "optional_or_optional: (optional<V>).or(optional<V>) -> optional<V>": undefined,
  "optional_orValue_value: (optional<V>).orValue(V) -> V": undefined,
  "list_first: (list<V>).first() -> optional<V>": first,
  "list_last: (list<V>).last() -> optional<V>": last,
  "optional_unwrap: optional.unwrap(list<optional<V>>) -> list<V>": unwrap,
  "optional_unwrapOpt: (list<optional<V>>).unwrapOpt() -> list<V>": unwrap,
});
