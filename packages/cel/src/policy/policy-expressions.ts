/**
 * The expressions of one policy or webhook: conditions, validations, messages, mutations, and the variables
 * that they share. A variable is computed lazily, once for each run.
 *
 *     const variables = [{ name: "max", expression: "int(params.data.max)" }];
 *     const policy = new PolicyExpressions({ hasParams: true, variables });
 *     const { program, problem } = policy.compileFor("condition", "object.spec.replicas <= variables.max");
 *     const run = policy.start({ object, oldObject: null, request, params }, BUDGET);
 *     const { value, error } = run.evaluate(program);             // any number of programs
 */

import { BoundedCache } from "@quorate/base";
import { type Compiled, compile } from "../compile.ts";
import { Environment, type EnvironmentOptions } from "../environment.ts";
import { AUTHORIZER, RESOURCE_CHECK } from "../library/authorization.ts";
import { PATCH_FUNCTIONS } from "../library/libraries.ts";
import type { Shape } from "../type/shape.ts";
import { BOOL, DYN, listOf, mapOf, NULL, STRING, struct, type Type } from "../type/type.ts";
import { findPatchType, JSON_PATCH } from "./patch-types.ts";
import { type PolicyInput, PolicyRun } from "./policy-run.ts";
import { NAMESPACE_OBJECT, REQUEST } from "./request-shapes.ts";

/** A variable of a policy. */
export interface NamedExpression {
  readonly name: string;
  readonly expression: string;
}

/** The purpose of an expression, which determines its required type. */
export type ExpressionUse = "annotation" | "applyConfiguration" | "condition" | "jsonPatch" | "message";

/** What the expressions may use besides `object`, `oldObject`, `request` and `namespaceObject`. */
export interface PolicyOptions {
  readonly hasParams?: boolean;
  readonly hasAuthorizer?: boolean;
  /** See EnvironmentOptions. */
  readonly isStored?: boolean;
  readonly minCompatibility?: number | undefined;
  /** In their order: each may use those before it. Absent: there is no `variables`. */
  readonly variables?: readonly NamedExpression[];
  /** Types of `object` (also of `oldObject`) and `params`, where they are known; `dyn` otherwise. */
  readonly types?: { readonly object?: Type; readonly params?: Type };
}

/** Bound: cached compiled expressions. */
const CACHED_MAX = 1000;

const RESULTS: Readonly<Record<ExpressionUse, readonly Type[]>> = {
  annotation: [STRING, NULL],
  applyConfiguration: [findPatchType("Object")!],
  condition: [BOOL],
  jsonPatch: [listOf(JSON_PATCH)],
  message: [STRING],
};

/** Expressions that share variables and values. */
export class PolicyExpressions {
  readonly #environment: Environment;
  readonly #messageEnvironment: Environment;
  readonly #patchEnvironment: () => Environment;
  /** The compilation result of each variable, in order. */
  readonly variables: readonly Compiled[];
  readonly #variables = new BoundedCache<string, Compiled>(CACHED_MAX);
  /** By use and source; many policies have the same expressions. */
  readonly #compiled = new BoundedCache<string, Compiled>(CACHED_MAX);

  constructor(options: PolicyOptions = {}) {
    const { hasParams, hasAuthorizer, isStored = false, minCompatibility, variables } = options;
    const { object = DYN, params = DYN } = options.types ?? {};
    const types = new Map<string, Type>();
    const declared: Record<string, Type | Shape> = {
      ...{ object, oldObject: object, request: REQUEST, namespaceObject: NAMESPACE_OBJECT },
      ...(variables && { variables: struct("kubernetes.variables", (name) => types.get(name)) }),
      ...(hasParams && { params }),
    };
    const withAuthorizer = {
      ...declared,
      ...(hasAuthorizer && { authorizer: AUTHORIZER, "authorizer.requestResource": RESOURCE_CHECK }),
    };
    const environment = (names: EnvironmentOptions["variables"], more: Partial<EnvironmentOptions> = {}) =>
      new Environment({ variables: names, isStored, minCompatibility, ...more });
    this.#messageEnvironment = environment(declared);
    this.#environment = hasAuthorizer ? environment(withAuthorizer) : this.#messageEnvironment;
    let forPatches: Environment | undefined;
    this.#patchEnvironment = () => {
      forPatches ??= environment(withAuthorizer, { functions: PATCH_FUNCTIONS, findStruct: findPatchType });
      return forPatches;
    };
    this.variables = (variables ?? []).map(({ name, expression }) => {
      const compiled = this.compile(expression);
      this.#variables.set(name, compiled);
      types.set(name, compiled.program ? typeOfVariable(compiled.program.resultType) : DYN);
      return compiled;
    });
  }

  /** An expression of any type. */
  compile(expression: string): Compiled {
    return compile(expression, this.#environment);
  }

  /**
   * An expression of the type that its use requires. Messages have no `authorizer`; only the two kinds of
   * patch may build `Object{...}` and `JSONPatch{...}`.
   */
  compileFor(use: ExpressionUse, expression: string): Compiled {
    const key = `${use} ${expression}`;
    let compiled = this.#compiled.get(key);
    if (compiled === undefined) {
      compiled = this.#compileFor(use, expression);
      this.#compiled.set(key, compiled);
    }
    return compiled;
  }

  #compileFor(use: ExpressionUse, expression: string): Compiled {
    const compiled = compile(expression, this.#environmentFor(use));
    if (!compiled.program) return compiled;
    const { resultType } = compiled.program;
    const wanted = RESULTS[use];
    if (wanted.some((type) => type.is(resultType))) return compiled;
    const names = wanted.map(textOf);
    const expected = names.length === 1 ? names[0] : `one of [${names.join(" ")}]`;
    return { problem: `must evaluate to ${expected} but got ${textOf(resultType)}`, issues: [] };
  }

  #environmentFor(use: ExpressionUse): Environment {
    if (use === "message") return this.#messageEnvironment;
    return use === "applyConfiguration" || use === "jsonPatch" ? this.#patchEnvironment() : this.#environment;
  }

  /** Starts the evaluation for one request; `budget` is the cost limit of all its expressions together. */
  start(input: PolicyInput, budget: number): PolicyRun {
    return new PolicyRun(this.#variables, input, budget);
  }
}

/** By the type of the expression: variables that hold one another have types of any depth. */
const VARIABLE_TYPES = new WeakMap<Type, Type>();

/** Compat: only simple types of variables are preserved. */
function typeOfVariable(type: Type): Type {
  if (["struct", "opaque", "type", "any"].includes(type.kind)) return DYN;
  if (type.parameters.length === 0) return type;
  let kept = VARIABLE_TYPES.get(type);
  if (kept === undefined) {
    const [first, second] = type.parameters.map(typeOfVariable) as [Type, Type?];
    kept = second ? mapOf(first, second) : listOf(first);
    VARIABLE_TYPES.set(type, kept).set(kept, kept);
  }
  return kept;
}

/** Outside of the compiler's errors kube-apiserver writes primitive types by their full names. */
function textOf(type: Type): string {
  return type.parameters.length === 0 ? type.name : String(type);
}
