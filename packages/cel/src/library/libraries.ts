/** All functions by name, for new expressions and for stored ones. */
import type { Type } from "../type/type.ts";
import { AUTHORIZATION } from "./authorization.ts";
import { CALENDAR } from "./calendar.ts";
import { COLLECTIONS } from "./collections.ts";
import { CONVERSIONS } from "./conversions.ts";
import { declare, type Overload } from "./declaration.ts";
import { LISTS, LISTS_OF_1_37, OPTIONALS } from "./lists.ts";
import { NAMED_FORMATS } from "./named-formats.ts";
import { NETWORK, NETWORK_TYPES } from "./network.ts";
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
  ...VERSIONS,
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

/** What new expressions may call. */
export const FUNCTIONS: ReadonlyMap<string, readonly Overload[]> = Map.groupBy(ALL, ({ name }) => name);
/** What stored expressions may call. */
export const NEWEST_FUNCTIONS: ReadonlyMap<string, readonly Overload[]> = Map.groupBy(
  [...ALL, ...LISTS_OF_1_37],
  ({ name }) => name,
);
