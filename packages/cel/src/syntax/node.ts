/**
 * The syntax tree. Macros are already expanded in it: a comprehension keeps its general form (start value,
 * condition, step, result), by which it is checked and its cost is estimated, and the name of the loop that
 * it is, by which it runs. The checker fills in `type`, full names, and the overloads of calls.
 *
 * A node may have two parents (`x.optMap(...)` uses x twice), so that expanding never multiplies a tree.
 */

import type { Overload } from "../library/declaration.ts";
import { DYN, type Type } from "../type/type.ts";

interface Base {
  /** Its offset in the source, in UTF-16 units, for errors. */
  readonly at: number;
  /** Set by the checker. */
  type: Type;
}

/** `1`, `'a'`, `null`. */
export interface Literal extends Base {
  readonly kind: "literal";
  readonly value: unknown;
}

/** A variable or a type. */
export interface Identifier extends Base {
  readonly kind: "identifier";
  name: string;
}

/** `operand.field`, or `has(operand.field)`. */
export interface Select extends Base {
  readonly kind: "select";
  readonly operand: Node;
  readonly field: string;
  /** `has(operand.field)`. */
  readonly isTest: boolean;
  /** The full name where `a.b` is one variable or type. */
  qualifiedName?: string;
}

/** A function, a method or an operator (`_+_`). */
export interface Call extends Base {
  readonly kind: "call";
  name: string;
  target: Node | undefined;
  readonly arguments: readonly Node[];
  /** The candidate overloads; exactly one if the argument types are known. */
  overloads: readonly Overload[];
}

/** `[a, ?b]`. */
export interface ListLiteral extends Base {
  readonly kind: "list";
  readonly items: readonly { readonly value: Node; readonly isOptional: boolean }[];
}

/** `{a: b, ?c: d}`. */
export interface MapLiteral extends Base {
  readonly kind: "map";
  readonly entries: readonly {
    readonly at: number;
    readonly key: Node;
    readonly value: Node;
    readonly isOptional: boolean;
  }[];
}

/** `Name{field: value}`. */
export interface StructLiteral extends Base {
  readonly kind: "struct";
  name: string;
  readonly fields: readonly {
    readonly at: number;
    readonly name: string;
    readonly value: Node;
    readonly isOptional: boolean;
  }[];
}

/** The kind of loop that a macro expands to. */
export type Loop =
  | { readonly kind: "all" | "exists" | "existsOne"; readonly test: Node }
  | { readonly kind: "list" | "mapEntry"; readonly filter: Node | undefined; readonly value: Node }
  | { readonly kind: "map"; readonly filter: Node | undefined; readonly value: Node }
  | { readonly kind: "bind" };

/** A comprehension, expanded from a macro. */
export interface Comprehension extends Base {
  readonly kind: "comprehension";
  readonly range: Node;
  readonly variable: string;
  readonly secondVariable: string | undefined;
  readonly accumulator: string;
  readonly start: Node;
  readonly condition: Node;
  readonly step: Node;
  readonly result: Node;
  readonly loop: Loop;
}

/** Any node of a tree. */
export type Node =
  | Literal
  | Identifier
  | Select
  | Call
  | ListLiteral
  | MapLiteral
  | StructLiteral
  | Comprehension;

/** A literal; the checker sets its type. */
export function literal(at: number, value: unknown): Literal {
  return { kind: "literal", at, type: DYN, value };
}

/** A name. */
export function identifier(at: number, name: string): Identifier {
  return { kind: "identifier", at, type: DYN, name };
}

/** A call, with a target where it is a method's. */
export function call(at: number, name: string, args: readonly Node[], target?: Node): Call {
  return { kind: "call", at, type: DYN, name, target, arguments: args, overloads: [] };
}

/** A list of nodes. */
export function list(at: number, ...values: Node[]): ListLiteral {
  return { kind: "list", at, type: DYN, items: values.map((value) => ({ value, isOptional: false })) };
}
