/** The evaluation of a policy's expressions for one request: inputs, variables and cost budget. */
import type { Compiled } from "../compile.ts";
import {
  type Authorize,
  type AuthorizerCheck,
  authorizerValue,
  requestResourceValue,
} from "../library/authorization.ts";
import type { Outcome, Program } from "../program.ts";
import { CelError } from "../value/cel-error.ts";
import { MapValue } from "../value/collection.ts";

/** The values of one run, as plain JSON. */
export interface PolicyInput {
  readonly object: unknown;
  readonly oldObject: unknown;
  readonly request: unknown;
  readonly params?: unknown;
  readonly namespaceObject?: unknown;
  readonly authorize?: Authorize;
  /** What `authorizer.requestResource` checks. */
  readonly requestResource?: AuthorizerCheck;
}

const OUT_OF_BUDGET =
  "validation failed due to running out of cost budget, no further validation rules will be run";

/** The evaluation of a policy's expressions for one request. */
export class PolicyRun {
  readonly #values: Values & Readonly<Record<string, unknown>>;
  #remaining: number;

  constructor(variables: ReadonlyMap<string, Compiled>, input: PolicyInput, budget: number) {
    this.#remaining = budget;
    this.#values = new Values(
      input,
      variables.size === 0 ? undefined : new Variables(variables, (program) => this.#compute(program)),
    );
  }

  #compute(program: Program): Outcome {
    const outcome = program.run(this.#values);
    this.#remaining -= outcome.cost;
    return outcome;
  }

  /** Whether the budget is spent; then every further expression fails. */
  get isOutOfBudget(): boolean {
    return this.#remaining < 0;
  }

  /** The remaining budget, for the expressions that follow in another run. */
  get remaining(): number {
    return this.#remaining;
  }

  evaluate(program: Program): Outcome {
    const outcome = this.#compute(program);
    return this.isOutOfBudget ? { value: undefined, error: OUT_OF_BUDGET, cost: outcome.cost } : outcome;
  }
}

/** The variables of a run; few expressions use the authorizer. */
class Values {
  [name: string]: unknown;
  readonly object: unknown;
  readonly oldObject: unknown;
  readonly request: unknown;
  readonly params: unknown;
  readonly namespaceObject: unknown;
  readonly variables: Variables | undefined;
  readonly #input: PolicyInput;

  constructor(input: PolicyInput, variables: Variables | undefined) {
    this.object = input.object;
    this.oldObject = input.oldObject;
    this.request = input.request;
    this.params = input.params ?? null;
    this.namespaceObject = input.namespaceObject ?? null;
    this.variables = variables;
    this.#input = input;
  }

  get authorizer(): unknown {
    const { authorize } = this.#input;
    return authorize && authorizerValue(authorize);
  }

  get "authorizer.requestResource"(): unknown {
    const { authorize, requestResource = {} } = this.#input;
    return authorize && requestResourceValue(authorize, requestResource);
  }
}

/** `variables`, each computed when it is first read. */
class Variables extends MapValue {
  readonly #programs: ReadonlyMap<string, Compiled>;
  readonly #run: (program: Program) => Outcome;
  readonly #known = new Map<string, unknown>();

  constructor(programs: ReadonlyMap<string, Compiled>, run: (program: Program) => Outcome) {
    super();
    this.#programs = programs;
    this.#run = run;
  }

  get size(): number {
    return this.#programs.size;
  }

  keys(): string[] {
    return [...this.#programs.keys()];
  }

  get(key: unknown): unknown {
    const name = String(key);
    if (!this.#known.has(name)) this.#known.set(name, this.#compute(name));
    return this.#known.get(name);
  }

  #compute(name: string): unknown {
    const compiled = this.#programs.get(name);
    if (!compiled) return undefined;
    const { program, problem } = compiled;
    if (!program) return new CelError(`composited variable "${name}" fails to compile: ${problem}`);
    const { value, error } = this.#run(program);
    return error === undefined
      ? value
      : new CelError(`composited variable "${name}" fails to evaluate: ${error}`);
  }
}
