/**
 * How a library declares its functions: a signature string and an implementation.
 *
 *     "string_char_at_int: (string).charAt(int) -> string": (text, at) => ...
 *     "string_to_ip: ip(string) -> IP": (text) => ...
 *
 * The id before the colon is cel-go's overload id, which determines the cost. Capital letters `A`, `K`, `V`
 * are type parameters. Arguments arrive checked against their types, so a function can trust them; a result
 * may be a CelError.
 */

import { lookupTable } from "@quorate/base";
import {
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  NULL,
  optionalOf,
  parameter,
  STRING,
  TIMESTAMP,
  type Type,
  typeOfType,
  UINT,
} from "../type/type.ts";

/** The implementation of an overload; the receiver is the first argument. */
export type Implementation = (
  // biome-ignore lint/suspicious/noExplicitAny: the declared types say what arrives
  ...args: any[]
) => unknown;

/** One overload of a function. */
export interface Overload {
  readonly id: string;
  readonly name: string;
  readonly isMember: boolean;
  /** The receiver's type first, where there is one. */
  readonly parameters: readonly Type[];
  readonly result: Type;
  /** Absent if the interpreter implements it, as for operators. */
  readonly run: Implementation | undefined;
  /** Whether it has type parameters. */
  readonly isGeneric: boolean;
}

const NAMED: Readonly<Record<string, Type>> = lookupTable({
  bool: BOOL,
  bytes: BYTES,
  double: DOUBLE,
  duration: DURATION,
  dyn: DYN,
  int: INT,
  null: NULL,
  string: STRING,
  timestamp: TIMESTAMP,
  uint: UINT,
});

const SIGNATURE = /^([^:\s]+): (?:\((.+?)\)\.)?([^(\s]+)\((.*)\) -> (.+)$/;

/** Parses a type such as `list<A>`, using the names above and the library's own. */
function parseType(text: string, own: Readonly<Record<string, Type>>): Type {
  const generic = /^(\w+)<(.+)>$/.exec(text);
  if (!generic) return NAMED[text] ?? own[text] ?? parameter(text);
  const inner = splitTypes(generic[2]!).map((part) => parseType(part, own));
  if (generic[1] === "map") return mapOf(inner[0]!, inner[1]!);
  return { list: listOf, optional: optionalOf, type: typeOfType }[generic[1] as "list"](inner[0]!);
}

/** Splits at commas outside `<>`. */
function splitTypes(text: string): string[] {
  return text === "" ? [] : text.split(/, (?![^<]*>(?!<))/);
}

function isGeneric(type: Type): boolean {
  return type.kind === "parameter" || type.parameters.some(isGeneric);
}

/** The overloads of a table as above. */
export function declare(
  functions: Readonly<Record<string, Implementation | undefined>>,
  types: Readonly<Record<string, Type>> = {},
): Overload[] {
  return Object.entries(functions).map(([signature, run]) => {
    const [, id, receiver, name, args, result] = SIGNATURE.exec(signature)!;
    const parameters = splitTypes(args!).map((text) => parseType(text, types));
    if (receiver) parameters.unshift(parseType(receiver, types));
    const parsed = { id: id!, name: name!, isMember: receiver !== undefined, parameters, run };
    const returned = parseType(result!, types);
    return { ...parsed, result: returned, isGeneric: [returned, ...parameters].some(isGeneric) };
  });
}

/** The same functions for several types: `$` in a signature stands for each. */
export function forEachType(
  types: readonly string[],
  functions: Readonly<Record<string, Implementation>>,
): Overload[] {
  return Object.entries(functions).flatMap(([signature, run]) =>
    types.flatMap((type) => declare({ [signature.replaceAll("$", type)]: run })),
  );
}
