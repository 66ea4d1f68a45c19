/**
 * Macros: calls that the parser turns into comprehensions, by name and number of arguments. The general form
 * of each loop is cel-go's, because types, errors and estimated costs follow from it.
 */

import { lookupTable } from "@quorate/base";
import { DYN } from "../type/type.ts";
import { type Comprehension, call, identifier, type Loop, list, literal, type Node } from "./node.ts";

/** Invalid arguments of a macro. */
export class MacroError extends Error {
  readonly at: number;

  constructor(at: number, message: string) {
    super(message);
    this.at = at;
  }
}

/** `at` is the call's opening parenthesis. */
export type Macro = (at: number, args: readonly Node[], target: Node) => Node;

/** The accumulator variable; no expression can name it. */
const RESULT = "@result";

function variableName(node: Node, message = "argument must be a simple name"): string {
  if (node.kind !== "identifier") throw new MacroError(node.at, message);
  if (node.name === RESULT || node.name === "__result__") {
    throw new MacroError(node.at, "iteration variable overwrites accumulator variable");
  }
  return node.name;
}

interface Parts {
  readonly range: Node;
  readonly variables: readonly [string, string?];
  readonly start: Node;
  readonly condition: Node;
  readonly step: Node;
  readonly result: Node;
  readonly loop: Loop;
}

function comprehension(at: number, { variables, ...parts }: Parts): Comprehension {
  const [variable, secondVariable] = variables;
  const names = { variable, secondVariable, accumulator: RESULT };
  return { kind: "comprehension", at, type: DYN, ...names, ...parts };
}

/** One variable and the rest of the arguments, or two of each. */
function variablesOf(args: readonly Node[], count: 1 | 2): readonly [string, string?] {
  if (count === 1) return [variableName(args[0]!)];
  const [first, second] = [variableName(args[0]!), variableName(args[1]!)];
  if (first === second) throw new MacroError(args[1]!.at, `duplicate variable name: ${first}`);
  return [first, second];
}

function quantifier(kind: "all" | "exists" | "existsOne", count: 1 | 2): Macro {
  return (at, args, range) => {
    const variables = variablesOf(args, count);
    const test = args[count]!;
    const result = () => identifier(at, RESULT);
    const one = () => literal(at, 1);
    const loop = { kind, test } as const;
    if (kind === "existsOne") {
      const step = call(at, "_?_:_", [test, call(at, "_+_", [result(), one()]), result()]);
      const isOne = call(at, "_==_", [result(), one()]);
      const parts = { start: literal(at, 0), condition: literal(at, true), step, result: isOne };
      return comprehension(at, { range, variables, ...parts, loop });
    }
    const goesOn = kind === "all" ? result() : call(at, "!_", [result()]);
    return comprehension(at, {
      range,
      variables,
      start: literal(at, kind === "all"),
      condition: call(at, "@not_strictly_false", [goesOn]),
      step: call(at, kind === "all" ? "_&&_" : "_||_", [result(), test]),
      result: result(),
      loop,
    });
  };
}

/** A loop that adds to its result for each item that the filter lets through. */
function collect(at: number, parts: Pick<Parts, "range" | "variables" | "start" | "loop">, add: Node): Node {
  const { loop } = parts;
  const filter = "filter" in loop ? loop.filter : undefined;
  const result = () => identifier(at, RESULT);
  const step = filter ? call(at, "_?_:_", [filter, add, result()]) : add;
  return comprehension(at, { ...parts, condition: literal(at, true), step, result: result() });
}

function toList(at: number, range: Node, variables: Parts["variables"], value: Node, filter?: Node): Node {
  const add = call(at, "_+_", [identifier(at, RESULT), list(at, value)]);
  return collect(at, { range, variables, start: list(at), loop: { kind: "list", filter, value } }, add);
}

const map: Macro = (at, args, range) => {
  const variables = [variableName(args[0]!, "argument is not an identifier")] as const;
  return toList(at, range, variables, args.at(-1)!, args.length === 3 ? args[1] : undefined);
};

const filter: Macro = (at, args, range) => {
  const variables = [variableName(args[0]!, "argument is not an identifier")] as const;
  return toList(at, range, variables, args[0]!, args[1]);
};

