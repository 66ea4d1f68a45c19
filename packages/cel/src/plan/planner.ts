/** Turns a checked tree into functions. A node that is shared by two parents is planned once. */

import { LIST_COST, MAP_COST, STRUCT_COST } from "../cost/running.ts";
import type { Environment } from "../environment.ts";
import type { Call, Comprehension, ListLiteral, MapLiteral, Node, StructLiteral } from "../syntax/node.ts";
import { CelError } from "../value/cel-error.ts";
import { CelMap } from "../value/collection.ts";
import { Optional } from "../value/optional.ts";
import { StructValue } from "../value/struct-value.ts";
import { typeOf } from "../value/type-of.ts";
import { planCall } from "./calls.ts";
import { planLoop, shapesOfLoop } from "./loops.ts";
import { planOperator } from "./operators.ts";
import { has, index, optionalItem, select, variable } from "./paths.ts";
import { constant, type Evaluate, type Frame, type Planned } from "./planned.ts";

/** A tree as one function, and what its frames need. */
export interface Plan {
  readonly root: Planned;
  /** Variables of the environment that it uses, by their slots. */
  readonly variables: ReadonlyMap<string, number>;
  /** The same slots, in the order of the variables. */
  readonly slotsOf: readonly number[];
  readonly slotCount: number;
}

/** Throws PlanError if a constant is invalid in every run. */
export function plan(tree: Node, environment: Environment): Plan {
  const planner = new Planner(environment);
  const root = planner.plan(tree);
  const { variables, slotCount } = planner;
  return { root, variables, slotsOf: [...variables.values()], slotCount };
}

/** Marks a lazy variable that has not been computed yet. */
const UNSET = Symbol("unset");

class Planner {
  readonly variables = new Map<string, number>();
  slotCount = 0;
  readonly #environment: Environment;
  readonly #planned = new Map<Node, Planned>();
  /** Variables of the enclosing loops, the innermost last. */
  readonly #locals: { readonly name: string; readonly planned: Planned }[] = [];

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  plan(node: Node): Planned {
    let planned = this.#planned.get(node);
    if (!planned) {
      planned = this.#make(node);
      this.#planned.set(node, planned);
    }
    return planned;
  }

