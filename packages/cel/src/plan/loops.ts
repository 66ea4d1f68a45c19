/**
 * Macros as loops. For every item each one charges what cel-go's general comprehension costs: the condition,
 * the accumulator and the step.
 */

import { lookupTable } from "@quorate/base";
import { LIST_COST } from "../cost/running.ts";
import type { Comprehension, Loop } from "../syntax/node.ts";
import type { Shape } from "../type/shape.ts";
import { CelError, NO_SUCH_OVERLOAD } from "../value/cel-error.ts";
import { CelMap, entryOf, isMap, keysOf } from "../value/collection.ts";
import { typeOf } from "../value/type-of.ts";
import { LIMIT_EXCEEDED } from "./calls.ts";
import type { Evaluate, Frame, Planned } from "./planned.ts";

/** What a loop's variables hold, and the planned parts of its body. */
export interface LoopParts {
  readonly range: Planned;
  readonly slots: readonly [number, number?];
  readonly filter: Planned | undefined;
  readonly body: Planned;
}

/** The shapes of a loop's one or two variables, when it iterates over JSON with a schema. */
export function shapesOfLoop({ secondVariable }: Comprehension, range: Planned): (Shape | undefined)[] {
  const { shape } = range.json ?? {};
  if (!shape?.element) return [undefined, undefined];
  if (secondVariable !== undefined) return [undefined, shape.element];
  return shape.type.kind === "list" ? [shape.element, undefined] : [undefined, undefined];
}

const TYPE_NAMES: Readonly<Record<string, string>> = lookupTable({
  bool: "Bool",
  bytes: "Bytes",
  double: "Double",
  int: "Int",
  null_type: "Null",
  string: "String",
  uint: "Uint",
});

function notIterable(range: unknown): CelError {
  const { name } = typeOf(range);
  return new CelError(`got 'types.${TYPE_NAMES[name] ?? name}', expected iterable type`);
}

/** The range: JSON as it is where the loop's variables know its schema. */
function rangeOf({ range }: LoopParts): Evaluate {
  return range.json?.shape.element ? range.json.get : range.run;
}

/**
 * Sets the loop's variables to each item in turn, until an iteration yields a result. Returns that, or
 * `undefined` if none does.
 */
function iterate(frame: Frame, items: unknown, parts: LoopParts, turn: (first: unknown) => unknown): unknown {
  if (items instanceof CelError) return items;
  const [first, second] = parts.slots;
  const { slots } = frame;
  const isList = Array.isArray(items);
  if (!isList && !isMap(items)) return notIterable(items);
  const entries: readonly unknown[] = isList ? items : keysOf(items);
  for (let at = 0; at < entries.length; at++) {
    const entry = entries[at];
    slots[first] = isList && second !== undefined ? at : entry;
    if (second !== undefined) slots[second] = isList ? entry : entryOf(items, entry);
    const result = turn(slots[first]);
    if (result !== undefined) return result;
    if (frame.cost > frame.limit) return LIMIT_EXCEEDED;
  }
  return undefined;
}

/** The plan of a loop whose parts are planned. */
export function planLoop(loop: Loop, parts: LoopParts): Planned {
  return { run: runLoop(loop, parts), kind: "value" };
}

function runLoop(loop: Loop, parts: LoopParts): Evaluate {
  switch (loop.kind) {
    case "all":
      return quantify(parts, false, 2);
    case "exists":
      return quantify(parts, true, 3);
    case "existsOne":
      return existsOne(parts);
    case "list":
      return collect(parts);
    default:
      return collectMap(parts, loop.kind === "mapEntry");
  }
}

/** `all` and `exists`: ends at the first `decisive` result, which also absorbs errors before it. */
function quantify(parts: LoopParts, decisive: boolean, conditionCost: number): Evaluate {
  const range = rangeOf(parts);
  const test = parts.body.run;
  const [slot, second] = parts.slots;
  return (frame) => {
    const items = range(frame);
    let problem: CelError | undefined;
    let isDecided = false;
    const turn = (): true | undefined => {
      frame.cost += conditionCost;
      if (isDecided) return true;
      frame.cost += 1;
      const outcome = test(frame);
      if (outcome === decisive) isDecided = true;
      else if (outcome !== !decisive) problem ??= outcome instanceof CelError ? outcome : NO_SUCH_OVERLOAD;
      return undefined;
    };
    if (Array.isArray(items) && second === undefined) {
      for (const item of items) {
        frame.slots[slot] = item;
        if (turn()) break;
        if (frame.cost > frame.limit) return LIMIT_EXCEEDED;
      }
    } else {
      const ended = iterate(frame, items, parts, turn);
      if (ended instanceof CelError) return ended;
    }
    frame.cost += 1;
    return isDecided ? decisive : (problem ?? !decisive);
  };
}

function existsOne(parts: LoopParts): Evaluate {
  const range = rangeOf(parts);
  const test = parts.body.run;
  return (frame) => {
    const items = range(frame);
    if (items instanceof CelError) return items;
    let count = 0;
    let problem: CelError | undefined;
    const ended = iterate(frame, items, parts, () => {
      const outcome = test(frame);
      if (outcome === true) {
        frame.cost += 2;
        count++;
      } else if (outcome !== false) problem = outcome instanceof CelError ? outcome : NO_SUCH_OVERLOAD;
      return undefined;
    });
    frame.cost += 2;
    return ended ?? problem ?? count === 1;
  };
}

/** Whether the filter lets an item through, or its error. */
function passes(filter: Planned | undefined, frame: Frame): boolean | CelError {
  if (!filter) return true;
  const outcome = filter.run(frame);
  return typeof outcome === "boolean" || outcome instanceof CelError ? outcome : NO_SUCH_OVERLOAD;
}

function collect(parts: LoopParts): Evaluate {
  const range = rangeOf(parts);
  const { filter, body } = parts;
  const cost = body.constant ? 2 : 2 + LIST_COST;
  return (frame) => {
    const items = range(frame);
    if (items instanceof CelError) return items;
    const found: unknown[] = [];
    let problem: CelError | undefined;
    const ended = iterate(frame, items, parts, () => {
      const outcome = passes(filter, frame);
      if (outcome instanceof CelError) problem = outcome;
      if (outcome !== true) return undefined;
      frame.cost += cost;
      const value = body.run(frame);
      if (value instanceof CelError) problem ??= value;
      else found.push(value);
      return undefined;
    });
    frame.cost += 1;
    return ended ?? problem ?? found;
  };
}

function collectMap(parts: LoopParts, isEntry: boolean): Evaluate {
  const range = rangeOf(parts);
  const { filter, body } = parts;
  return (frame) => {
    const items = range(frame);
    if (items instanceof CelError) return items;
    const found = new CelMap();
    const insert = (key: unknown, value: unknown): CelError | undefined => {
      if (found.get(key) !== undefined) return new CelError(`insert failed: key ${key} already exists`);
      found.set(key, value);
      return undefined;
    };
    const problem = iterate(frame, items, parts, (key) => {
      const outcome = passes(filter, frame);
      if (outcome !== true) return outcome === false ? undefined : outcome;
      frame.cost += isEntry ? 2 : 3;
      const value = body.run(frame);
      if (value instanceof CelError) return value;
      if (!isEntry) return insert(key, value);
      if (!isMap(value)) return NO_SUCH_OVERLOAD;
      for (const name of keysOf(value)) {
        const conflict = insert(name, entryOf(value, name));
        if (conflict) return conflict;
      }
      return undefined;
    });
    frame.cost += 1;
    return problem ?? found;
  };
}
