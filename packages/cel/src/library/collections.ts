/** `size`, regular expressions, and the helpers with which comprehensions build maps. */

import { compileRegex } from "../regex/regex.ts";
import { CelError } from "../value/cel-error.ts";
import { sizeOf } from "../value/size.ts";
import { declare } from "./declaration.ts";

function matches(text: string, pattern: string): unknown {
  const regex = compileRegex(pattern);
  return regex instanceof CelError ? regex : regex.test(text);
}

function find(text: string, pattern: string): unknown {
  const regex = compileRegex(pattern);
  return regex instanceof CelError
    ? new CelError(`Illegal regex: ${regex.message}`)
    : (regex.find(text) ?? "");
}

function findAll(text: string, pattern: string, limit: number | bigint = -1): unknown {
  const regex = compileRegex(pattern);
  if (regex instanceof CelError) return new CelError(`Illegal regex: ${regex.message}`);
  return regex.findAll(text, Number(limit));
}

/** `size`, `matches`, `find`, `findAll`. */
export const COLLECTIONS = declare({
  "size_bytes: size(bytes) -> int": sizeOf,
  "bytes_size: (bytes).size() -> int": sizeOf,
  "size_list: size(list<A>) -> int": sizeOf,
  "list_size: (list<A>).size() -> int": sizeOf,
  "size_map: size(map<A, B>) -> int": sizeOf,
  "map_size: (map<A, B>).size() -> int": sizeOf,
  "size_string: size(string) -> int": sizeOf,
  "string_size: (string).size() -> int": sizeOf,
  "matches: matches(string, string) -> bool": matches,
  "matches_string: (string).matches(string) -> bool": matches,
  "string_find_string: (string).find(string) -> string": find,
  "string_find_all_string: (string).findAll(string) -> list<string>": findAll,
  "string_find_all_string_int: (string).findAll(string, int) -> list<string>": findAll,
  "@mapInsert_map_key_value: cel.@mapInsert(map<K, V>, K, V) -> map<K, V>": undefined,
  "@mapInsert_map_map: cel.@mapInsert(map<K, V>, map<K, V>) -> map<K, V>": undefined,
});
