/**
 * Static estimates of the cost and result size of calls, from the sizes of their arguments. The figures are
 * cel-go's. They decide which validation rules a CRD may have, so they are part of the API.
 */

import { lookupTable } from "@quorate/base";
import type { Node } from "../syntax/node.ts";
import type { Type } from "../type/type.ts";
import { type CostRange, covering, exactly, product, scaled, sum, UNKNOWN } from "./range.ts";
import { LIST_COST, STRUCT_COST } from "./running.ts";

/** An argument, as cost estimation sees it. */
export interface Operand {
  readonly node: Node;
  readonly type: Type;
  /** Characters, items or entries; unbounded if unknown. */
  readonly size: CostRange;
  /** For a list: the size of its items. */
  readonly itemSize: CostRange;
}

/** The cost excluding the arguments, and the result size if the call determines it. */
export interface CallEstimate {
  readonly cost: CostRange;
  readonly size?: CostRange | undefined;
}

type Estimate = (target: Operand | undefined, args: readonly Operand[]) => CallEstimate | undefined;

const PER_CHARACTER = 0.1;
const PER_PATTERN_CHARACTER = 0.25;
const ONE = exactly(1);

/** The first of receiver and arguments. */
const firstOf = (target: Operand | undefined, args: readonly Operand[]) => target ?? args[0]!;

const traversal =
  (factor: number, keepsSize = false): Estimate =>
  (target, args) => {
    const { size } = firstOf(target, args);
    return { cost: scaled(size, factor * PER_CHARACTER), size: keepsSize ? size : undefined };
  };

const nominal: Estimate = () => ({ cost: ONE });

function patternCost(text: CostRange, pattern: CostRange): CostRange {
  return product(scaled(sum(text, ONE), PER_CHARACTER), scaled(pattern, PER_PATTERN_CHARACTER));
}

const matches: Estimate = (target, args) => {
  const [text, pattern] = target ? [target, args[0]!] : (args as [Operand, Operand]);
  return { cost: patternCost(text.size, pattern.size) };
};

const find: Estimate = (target, args) => ({
  cost: patternCost(target!.size, args[0]!.size),
  size: { min: 0, max: target!.size.max },
});

const isText = ({ kind }: Type) => kind === "string" || kind === "bytes";

/** Every item is visited, strings character by character. */
const searched: Estimate = (target) => {
  const { type, size, itemSize } = target!;
  const [item] = type.parameters;
  if (!item) return { cost: scaled(size, PER_CHARACTER) };
  return { cost: product(size, isText(item) ? sum(ONE, scaled(itemSize, PER_CHARACTER)) : ONE) };
};

/** The minimum and maximum length of a string after replacements. */
const replace: Estimate = (target, [old, by]) => {
  const { size } = target!;
  const count = (length: number, part: number, isLonger: boolean) => {
    if (part === 0) return { count: length + 1, kept: length };
    return isLonger ? { count: Math.ceil(length / part), kept: 0 } : { count: 0, kept: length };
  };
  const most = count(size.max, old!.size.min, by!.size.max > old!.size.min);
  const least = count(size.min, old!.size.max, old!.size.max > by!.size.min);
  const counts = { min: least.count, max: most.count };
  return {
    cost: scaled(size, 2 * PER_CHARACTER),
    size: sum(product(counts, by!.size), { min: least.kept, max: most.kept }),
  };
};

const split: Estimate = (target, args) => {
  const { size } = target!;
  const limit = args[1]?.node.kind === "literal" ? Number(args[1].node.value) : undefined;
  const max = limit === undefined ? size.max : limit < 0 ? UNKNOWN.max : limit;
  return { cost: scaled(size, 2 * PER_CHARACTER), size: { min: 0, max } };
};