const transformList: Macro = (at, args, range) =>
  toList(at, range, variablesOf(args, 2), args.at(-1)!, args.length === 4 ? args[2] : undefined);

function transformToMap(kind: "map" | "mapEntry"): Macro {
  return (at, args, range) => {
    const variables = variablesOf(args, 2);
    const value = args.at(-1)!;
    const result = identifier(at, RESULT);
    const parts = kind === "map" ? [result, identifier(at, variables[0]), value] : [result, value];
    const start: Node = { kind: "map", at, type: DYN, entries: [] };
    const loop = { kind, filter: args.length === 4 ? args[2] : undefined, value };
    return collect(at, { range, variables, start, loop }, call(at, "cel.@mapInsert", parts));
  };
}

const has: Macro = (at, [node]) => {
  if (node!.kind !== "select" || node!.isTest)
    throw new MacroError(node!.at, "invalid argument to has() macro");
  return { ...node!, at, isTest: true };
};

/** Binds a name for one expression; the value is computed lazily. */
function bind(at: number, name: string, value: Node, result: Node): Comprehension {
  return {
    ...{
      kind: "comprehension",
      at,
      type: DYN,
      range: list(at),
      variable: "#unused",
      secondVariable: undefined,
    },
    ...{ accumulator: name, start: value, condition: literal(at, false), step: identifier(at, name) },
    ...{ result, loop: { kind: "bind" } },
  };
}

function optionalMap(name: "optMap" | "optFlatMap"): Macro {
  return (at, [variable, value], target) => {
    if (variable!.kind !== "identifier") {
      throw new MacroError(variable!.at, `${name}() variable name must be a simple identifier`);
    }
    const inner = bind(at, variable!.name, call(at, "value", [], target), value!);
    const then = name === "optMap" ? call(at, "optional.of", [inner]) : inner;
    return call(at, "_?_:_", [call(at, "hasValue", [], target), then, call(at, "optional.none", [])]);
  };
}

const SORTED = "@__sortBy_input__";

const sortBy: Macro = (at, args, target) => {
  if (!["list", "select", "identifier", "comprehension", "call"].includes(target.kind)) {
    const message =
      "sortBy can only be applied to a list, identifier, comprehension, call or select expression";
    throw new MacroError(target.at, message);
  }
  const keys = map(at, args, identifier(at, SORTED));
  return bind(at, SORTED, target, call(at, "@sortByAssociatedKeys", [keys], identifier(at, SORTED)));
};

const METHODS: Readonly<Record<string, Macro>> = lookupTable({
  "all/2": quantifier("all", 1),
  "all/3": quantifier("all", 2),
  "exists/2": quantifier("exists", 1),
  "exists/3": quantifier("exists", 2),
  "exists_one/2": quantifier("existsOne", 1),
  "exists_one/3": quantifier("existsOne", 2),
  "existsOne/3": quantifier("existsOne", 2),
  "map/2": map,
  "map/3": map,
  "filter/2": filter,
  "transformList/3": transformList,
  "transformList/4": transformList,
  "transformMap/3": transformToMap("map"),
  "transformMap/4": transformToMap("map"),
  "transformMapEntry/3": transformToMap("mapEntry"),
  "transformMapEntry/4": transformToMap("mapEntry"),
  "optMap/2": optionalMap("optMap"),
  "optFlatMap/2": optionalMap("optFlatMap"),
  "sortBy/2": sortBy,
});

/** `cel.bind(name, value, result)` of cel-go's bindings extension, if that is what a call is. */
export function findBindMacro(
  name: string,
  argumentCount: number,
  target: Node | undefined,
): Macro | undefined {
  if (name !== "bind" || argumentCount !== 3 || target?.kind !== "identifier" || target.name !== "cel") {
    return undefined;
  }
  return (at, [variable, value, result]) => {
    if (variable!.kind === "identifier") return bind(at, variable!.name, value!, result!);
    throw new MacroError(variable!.at, "cel.bind() variable names must be simple identifiers");
  };
}

/** The macro that a call expands to, if it is one. */
export function findMacro(name: string, argumentCount: number, hasTarget: boolean): Macro | undefined {
  if (!hasTarget) return name === "has" && argumentCount === 1 ? has : undefined;
  const key = `${name}/${argumentCount}`;
  return Object.hasOwn(METHODS, key) ? METHODS[key] : undefined;
}
