/** Operators, with fast paths for the common case: comparing numbers and strings. */

import { lookupTable } from "@quorate/base";
import { type CostOf, callCost, comparisonCost } from "../cost/running.ts";
import type { Call } from "../syntax/node.ts";
import { Boxed } from "../type/type.ts";
import { add, divide, modulo, multiply, negate, subtract } from "../value/arithmetic.ts";
import { CelError, NO_SUCH_OVERLOAD, noOverload } from "../value/cel-error.ts";
import { entryOf, identityOf, isKey, isMap, MapValue } from "../value/collection.ts";
import { spend } from "../value/effort.ts";
import { equal, isSameJson } from "../value/equal.ts";
import { compare } from "../value/order.ts";
import { constant, type Evaluate, type JsonAccess, type Planned } from "./planned.ts";

type Binary = (a: unknown, b: unknown) => unknown;

const ARITHMETIC: Readonly<Record<string, Binary>> = lookupTable({
  "_+_": add,
  "_-_": subtract,
  "_*_": multiply,
  "_/_": divide,
  "_%_": modulo,
});

/** Whether an order of -1, 0 or 1 satisfies the operator. */
const ORDERS: Readonly<Record<string, (order: number) => boolean>> = lookupTable({
  "_<_": (order) => order < 0,
  "_<=_": (order) => order <= 0,
  "_>_": (order) => order > 0,
  "_>=_": (order) => order >= 0,
});

/** An operator's plan, or undefined if the name is not an operator. */
export function planOperator(node: Call, args: readonly Planned[]): Planned | undefined {
  const { name, overloads } = node;
  const [a, b, c] = args as [Planned, Planned, Planned];
  const value = (run: Evaluate): Planned => ({ run, kind: "value" });
  switch (name) {
    case "_&&_":
      return value(and(a.run, b.run));
    case "_||_":
      return value(or(a.run, b.run));
    case "_?_:_":
      return { run: choose(a.run, branch(b), branch(c)), kind: "choice" };
    case "!_":
      return value(unary(a.run, (flag) => (typeof flag === "boolean" ? !flag : noOverload(flag))));
    case "-_":
      return value(unary(a.run, negate));
    case "_==_":
      return value(equality(a, b, true));
    case "_!=_":
      return value(equality(a, b, false));
    case "@in":
      return membership(a, b, overloads.length === 1 ? overloads[0]!.id : undefined);
  }
  const cost = callCost(name, overloads.length === 1 ? overloads[0]!.id : undefined);
  const arithmetic = Object.hasOwn(ARITHMETIC, name) ? ARITHMETIC[name] : undefined;
  if (arithmetic) return value(binary(a.run, b.run, arithmetic, cost));
  const isWanted = Object.hasOwn(ORDERS, name) ? ORDERS[name] : undefined;
  return isWanted && value(ordering(a.run, b.run, isWanted, cost));
}

/** Compat: a variable or path in a chosen branch is not charged its own base cost. */
function branch({ run, kind }: Planned): Evaluate {
  if (kind !== "path") return run;
  return (frame) => {
    frame.cost -= 1;
    return run(frame);
  };
}

/** The error for a non-boolean operand: its own error, or "no such overload". */
function notTrue(a: unknown, b: unknown): CelError {
  const odd = typeof a === "boolean" ? b : a;
  return odd instanceof CelError ? odd : NO_SUCH_OVERLOAD;
}

function and(left: Evaluate, right: Evaluate): Evaluate {
  return (frame) => {
    const a = left(frame);
    if (a === false) return false;
    const b = right(frame);
    if (b === false) return false;
    return a === true && b === true ? true : notTrue(a, b);
  };
}

function or(left: Evaluate, right: Evaluate): Evaluate {
  return (frame) => {
    const a = left(frame);
    if (a === true) return true;
    const b = right(frame);
    if (b === true) return true;
    return a === false && b === false ? false : notTrue(a, b);
  };
}

function choose(condition: Evaluate, then: Evaluate, otherwise: Evaluate): Evaluate {
  return (frame) => {
    const flag = condition(frame);
    if (flag === true) return then(frame);
    return flag === false ? otherwise(frame) : notTrue(flag, true);
  };
}

function unary(operand: Evaluate, apply: (value: unknown) => unknown): Evaluate {
  return (frame) => {
    const value = operand(frame);
    frame.cost += 1;
    return value instanceof CelError ? value : apply(value);
  };
}