  #make(node: Node): Planned {
    switch (node.kind) {
      case "literal":
        return constant(node.value);
      case "identifier":
        return this.#identifier(node.name);
      case "select":
        if (node.qualifiedName) return this.#identifier(node.qualifiedName);
        return (node.isTest ? has : select)(this.plan(node.operand), node.field);
      case "call":
        return this.#call(node);
      case "list":
        return this.#list(node);
      case "map":
        return this.#map(node);
      case "struct":
        return this.#struct(node);
      case "comprehension":
        return this.#comprehension(node);
    }
  }

  #identifier(name: string): Planned {
    const local = this.#locals.findLast((known) => known.name === name);
    if (local) return local.planned;
    const global = name.replace(/^\./, "");
    if (!this.#environment.hasVariable(global)) return constant(this.#environment.findType(global));
    const slot = this.variables.get(global) ?? this.#newSlot();
    this.variables.set(global, slot);
    return variable(slot, this.#environment.findShape(global));
  }

  #newSlot(): number {
    return this.slotCount++;
  }

  #call(node: Call): Planned {
    const { name, target } = node;
    const args = (target ? [target, ...node.arguments] : node.arguments).map((argument) =>
      this.plan(argument),
    );
    const [first, second] = args as [Planned, Planned];
    if (name === "_[_]") return index(first, second);
    if (name === "_[?_]" || name === "_?._") return optionalItem(first, second);
    if (target && (name === "or" || name === "orValue"))
      return { run: orElse(first, second, name), kind: "value" };
    return planOperator(node, args) ?? planCall(node, args);
  }

  #list({ items }: ListLiteral): Planned {
    const parts = items.map(({ value, isOptional }) => ({ value: this.plan(value), isOptional }));
    const make: Evaluate = (frame) => {
      const list: unknown[] = [];
      for (const { value, isOptional } of parts) {
        const item = value.run(frame);
        if (item instanceof CelError) return item;
        if (!isOptional) list.push(item);
        else if (!(item instanceof Optional)) return notOptional("list element", item);
        else if (item.hasValue) list.push(item.value);
      }
      return list;
    };
    return literal(make, parts, LIST_COST);
  }

  #map({ entries }: MapLiteral): Planned {
    const parts = entries.map(({ key, value, isOptional }) => {
      return { key: this.plan(key), value: this.plan(value), isOptional };
    });
    const make: Evaluate = (frame) => {
      const map = new CelMap();
      for (const { key, value, isOptional } of parts) {
        const name = key.run(frame);
        if (name instanceof CelError) return name;
        const entry = value.run(frame);
        if (entry instanceof CelError) return entry;
        if (!isOptional) map.set(name, entry);
        else if (!(entry instanceof Optional)) return notOptional(`entry '${name}'`, entry);
        else if (entry.hasValue) map.set(name, entry.value);
      }
      return map;
    };
    return literal(
      make,
      parts.flatMap(({ key, value }) => [{ value: key }, { value }]),
      MAP_COST,
    );
  }

  #struct({ type, fields }: StructLiteral): Planned {
    const parts = fields.map(({ name, value, isOptional }) => ({
      name,
      value: this.plan(value),
      isOptional,
    }));
    const run: Evaluate = (frame) => {
      const values = new Map<string, unknown>();
      for (const { name, value, isOptional } of parts) {
        const field = value.run(frame);
        if (field instanceof CelError) return field;
        if (!isOptional) values.set(name, field);
        else if (!(field instanceof Optional)) return notOptional(`entry '${name}'`, field);
        else if (field.hasValue) values.set(name, field.value);
      }
      frame.cost += STRUCT_COST;
      return new StructValue(type, values);
    };
    return { run, kind: "value" };
  }

  #comprehension(node: Comprehension): Planned {
    const { loop, variable: name, secondVariable } = node;
    if (loop.kind === "bind") return this.#bind(node);
    const range = this.plan(node.range);
    const shapes = shapesOfLoop(node, range);
    const slots = secondVariable === undefined ? [this.#newSlot()] : [this.#newSlot(), this.#newSlot()];
    const names = secondVariable === undefined ? [name] : [name, secondVariable];
    const depth = this.#locals.length;
    names.forEach((local, at) => {
      this.#locals.push({ name: local, planned: variable(slots[at]!, shapes[at]) });
    });
    const filter = "filter" in loop && loop.filter ? this.plan(loop.filter) : undefined;
    const body = this.plan("test" in loop ? loop.test : loop.value);
    this.#locals.length = depth;
    return planLoop(loop, { range, slots: slots as [number, number?], filter, body });
  }

  #bind({ accumulator, start, result }: Comprehension): Planned {
    const slot = this.#newSlot();
    const value = this.plan(start).run;
    const run: Evaluate = (frame) => {
      frame.cost += 1;
      if (frame.slots[slot] === UNSET) frame.slots[slot] = value(frame);
      return frame.slots[slot];
    };
    this.#locals.push({ name: accumulator, planned: { run, kind: "path" } });
    const body = this.plan(result).run;
    this.#locals.pop();
    return {
      kind: "value",
      run: (frame) => {
        frame.slots[slot] = UNSET;
        return body(frame);
      },
    };
  }
}

function notOptional(what: string, value: unknown): CelError {
  return new CelError(`cannot initialize optional ${what} from non-optional value ${value}`);
}

/** A list or map; where all parts are constants it is built once and costs nothing. */
function literal(make: Evaluate, parts: readonly { readonly value: Planned }[], cost: number): Planned {
  if (parts.every(({ value }) => value.constant)) {
    const frame: Frame = { cost: 0, limit: 0, slots: [] };
    return constant(make(frame));
  }
  return {
    kind: "value",
    run: (frame) => {
      frame.cost += cost;
      return make(frame);
    },
  };
}

/** `a.or(b)` and `a.orValue(b)`: `b` is evaluated only if `a` is none. */
function orElse(first: Planned, second: Planned, name: "or" | "orValue"): Evaluate {
  return (frame) => {
    const value = first.run(frame);
    if (value instanceof CelError) return value;
    if (!(value instanceof Optional)) return new CelError(`no such overload: ${name}(${typeOf(value).name})`);
    if (!value.hasValue) return second.run(frame);
    return name === "or" ? value : value.value;
  };
}
