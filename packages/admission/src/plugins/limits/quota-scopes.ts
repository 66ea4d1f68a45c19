/** ResourceQuota scopes. They match only pods and PersistentVolumeClaims. */

import { resourcesIn } from "@quorate/kinds";
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  listIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** One scope or scopeSelector requirement. */
export interface ScopeRequirement {
  readonly scope: string;
  readonly operator: string;
  readonly values: readonly string[];
}

/** Whether the object matches all scopes of the quota; true if it has none. */
export function isInScope(quota: KubernetesObject, object: KubernetesObject, isPod: boolean): boolean {
  const requirements = scopesOf(quota);
  if (requirements.length === 0) return true;
  const isClaim = object.kind === "PersistentVolumeClaim" && object.apiVersion === "v1";
  if (isClaim) return requirements.every((requirement) => holdsForClaim(requirement, object));
  return isPod && requirements.every((requirement) => holds(requirement, object));
}

/** The scopes of a quota, in both of their forms. */
export function scopesOf({ spec }: KubernetesObject): ScopeRequirement[] {
  const plain = stringsIn(spec, "scopes").map((scope) => ({ scope, operator: "Exists", values: [] }));
  return [...plain, ...objectsIn(objectIn(spec, "scopeSelector"), "matchExpressions").map(readScope)];
}

/** Of a scopeSelector, or of a configuration. */
export function readScope(item: JsonObject): ScopeRequirement {
  return {
    scope: stringIn(item, "scopeName"),
    operator: stringIn(item, "operator"),
    values: stringsIn(item, "values"),
  };
}

/** Whether a pod is in the scope. */
export function holds({ scope, operator, values }: ScopeRequirement, pod: KubernetesObject): boolean {
  switch (scope) {
    case "Terminating":
      return hasField(pod.spec, "activeDeadlineSeconds");
    case "NotTerminating":
      return !hasField(pod.spec, "activeDeadlineSeconds");
    case "BestEffort":
      return isBestEffort(pod);
    case "NotBestEffort":
      return !isBestEffort(pod);
    case "PriorityClass":
      return matchesClass(stringIn(pod.spec, "priorityClassName"), operator, values);
    case "CrossNamespacePodAffinity":
      return hasCrossNamespaceAffinity(pod);
    default:
      return false;
  }
}

/** A claim that is changing its VolumeAttributesClass matches both classes. */
function holdsForClaim({ scope, operator, values }: ScopeRequirement, claim: KubernetesObject): boolean {
  if (scope !== "VolumeAttributesClass") return false;
  const names = [
    stringIn(claim.spec, "volumeAttributesClassName"),
    stringIn(claim.status, "currentVolumeAttributesClassName"),
    stringIn(objectIn(claim.status, "modifyVolumeStatus"), "targetVolumeAttributesClassName"),
  ].filter((name) => name !== "");
  return (names.length > 0 ? names : [""]).some((name) => matchesClass(name, operator, values));
}

function matchesClass(name: string, operator: string, values: readonly string[]): boolean {
  if (operator === "Exists") return name !== "";
  if (operator === "DoesNotExist") return name === "";
  return operator === "In" ? values.includes(name) : !values.includes(name);
}

/** Nothing in it requests CPU or memory; other resources don't count. */
export function isBestEffort({ spec }: KubernetesObject): boolean {
  const owners = [...objectsIn(spec, "containers"), ...objectsIn(spec, "initContainers"), spec as JsonObject];
  return owners.every((owner) =>
    (["requests", "limits"] as const).every((half) => {
      const requested = resourcesIn(owner, half);
      return ["cpu", "memory"].every((name) => (requested.get(name)?.sign ?? 0) <= 0);
    }),
  );
}

/** CrossNamespacePodAffinity: an affinity term selects other namespaces. */
function hasCrossNamespaceAffinity({ spec }: KubernetesObject): boolean {
  const affinity = objectIn(spec, "affinity");
  return ["podAffinity", "podAntiAffinity"].some((kind) => {
    const rules = objectIn(affinity, kind);
    const preferred = objectsIn(rules, "preferredDuringSchedulingIgnoredDuringExecution");
    const terms = [
      ...objectsIn(rules, "requiredDuringSchedulingIgnoredDuringExecution"),
      ...preferred.map((item) => objectIn(item, "podAffinityTerm")),
    ];
    return terms.some((term) => listIn(term, "namespaces").length > 0 || hasField(term, "namespaceSelector"));
  });
}
