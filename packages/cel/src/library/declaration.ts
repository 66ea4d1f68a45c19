/**
 * How a library declares its functions: one line of text for name and types, one function that does it.
 *
 *     "string_char_at_int: (string).charAt(int) -> string": (text, at) => ...
 *     "string_to_ip: ip(string) -> IP": (text) => ...
 *
 * The id before the colon is the reference's: costs go by it. Capital letters `A`, `K`, `V` stand for any
 * type, the same one at each place. Arguments arrive checked against their types, so a function can trust
 * them; an answer may be a CelError.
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

/** What a function does with its arguments, the receiver first. */
export type Implementation = (
  // biome-ignore lint/suspicious/noExplicitAny: the declared types say what arrives
  ...args: any[]
) => unknown;

/** One function for one list of types. */
export interface Overload {
  readonly id: string;
  readonly name: string;
  readonly isMember: boolean;
  /** The receiver's type first, where there is one. */
  readonly parameters: readonly Type[];
  readonly result: Type;
  /** Absent where the interpreter does it by itself, as for operators. */
  readonly run: Implementation | undefined;
  /** Whether it names types that a call decides. */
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

/** `list<A>` and the like, by the names above and those that the library brings. */
function parseType(text: string, own: Readonly<Record<string, Type>>): Type {
  const generic = /^(\w+)<(.+)>$/.exec(text);
  if (!generic) return NAMED[text] ?? own[text] ?? parameter(text);
  const inner = splitTypes(generic[2]!).map((part) => parseType(part, own));
  if (generic[1] === "map") return mapOf(inner[0]!, inner[1]!);
  return { list: listOf, optional: optionalOf, type: typeOfType }[generic[1] as "list"](inner[0]!);
}

/** At the commas outside of `<>`. */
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
    const answer = parseType(result!, types);
    return { ...parsed, result: answer, isGeneric: [answer, ...parameters].some(isGeneric) };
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
