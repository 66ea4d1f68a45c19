/** A compiled expression. It holds no state of its runs, and is reentrant. */

import { messageOf } from "@quorate/base";
import { estimateCost } from "./cost/estimate.ts";
import type { CostRange } from "./cost/range.ts";
import type { Environment } from "./environment.ts";
import { LIMIT_EXCEEDED } from "./plan/calls.ts";
import type { Evaluate, Frame } from "./plan/planned.ts";
import type { Plan } from "./plan/planner.ts";
import type { Node } from "./syntax/node.ts";
import { selectsField } from "./syntax/selects-field.ts";
import type { Type } from "./type/type.ts";
import { CelError } from "./value/cel-error.ts";
import { withinEffort } from "./value/effort.ts";

/** The result of one run: a value, or an error with cel-go's message. */
export interface Outcome {
  /** Plain JSON where the value is that; see `toJson` for all others. Undefined where there is an error. */
  readonly value: unknown;
  readonly error: string | undefined;
  /** By cel-go's figures. */
  readonly cost: number;
}

/** cel-go's limit for one expression. */
export const COST_MAX = 1_000_000;

const NOTHING = Object.freeze({});

/** Values that do not match their schema can break anything: the caller validates them first. */
function evaluate(run: Evaluate, frame: Frame): unknown {
  try {
    return withinEffort(run, frame);
  } catch (error) {
    return new CelError(`invalid data: ${messageOf(error)}`);
  }
}

/** An expression that can be run. */
export class Program {
  readonly source: string;
  readonly #tree: Node;
  readonly #plan: Plan;
  readonly #environment: Environment;
  /** The variables that it reads, in the order of `slotsOf`. */
  readonly #names: readonly string[];

  constructor(source: string, tree: Node, plan: Plan, environment: Environment) {
    this.source = source;
    this.#tree = tree;
    this.#plan = plan;
    this.#environment = environment;
    this.#names = [...plan.variables.keys()];
  }

  get resultType(): Type {
    return this.#tree.type;
  }

  /** Whether the expression reads this variable of its environment. */
  uses(variable: string): boolean {
    return this.#plan.variables.has(variable);
  }

  /** Whether the expression reads `variable.field`, or tests its presence. */
  selects(variable: string, field: string): boolean {
    return selectsField(this.#tree, variable, field);
  }

  /** The minimum and maximum cost of a run, by the sizes that the environment's schemas allow. */
  estimate(): CostRange {
    return estimateCost(this.#tree, this.#environment);
  }

  /** Computes the value for these variables. Never throws; ends once it has cost more than `costLimit`. */
  run(variables: Readonly<Record<string, unknown>>, costLimit: number = COST_MAX): Outcome {
    const { root, slotsOf, slotCount } = this.#plan;
    const slots: unknown[] = [];
    for (let slot = 0; slot < slotCount; slot++) slots.push(undefined);
    const names = this.#names;
    for (let at = 0; at < names.length; at++) {
      const name = names[at]!;
      const value = variables[name];
      slots[slotsOf[at]!] = value ?? this.#missing(name, value);
    }
    const frame: Frame = { cost: 0, limit: costLimit, slots };
    const value = evaluate(root.run, frame);
    const { cost } = frame;
    if (cost > costLimit) return { value: undefined, error: LIMIT_EXCEEDED.message, cost };
    if (value instanceof CelError) return { value: undefined, error: value.message, cost };
    return { value, error: undefined, cost };
  }

  /** The value of an unbound variable: none if its type is optional, otherwise an error when it is read. */
  #missing(name: string, value: unknown): unknown {
    if (value === null) return null;
    const shape = this.#environment.findShape(name);
    if (!shape) return new CelError(`no such attribute(s): ${name}`);
    return shape.type.kind === "opaque" ? undefined : NOTHING;
  }
}
