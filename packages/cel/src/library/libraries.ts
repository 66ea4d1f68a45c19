/** All functions by name, for each release of Kubernetes. */
import type { Type } from "../type/type.ts";
import { AUTHORIZATION } from "./authorization.ts";
import { CALENDAR } from "./calendar.ts";
import { COLLECTIONS } from "./collections.ts";
import { CONVERSIONS } from "./conversions.ts";
import { declare, type Overload } from "./declaration.ts";
import { LISTS, LISTS_OF_1_34, LISTS_OF_1_37, OPTIONALS } from "./lists.ts";
import { NAMED_FORMATS } from "./named-formats.ts";
import { NETWORK, NETWORK_OF_1_38, NETWORK_TYPES } from "./network.ts";
import { OPERATORS } from "./operators.ts";
import { format } from "./printf.ts";
import { QUANTITIES } from "./quantities.ts";
import { STRINGS } from "./strings.ts";
import { URLS } from "./urls.ts";
import { VERSIONS } from "./versions.ts";

const TEXT = declare({
  "string_format: (string).format(list<dyn>) -> string": format,
});

const ALL: readonly Overload[] = [
  ...OPERATORS,
  ...COLLECTIONS,
  ...CONVERSIONS,
  ...STRINGS,
  ...TEXT,
  ...CALENDAR,
  ...LISTS,
  ...OPTIONALS,
  ...NETWORK,
  ...URLS,
  ...QUANTITIES,
  ...NAMED_FORMATS,
  ...AUTHORIZATION,
];

/** Functions for patch expressions only: escaping of keys for JSON pointers. */
export const PATCH_FUNCTIONS: readonly Overload[] = declare({
  "string_jsonpatch_escapeKey_string: jsonpatch.escapeKey(string) -> string": (key: string) =>
    key.replaceAll("~", "~0").replaceAll("/", "~1"),
});

/** Types of the libraries' values that expressions can name. */
export const OPAQUE_TYPES: readonly Type[] = NETWORK_TYPES;

/** Libraries by the minor version of Kubernetes that added them. */
const ADDED: readonly (readonly [since: number, functions: readonly Overload[]])[] = [
  [33, VERSIONS],
  [34, LISTS_OF_1_34],
  [37, LISTS_OF_1_37],
  [38, NETWORK_OF_1_38],
];
const byMinor = new Map<number, ReadonlyMap<string, readonly Overload[]>>();

/** The functions that a minor version of Kubernetes has, by name. */
export function functionsOf(minor: number): ReadonlyMap<string, readonly Overload[]> {
  if (!byMinor.has(minor)) {
    const added = ADDED.flatMap(([since, functions]) => (since <= minor ? functions : []));
    byMinor.set(
      minor,
      Map.groupBy([...ALL, ...added], ({ name }) => name),
    );
  }
  return byMinor.get(minor)!;
}