const join: Estimate = (target, [separator]) => {
  const { size, itemSize } = target!;
  let length = product(size, itemSize);
  if (separator) {
    const gaps = { min: Math.max(0, size.min - 1), max: Math.max(0, size.max - 1) };
    length = sum(length, product(separator.size, gaps));
  }
  return { cost: scaled(length, PER_CHARACTER), size: length };
};

const selector: Estimate = (_, [text]) => {
  const requirements = scaled(scaled(text!.size, 0.5), LIST_COST + STRUCT_COST);
  return { cost: sum(exactly(LIST_COST), scaled(text!.size, PER_CHARACTER), requirements) };
};

/** Addresses have 4 or 16 bytes. */
const ADDRESS: CostRange = { min: 4, max: 16 };

const containsAddress =
  (isNetwork: boolean, isGivenAsText: boolean): Estimate =>
  (_, [other]) => {
    const costs = [scaled(sum(ADDRESS, ADDRESS), PER_CHARACTER)];
    if (isNetwork) costs.push(scaled(ADDRESS, PER_CHARACTER), ONE);
    if (isGivenAsText) costs.push(scaled(other!.size, PER_CHARACTER));
    return { cost: sum(...costs) };
  };

/** A call that builds a list: its size plus the base cost of a list. */
function allocation(size: CostRange, factor: number): CallEstimate {
  return { cost: sum(scaled(size, factor), exactly(1 + LIST_COST)), size };
}

/** A non-negative integer literal. */
function numberOf(operand: Operand | undefined, otherwise: number): number {
  const value = operand?.node.kind === "literal" ? operand.node.value : undefined;
  return typeof value === "number" && Number.isInteger(value) ? Math.max(0, value) : otherwise;
}

const selfComparison = ({ size }: Operand, item: string): CallEstimate => {
  const isOfTexts = item === "string" || item === "bytes";
  return allocation(product(size, size), isOfTexts ? 2 + PER_CHARACTER : 2);
};

const sets =
  (factor: number): Estimate =>
  (_, [a, b]) => ({ cost: sum(scaled(product(a!.size, b!.size), factor), ONE) });

const concatenation =
  (isOfTexts: boolean): Estimate =>
  (_, [a, b]) => {
    const size = sum(a!.size, b!.size);
    return { cost: isOfTexts ? scaled(size, PER_CHARACTER) : ONE, size };
  };

const comparison: Estimate = (_, [a, b]) => {
  const max = Math.min(a!.size.max, b!.size.max);
  return { cost: scaled({ min: Number(max > 0), max }, PER_CHARACTER) };
};

const CHEAP_TO_COMPARE = new Set([
  ...[
    "net.IP",
    "net.CIDR",
    "kubernetes.Quantity",
    "kubernetes.Semver",
    "kubernetes.authorization.Authorizer",
  ],
  ...["PathCheck", "GroupCheck", "ResourceCheck", "Decision"].map(
    (name) => `kubernetes.authorization.${name}`,
  ),
]);

const equality: Estimate = (target, args) => {
  const [a, b] = args as [Operand, Operand];
  if (a.type.is(b.type)) {
    if (CHEAP_TO_COMPARE.has(a.type.name)) return { cost: ONE };
    if (a.type.name === "kubernetes.NamedFormat") return { cost: scaled({ min: 1, max: 64 }, PER_CHARACTER) };
    if (a.type.name === "kubernetes.URL") {
      return { cost: scaled({ min: 1, max: covering(a.size, b.size).max }, PER_CHARACTER) };
    }
  }
  return comparison(target, args);
};

