/** Calls of the libraries' functions: arguments from left to right, the first error ends them. */
import { type CostOf, callCost } from "../cost/running.ts";
import type { Implementation, Overload } from "../library/declaration.ts";
import { compileRegex } from "../regex/regex.ts";
import type { Call } from "../syntax/node.ts";
import { isDynamic, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { spendOn } from "../value/effort.ts";
import { dispatcher } from "./dispatch.ts";
import { constant, type Evaluate, type Planned } from "./planned.ts";

/** Program instantiation failed: a constant is invalid in every run. */
export class PlanError extends Error {}

/** The error of a run that exceeds its cost limit. */
export const LIMIT_EXCEEDED = new CelError("operation cancelled: actual cost limit exceeded");

const CONVERSIONS = new Set("bool bytes double duration dyn int string timestamp type uint".split(" "));
/** Functions whose cost depends on their result; all others are charged before they run. */
const CHARGED_AFTERWARDS = new Set(["join", "slice", "lists.range", "reverse"]);

/** A call whose arguments are planned, the receiver first. */
export function planCall(node: Call, args: readonly Planned[]): Planned {
  const { name, overloads } = node;
  const only = overloads.length === 1 ? overloads[0]! : undefined;
  const withKnownPattern = withPattern(node, args);
  const run = withKnownPattern ?? implementation(node, only);
  if (CONVERSIONS.has(name) && args.length === 1 && args[0]!.constant) {
    const value = run(args[0]!.constant.value);
    if (value instanceof CelError) throw new PlanError(value.message);
    return constant(value);
  }
  const cost = callCost(name, only?.id);
  const isPair = args.length === 2 && !withKnownPattern;
  const traits = { isPair, isPaidAfterwards: CHARGED_AFTERWARDS.has(name), readsItems: name !== "size" };
  return { kind: "value", run: evaluation(args, run, cost, traits) };
}

/** The overload's implementation, or a runtime dispatcher if the types are dynamic. */
function implementation(
  { name, overloads, target, arguments: args }: Call,
  only: Overload | undefined,
): Implementation {
  const types = target ? [target.type, ...args.map(({ type }) => type)] : args.map(({ type }) => type);
  const isSure = only?.run && types.every((type, at) => isSettled(type) || isAnything(only.parameters[at]!));
  return isSure ? only.run! : dispatcher(name, overloads);
}

/**
 * Compat: cel-go counts little or nothing for some functions that traverse a whole value, so that is counted
 * beside the cost.
 */
function counted(result: unknown): unknown {
  spendOn(result);
  return result;
}

function isSettled(type: Type): boolean {
  return !isDynamic(type) && type.kind !== "null" && type.parameters.every(isSettled);
}

function isAnything({ kind }: Type): boolean {
  return kind === "dyn" || kind === "parameter";
}

/** Literal regular expressions are compiled once. */
function withPattern({ name }: Call, args: readonly Planned[]): Implementation | undefined {
  if (name !== "matches" && name !== "find" && name !== "findAll") return undefined;
  const pattern = args[1]?.constant?.value;
  if (typeof pattern !== "string") return undefined;
  const regex = compileRegex(pattern);
  if (regex instanceof CelError) throw new PlanError(regex.message);
  const run: Record<typeof name, Implementation> = {
    matches: (text: string) => regex.test(text),
    find: (text: string) => regex.find(text) ?? "",
    findAll: (text: string, _, limit: number | bigint = -1) => regex.findAll(text, Number(limit)),
  };
  return (text, ...rest) =>
    typeof text === "string" ? run[name](text, ...rest) : new CelError("no such overload");
}

interface CallTraits {
  /** Compat: of two arguments both are computed, of more only those up to the first error. */
  readonly isPair: boolean;
  readonly isPaidAfterwards: boolean;
  /** Otherwise the length of a list makes no difference to the time that the call takes. */
  readonly readsItems: boolean;
}

/** Compat: a call that fails for its arguments is charged if all of them were computed. */
function costOfFailure(args: readonly unknown[], cost: CostOf | number): number {
  return typeof cost === "number" ? cost : cost(args, undefined) || 1;
}

function evaluation(
  args: readonly Planned[],
  run: Implementation,
  cost: CostOf | number,
  { isPair, isPaidAfterwards, readsItems }: CallTraits,
): Evaluate {
  const [first, second] = args.map((arg) => arg.run);
  if (typeof cost === "number" && args.length === 1) {
    return (frame) => {
      const value = first!(frame);
      frame.cost += cost;
      if (frame.cost > frame.limit) return LIMIT_EXCEEDED;
      if (value instanceof CelError) return value;
      if (readsItems || !Array.isArray(value)) spendOn(value);
      return counted(run(value));
    };
  }
  if (typeof cost === "number" && args.length === 2) {
    return (frame) => {
      const a = first!(frame);
      const b = second!(frame);
      frame.cost += cost;
      if (frame.cost > frame.limit) return LIMIT_EXCEEDED;
      if (a instanceof CelError || b instanceof CelError) return a instanceof CelError ? a : b;
      spendOn(a);
      return counted(run(a, b));
    };
  }
  return (frame) => {
    const values: unknown[] = [];
    let problem: CelError | undefined;
    for (const arg of args) {
      const value = arg.run(frame);
      values.push(value);
      if (value instanceof CelError) problem ??= value;
      if (problem && !isPair) break;
      spendOn(value);
    }
    if (problem) {
      if (values.length === args.length) frame.cost += costOfFailure(values, cost);
      return problem;
    }
    if (typeof cost === "number") {
      frame.cost += cost;
      return counted(run(...values));
    }
    if (isPaidAfterwards) {
      const result = counted(run(...values));
      frame.cost += cost(values, result);
      return result;
    }
    frame.cost += cost(values, undefined);
    return frame.cost > frame.limit ? LIMIT_EXCEEDED : counted(run(...values));
  };
}