function binary(left: Evaluate, right: Evaluate, apply: Binary, cost: CostOf | number): Evaluate {
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    frame.cost += typeof cost === "number" ? cost : cost([a, b], undefined);
    if (a instanceof CelError || b instanceof CelError) return a instanceof CelError ? a : b;
    return apply(a, b);
  };
}

function ordering(
  left: Evaluate,
  right: Evaluate,
  isWanted: (order: number) => boolean,
  cost: CostOf | number,
): Evaluate {
  const general = (a: unknown, b: unknown) => {
    const order = compare(a, b);
    return order instanceof CelError ? order : isWanted(order);
  };
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    if (typeof a === "number" && typeof b === "number") {
      frame.cost += 1;
      if (a < b) return isWanted(-1);
      if (a > b) return isWanted(1);
      return a === b ? isWanted(0) : general(a, b);
    }
    if (a instanceof CelError || b instanceof CelError) {
      frame.cost += comparisonCost([a, b], undefined);
      return a instanceof CelError ? a : b;
    }
    frame.cost += typeof cost === "number" ? cost : cost([a, b], undefined);
    return general(a, b);
  };
}

/** Objects and lists with a schema are compared as JSON first: mostly they are the same. */
function equality(left: Planned, right: Planned, wanted: boolean): Evaluate {
  const isContainer = ({ json }: Planned) => json?.shape.fields ?? json?.shape.element;
  if (!isContainer(left) || !isContainer(right)) return equalityOf(left.run, right.run, wanted);
  const [a, b] = [left.json!, right.json!];
  const values: [unknown, unknown] = [undefined, undefined];
  const read = ({ shape }: JsonAccess, json: unknown) =>
    json === null || json instanceof CelError ? json : (shape.read?.(json) ?? json);
  const compareValues = equalityOf(
    () => read(a, values[0]),
    () => read(b, values[1]),
    wanted,
  );
  return (frame) => {
    const [first, second] = [a.get(frame), b.get(frame)];
    if (isJsonContainer(first) && isJsonContainer(second) && isSameJson(first, second)) {
      frame.cost += comparisonCost([first, second], undefined);
      return wanted;
    }
    values[0] = first;
    values[1] = second;
    return compareValues(frame);
  };
}

function isJsonContainer(value: unknown): value is object {
  return typeof value === "object" && value !== null && !(value instanceof CelError);
}

function equalityOf(left: Evaluate, right: Evaluate, wanted: boolean): Evaluate {
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    if (typeof a === "string" && typeof b === "string") {
      const shorter = Math.min(a.length, b.length);
      // A string of up to ten characters costs the same, whatever they are.
      frame.cost += shorter === 0 ? 0 : shorter <= 10 ? 1 : comparisonCost([a, b], undefined);
      return (a === b) === wanted;
    }
    if (a instanceof CelError || b instanceof CelError) {
      frame.cost += comparisonCost([a, b], undefined);
      return a instanceof CelError ? a : b;
    }
    const isOpaque = a instanceof Boxed && !(a instanceof MapValue);
    const isSized = typeof a === "string" || typeof a === "object" || typeof b === "string";
    frame.cost += isOpaque || !isSized ? 1 : comparisonCost([a, b], undefined);
    return equal(a, b) === wanted;
  };
}

/** `x in [...]`; a list of constants is a set, and then free. */
function membership(item: Planned, container: Planned, overload: string | undefined): Planned {
  const list = container.constant?.value;
  if (overload === "in_list" && Array.isArray(list) && list.every(isPrimitive)) {
    if (list.length === 0) return constant(false);
    const set = new Set(list.map(identityOf));
    const run: Evaluate = (frame) => {
      const value = item.run(frame);
      return value instanceof CelError ? value : set.has(identityOf(value));
    };
    return { run, kind: "value" };
  }
  const contains: Binary = (value, within) => {
    if (Array.isArray(within)) {
      spend(within.length);
      return within.some((other) => equal(other, value));
    }
    if (!isMap(within)) return noOverload(within);
    return entryOf(within, value) !== undefined;
  };
  return { run: binary(item.run, container.run, contains, callCost("@in", overload)), kind: "value" };
}

function isPrimitive(value: unknown): boolean {
  return isKey(value) || typeof value === "number" || (value instanceof Boxed && "value" in value);
}
