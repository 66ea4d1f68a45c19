/**
 * Policies and their bindings as the plugins work with them: read once from each revision of an object.
 * Expressions are compiled lazily and cached with the policy.
 */
import { type JsonObject, type KubernetesObject, objectIn, stringIn, stringsIn } from "@quorate/object";
import { type MatchCriteria, policyCriteria } from "../matching/match-criteria.ts";

/** The kind of a policy's parameters. */
export interface ParamKind {
  readonly apiVersion: string;
  readonly kind: string;
}

/** One policy; `Program` is what its kind makes of its expressions. */
export interface StoredPolicy<Program> {
  readonly name: string;
  readonly criteria: MatchCriteria;
  readonly paramKind: ParamKind | undefined;
  /** failurePolicy Ignore: a request passes if the policy can't be evaluated. */
  readonly failsOpen: boolean;
  readonly program: Program;
}

/** One binding. */
export interface StoredBinding {
  readonly name: string;
  readonly policyName: string;
  /** Absent: everything that the policy matches. */
  readonly criteria: MatchCriteria | undefined;
  /** `paramRef`; absent: expressions see no parameters. */
  readonly paramRef: JsonObject | undefined;
  /** `validationActions`; empty for mutating policies. */
  readonly actions: readonly string[];
}

/** A policy that is in force, with its bindings. */
export interface BoundPolicy<Program> {
  readonly policy: StoredPolicy<Program>;
  readonly bindings: readonly StoredBinding[];
}

/** Never throws. */
export function readPolicy<Program>(
  object: KubernetesObject,
  compile: (spec: JsonObject) => Program,
): StoredPolicy<Program> {
  const { spec = {} } = object;
  const paramKind = spec.paramKind ? objectIn(spec, "paramKind") : undefined;
  return {
    name: object.metadata.name ?? "",
    criteria: policyCriteria(objectIn(spec, "matchConstraints")),
    paramKind: paramKind && {
      apiVersion: stringIn(paramKind, "apiVersion"),
      kind: stringIn(paramKind, "kind"),
    },
    failsOpen: stringIn(spec, "failurePolicy") === "Ignore",
    program: compile(spec),
  };
}

/** Never throws. */
export function readBinding(object: KubernetesObject): StoredBinding {
  const { spec = {} } = object;
  return {
    name: object.metadata.name ?? "",
    policyName: stringIn(spec, "policyName"),
    criteria: spec.matchResources ? policyCriteria(objectIn(spec, "matchResources")) : undefined,
    paramRef: spec.paramRef ? objectIn(spec, "paramRef") : undefined,
    actions: stringsIn(spec, "validationActions"),
  };
}

/** Policies with the bindings that name them, in the order of the policies; unbound ones are left out. */
export function bind<Program>(
  policies: readonly StoredPolicy<Program>[],
  bindings: readonly StoredBinding[],
): readonly BoundPolicy<Program>[] {
  const byPolicy = Map.groupBy(bindings, ({ policyName }) => policyName);
  return policies.flatMap((policy) => {
    const own = byPolicy.get(policy.name);
    return own === undefined ? [] : [{ policy, bindings: own }];
  });
}