const BY_OVERLOAD: Readonly<Record<string, Estimate>> = lookupTable({
  string_format: traversal(1),
  string_to_bytes: (_, [text]) => ({
    cost: scaled(text!.size, PER_CHARACTER),
    size: { min: text!.size.min, max: text!.size.max * 4 },
  }),
  bytes_to_string: (_, [bytes]) => ({
    cost: scaled(bytes!.size, PER_CHARACTER),
    size: { min: Math.floor(bytes!.size.min / 4), max: bytes!.size.max },
  }),
  strings_quote: (_, [text]) => ({
    cost: scaled(text!.size, PER_CHARACTER),
    size: { min: text!.size.min + 2, max: text!.size.max * 2 + 2 },
  }),
  starts_with_string: (_, [part]) => ({ cost: scaled(part!.size, PER_CHARACTER) }),
  ends_with_string: (_, [part]) => ({ cost: scaled(part!.size, PER_CHARACTER) }),
  in_list: (_, [, list]) => ({ cost: list!.size }),
  matches,
  matches_string: matches,
  contains_string: (target, [part]) => ({
    cost: product(scaled(target!.size, PER_CHARACTER), scaled(part!.size, PER_CHARACTER)),
  }),
  add_string: concatenation(true),
  add_bytes: concatenation(true),
  add_list: concatenation(false),
  equals: equality,
  not_equals: comparison,
  ...Object.fromEntries(
    ["less", "less_equals", "greater", "greater_equals"].flatMap((order) => [
      [`${order}_string`, comparison],
      [`${order}_bytes`, comparison],
    ]),
  ),
  list_slice: (target, [start, end]) =>
    allocation(exactly(Math.max(0, numberOf(end, target!.size.max) - numberOf(start, 0))), 1),
  list_flatten: (target) => allocation(target!.size, 1),
  list_flatten_int: (target, [depth]) => allocation(target!.size, numberOf(depth, UNKNOWN.max)),
  lists_range: (_, [size]) => allocation(exactly(numberOf(size, UNKNOWN.max)), 1),
  list_reverse: (target) => allocation(target!.size, 1),
  list_distinct: (target) => allocation(product(target!.size, target!.size), 2),
  list_sets_contains_list: sets(1),
  list_sets_intersects_list: sets(1),
  list_sets_equivalent_list: sets(2),
  cidr_ip: nominal,
  cidr_contains_ip_ip: containsAddress(false, false),
  cidr_contains_ip_string: containsAddress(false, true),
  cidr_contains_cidr: containsAddress(true, false),
  cidr_contains_cidr_string: containsAddress(true, true),
});

const BY_FUNCTION: Readonly<Record<string, Estimate>> = lookupTable({
  check: () => ({ cost: exactly(350_000) }),
  fieldSelector: selector,
  labelSelector: selector,
  ...Object.fromEntries(
    ["isSorted", "sum", "max", "min", "indexOf", "lastIndexOf", "includes"].map((name) => [name, searched]),
  ),
  ...Object.fromEntries(
    ["url", "jsonpatch.escapeKey", "lowerAscii", "upperAscii", "substring", "trim"].map((name) => {
      return [name, traversal(1, true)];
    }),
  ),
  ...Object.fromEntries(
    ["cidr", "isIP", "isCIDR", "ip", "quantity", "isQuantity", "semver", "isSemver"].map((name) => {
      return [name, traversal(1)];
    }),
  ),
  "ip.isCanonical": traversal(2),
  replace,
  split,
  join,
  find,
  findAll: find,
  // The longest pattern of a format has 128 characters.
  validate: (_, [text]) => ({
    cost: scaled(scaled(text!.size, PER_CHARACTER), 128 * PER_PATTERN_CHARACTER),
  }),
});

/** The estimate for one overload of a call. */
export function estimateCall(
  name: string,
  overload: string,
  target: Operand | undefined,
  args: readonly Operand[],
): CallEstimate {
  const sorted = /^list_(.+)_(sort|sortByAssociatedKeys)$/.exec(overload);
  if (sorted) return selfComparison(sorted[2] === "sort" ? target! : args[0]!, sorted[1]!);
  const estimate = Object.hasOwn(BY_OVERLOAD, overload)
    ? BY_OVERLOAD[overload]
    : Object.hasOwn(BY_FUNCTION, name)
      ? BY_FUNCTION[name]
      : undefined;
  return estimate?.(target, args) ?? { cost: ONE };
}
