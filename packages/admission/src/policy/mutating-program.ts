/**
 * The expressions of a MutatingAdmissionPolicy, and their application to an object. An apply configuration is
 * merged as server-side apply merges it, but no field manager owns what it sets; a JSON patch is applied as
 * it is.
 */
import { CelError, type Compiled, type PolicyInput, toApplyConfiguration, toJsonPatch } from "@quorate/cel";
import {
  cloneJson,
  configurationError,
  type JsonObject,
  type JsonPatchOperation,
  type MergeType,
  mergeValues,
  objectIn,
  objectsIn,
  PatchFailure,
  runJsonPatch,
  stringIn,
} from "@quorate/object";
import type { Conditioned } from "../matching/match-conditions.ts";
import { PolicyScope } from "./policy-scope.ts";
import { evaluate } from "./validating-program.ts";

interface Mutation {
  readonly isPatch: boolean;
  readonly expression: string;
  readonly compiled: Compiled;
}

interface Compilation {
  readonly scope: PolicyScope;
  readonly mutations: readonly Mutation[];
}

/** The program of one stored policy; compiled on first use. */
export class MutatingProgram {
  readonly #spec: JsonObject;
  #compilation: Compilation | undefined;
  /** reinvocationPolicy IfNeeded. */
  readonly isRepeated: boolean;

  constructor(spec: JsonObject) {
    this.#spec = spec;
    this.isRepeated = stringIn(spec, "reinvocationPolicy") === "IfNeeded";
  }

  get length(): number {
    return this.#compiled.mutations.length;
  }

  conditionsOn(input: PolicyInput): Conditioned {
    return this.#compiled.scope.conditionsOn(input);
  }

  /**
   * What the mutation at `index` makes of `input.object`: a new object that shares parts with it, or the same
   * one where it changes nothing. Throws an Error with kube-apiserver's words where it can't be applied.
   */
  change(index: number, input: PolicyInput, type: MergeType): JsonObject {
    const { scope, mutations } = this.#compiled;
    const { isPatch, expression, compiled } = mutations[index]!;
    if (compiled.program === undefined) throw new Error(compiled.problem);
    const { value, error } = evaluate(expression, compiled, scope.start(input));
    if (error !== undefined) throw new Error(error);
    const object = input.object as JsonObject;
    return isPatch ? patched(object, value) : applied(object, value, type);
  }

  get #compiled(): Compilation {
    this.#compilation ??= compileAll(this.#spec);
    return this.#compilation;
  }
}

function compileAll(spec: JsonObject): Compilation {
  const scope = new PolicyScope(spec);
  const mutations = objectsIn(spec, "mutations").map((mutation): Mutation => {
    const isPatch = stringIn(mutation, "patchType") === "JSONPatch";
    const use = isPatch ? "jsonPatch" : "applyConfiguration";
    const expression = stringIn(objectIn(mutation, use), "expression");
    return { isPatch, expression, compiled: scope.expressions.compileFor(use, expression) };
  });
  return { scope, mutations };
}

/** A patch whose `test` fails is silently skipped. */
function patched(object: JsonObject, value: unknown): JsonObject {
  const operations = toJsonPatch(value);
  if (operations instanceof CelError) throw new Error(operations.message);
  try {
    const made = runJsonPatch(cloneJson(object), operations as readonly JsonPatchOperation[]) as JsonObject;
    if (made.kind === object.kind && made.apiVersion === object.apiVersion) return made;
  } catch (error) {
    if (!(error instanceof PatchFailure)) throw error;
    if (error.isTest) return object;
    throw new Error(`JSON Patch: ${error.message}`);
  }
  throw new Error("JSON Patch: apiVersion and kind may not be changed");
}

function applied(object: JsonObject, value: unknown, type: MergeType): JsonObject {
  const fields = toApplyConfiguration(value);
  if (fields instanceof CelError) throw new Error(fields.message);
  const { apiVersion, kind } = object;
  const configuration = { ...fields, apiVersion, kind } as JsonObject;
  const unfit = configurationError(configuration, type);
  if (unfit !== undefined) {
    throw new Error(`error applying patch: failed to convert patch object to typed object: ${unfit}`);
  }
  const atomic = atomicParts(configuration, type, "");
  if (atomic.length > 0) {
    const text = `may not mutate atomic arrays, maps or structs: ${atomic.join(", ")}`;
    throw new Error(`error applying patch: invalid ApplyConfiguration: ${text}`);
  }
  return mergeValues(object, configuration, type);
}

/** The atomic fields that an apply configuration sets: replacing one could remove data. */
function atomicParts(value: unknown, { map, list }: MergeType, path: string): string[] {
  const found: string[] = [];
  if (Array.isArray(value)) {
    if (list === undefined) return found;
    if (list.relation === "atomic") found.push(path);
    value.forEach((item, index) => void found.push(...atomicParts(item, list.element, `${path}[${index}]`)));
  } else if (typeof value === "object" && value !== null && map !== undefined) {
    if (map.isAtomic) found.push(path);
    for (const [name, inner] of Object.entries(value)) {
      const type = map.field(name);
      if (type !== undefined) found.push(...atomicParts(inner, type, `${path}.${name}`));
    }
  }
  return found;
}
