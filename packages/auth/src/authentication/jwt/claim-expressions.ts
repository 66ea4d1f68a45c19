/**
 * The CEL expressions of an AuthenticationConfiguration. `claims` are the token's claims, and `user` is the
 * user that they were mapped to.
 */
import {
  BOOL,
  compile,
  Double,
  DYN,
  Environment,
  escapeName,
  listOf,
  mapOf,
  type Program,
  STRING,
  struct,
  type Type,
  toJson,
} from "@quorate/cel";
import { isObject, type JsonObject } from "@quorate/object";
import type { UserInfo } from "../user-info.ts";

const TEXTS = listOf(STRING);
const USER_FIELDS: ReadonlyMap<string, Type> = new Map([
  ["username", STRING],
  ["uid", STRING],
  ["groups", TEXTS],
  ["extra", mapOf(STRING, TEXTS)],
]);
const ENVIRONMENTS = {
  claims: new Environment({ variables: { claims: mapOf(STRING, DYN) }, isStored: true }),
  user: new Environment({
    variables: { user: struct("kubernetes.UserInfo", (name) => USER_FIELDS.get(name)) },
    isStored: true,
  }),
} as const;

/** A program, or why there is none. */
export type CompiledExpression =
  | { readonly program: Program; readonly problem?: undefined }
  | { readonly program?: undefined; readonly problem: string };

/** Compiles an expression over `variable`; a rule must return a bool. */
export function compileExpression(
  expression: string,
  variable: keyof typeof ENVIRONMENTS,
  isRule: boolean,
): CompiledExpression {
  const compiled = compile(expression, ENVIRONMENTS[variable]);
  if (compiled.program === undefined) return { problem: compiled.problem };
  if (isRule && !compiled.program.resultType.is(BOOL)) return { problem: "must evaluate to bool" };
  return { program: compiled.program };
}

/** A compiled expression that was validated before. */
export function programOf(expression: string, variable: keyof typeof ENVIRONMENTS, isRule: boolean): Program {
  const { program, problem } = compileExpression(expression, variable, isRule);
  if (program === undefined) throw new Error(problem);
  return program;
}

/** An expression's result as plain JSON; throws an Error that shows the expression. */
export function evaluate(program: Program, variables: Readonly<Record<string, unknown>>): unknown {
  const { value, error } = program.run(variables);
  if (error !== undefined) throw new Error(`expression '${program.source}' resulted in error: ${error}`);
  return toJson(value);
}

/** The user as expressions read it. */
export function userValue({ name, uid, groups, extra }: UserInfo): JsonObject {
  return forExpressions({ username: name, uid, groups, extra }) as JsonObject;
}

/**
 * JSON as these expressions see it. All numbers are doubles. Names with dots, dashes and slashes can be
 * written as fields (`claims.example__dot__com`): each gets an alias that is not enumerable.
 */
export function forExpressions(value: unknown): unknown {
  if (Number.isInteger(value)) return new Double(value as number);
  if (Array.isArray(value)) return value.map(forExpressions);
  if (!isObject(value)) return value;
  const copy: JsonObject = Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, forExpressions(field)]),
  ) as JsonObject;
  for (const name of Object.keys(copy)) {
    const written = escapeName(name);
    if (written === undefined || written === name || Object.hasOwn(copy, written)) continue;
    Object.defineProperty(copy, written, { value: copy[name], enumerable: false });
  }
  return copy;
}
