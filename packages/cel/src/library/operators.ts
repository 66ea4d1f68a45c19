/** Operators and their types. The interpreter implements them: see plan/. */
import { declare, type Overload } from "./declaration.ts";

const NUMBERS = ["int64", "uint64", "double"] as const;
const NAMES = { int64: "int", uint64: "uint", double: "double" } as const;

/** Comparisons work across all numeric types, and otherwise within one type. */
function comparison(symbol: string, id: string): Overload[] {
  const table: Record<string, undefined> = {};
  const add = (suffix: string, left: string, right: string) => {
    table[`${id}_${suffix}: _${symbol}_(${left}, ${right}) -> bool`] = undefined;
  };
  add("bool", "bool", "bool");
  for (const left of NUMBERS) {
    add(left, NAMES[left], NAMES[left]);
    for (const right of NUMBERS) if (left !== right) add(`${left}_${right}`, NAMES[left], NAMES[right]);
  }
  for (const type of ["string", "bytes", "timestamp", "duration"]) add(type, type, type);
  return declare(table);
}

function arithmetic(symbol: string, id: string, types: readonly (keyof typeof NAMES)[]): Overload[] {
  return types.flatMap((type) => {
    const name = NAMES[type];
    return declare({ [`${id}_${type}: _${symbol}_(${name}, ${name}) -> ${name}`]: undefined });
  });
}

/** Every operator for every pair of types that it accepts. */
export const OPERATORS: readonly Overload[] = [
  ...declare({
    "conditional: _?_:_(bool, A, A) -> A": undefined,
    "logical_and: _&&_(bool, bool) -> bool": undefined,
    "logical_or: _||_(bool, bool) -> bool": undefined,
    "logical_not: !_(bool) -> bool": undefined,
    "not_strictly_false: @not_strictly_false(bool) -> bool": undefined,
    "equals: _==_(A, A) -> bool": undefined,
    "not_equals: _!=_(A, A) -> bool": undefined,
    "add_bytes: _+_(bytes, bytes) -> bytes": undefined,
    "add_double: _+_(double, double) -> double": undefined,
    "add_duration_duration: _+_(duration, duration) -> duration": undefined,
    "add_duration_timestamp: _+_(duration, timestamp) -> timestamp": undefined,
    "add_timestamp_duration: _+_(timestamp, duration) -> timestamp": undefined,
    "add_int64: _+_(int, int) -> int": undefined,
    "add_list: _+_(list<A>, list<A>) -> list<A>": undefined,
    "add_string: _+_(string, string) -> string": undefined,
    "add_uint64: _+_(uint, uint) -> uint": undefined,
    "subtract_double: _-_(double, double) -> double": undefined,
    "subtract_duration_duration: _-_(duration, duration) -> duration": undefined,
    "subtract_int64: _-_(int, int) -> int": undefined,
    "subtract_timestamp_duration: _-_(timestamp, duration) -> timestamp": undefined,
    "subtract_timestamp_timestamp: _-_(timestamp, timestamp) -> duration": undefined,
    "subtract_uint64: _-_(uint, uint) -> uint": undefined,
    "negate_double: -_(double) -> double": undefined,
    "negate_int64: -_(int) -> int": undefined,
    "index_list: _[_](list<A>, int) -> A": undefined,
    "index_map: _[_](map<A, B>, A) -> B": undefined,
    "optional_list_index_int: _[_](optional<list<V>>, int) -> optional<V>": undefined,
    "optional_map_index_value: _[_](optional<map<K, V>>, K) -> optional<V>": undefined,
    "list_optindex_optional_int: _[?_](list<V>, int) -> optional<V>": undefined,
    "optional_list_optindex_optional_int: _[?_](optional<list<V>>, int) -> optional<V>": undefined,
    "map_optindex_optional_value: _[?_](map<K, V>, K) -> optional<V>": undefined,
    "optional_map_optindex_optional_value: _[?_](optional<map<K, V>>, K) -> optional<V>": undefined,
    "in_list: @in(A, list<A>) -> bool": undefined,
    "in_map: @in(A, map<A, B>) -> bool": undefined,
    "select_optional_field: _?._(dyn, string) -> optional<V>": undefined,
  }),
  ...arithmetic("/", "divide", ["double", "int64", "uint64"]),
  ...arithmetic("%", "modulo", ["int64", "uint64"]),
  ...arithmetic("*", "multiply", ["double", "int64", "uint64"]),
  ...comparison("<", "less"),
  ...comparison("<=", "less_equals"),
  ...comparison(">", "greater"),
  ...comparison(">=", "greater_equals"),
];
