/** The scheduler's filters: selectors, taints and capacity. kube-scheduler's other plugins are left out. */
import {
  type JsonObject,
  type KubernetesObject,
  listIn,
  objectIn,
  objectsIn,
  ownField,
  Quantity,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { hasCondition } from "./object-cache.ts";

/** The not-ready taint of every new node. Ignored here: the node's Ready condition is used instead. */
const NOT_READY = "node.kubernetes.io/not-ready";
const RESOURCES = ["cpu", "memory"];

/** Why a pod does not fit a node, with kube-scheduler's message; undefined if it fits. */
export function unfitReason(
  pod: KubernetesObject,
  node: KubernetesObject,
  others: readonly KubernetesObject[],
): string | undefined {
  if (!hasCondition(node, "Ready")) return "node(s) were not ready";
  if (node.spec?.["unschedulable"] === true) return "node(s) were unschedulable";
  const taint = objectsIn(node.spec, "taints").find((one) => !isTolerated(pod, one));
  if (taint !== undefined) return `node(s) had untolerated taint(s)`;
  if (!matchesSelectors(pod, node)) return "node(s) didn't match Pod's node affinity/selector";
  const { allocatable } = { allocatable: stringMapIn(node.status, "allocatable") };
  if (others.length >= Number(allocatable["pods"] ?? 0)) return "Too many pods";
  for (const resource of RESOURCES) {
    const free =
      amount(allocatable[resource]) - others.reduce((sum, one) => sum + requestOf(one, resource), 0);
    if (requestOf(pod, resource) > free) return `Insufficient ${resource}`;
  }
  return undefined;
}

function amount(text: string | undefined): number {
  if (text === undefined) return 0;
  const { unscaled, scale } = Quantity.parse(text);
  return Number(unscaled) / 10 ** scale;
}

function requestOf(pod: KubernetesObject, resource: string): number {
  return objectsIn(pod.spec, "containers").reduce(
    (sum, container) => sum + amount(stringMapIn(objectIn(container, "resources"), "requests")[resource]),
    0,
  );
}

function isTolerated(pod: KubernetesObject, taint: JsonObject): boolean {
  const [key, effect] = [stringIn(taint, "key"), stringIn(taint, "effect")];
  if (effect === "PreferNoSchedule" || key === NOT_READY) return true;
  return objectsIn(pod.spec, "tolerations").some((one) => {
    const wanted = [stringIn(one, "key"), stringIn(one, "effect")];
    if ((wanted[0] !== "" && wanted[0] !== key) || (wanted[1] !== "" && wanted[1] !== effect)) return false;
    return stringIn(one, "operator") === "Exists" || stringIn(one, "value") === stringIn(taint, "value");
  });
}

function matchesSelectors(pod: KubernetesObject, node: KubernetesObject): boolean {
  const labels = node.metadata.labels ?? {};
  const selector = Object.entries(stringMapIn(pod.spec, "nodeSelector"));
  if (!selector.every(([key, value]) => labels[key] === value)) return false;
  const affinity = objectIn(objectIn(pod.spec, "affinity"), "nodeAffinity");
  const terms = objectsIn(
    objectIn(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
    "nodeSelectorTerms",
  );
  if (terms.length === 0) return true;
  const named = { "metadata.name": node.metadata.name ?? "" };
  return terms.some(
    (term) =>
      objectsIn(term, "matchExpressions").every((one) => holds(one, labels)) &&
      objectsIn(term, "matchFields").every((one) => holds(one, named)),
  );
}

function holds(requirement: JsonObject, labels: Readonly<Record<string, string>>): boolean {
  const value = ownField(labels, stringIn(requirement, "key"));
  const values = listIn(requirement, "values").map(String);
  switch (stringIn(requirement, "operator")) {
    case "In":
      return value !== undefined && values.includes(value);
    case "NotIn":
      return value === undefined || !values.includes(value);
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
      return Number(value) > Number(values[0]);
    case "Lt":
      return Number(value) < Number(values[0]);
    default:
      return false;
  }
}
