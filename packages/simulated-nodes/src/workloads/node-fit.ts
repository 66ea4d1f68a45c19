/** The scheduler's filters: selectors, taints, host ports and capacity. */
import { BoundedCache } from "@quorate/base";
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
const ALL_ADDRESSES = "0.0.0.0";
const CORDON = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/** What a pod takes of a node. */
export interface PodDemand {
  readonly requests: ReadonlyMap<string, number>;
  /** Each as `port/protocol`, and again with its address in front. */
  readonly hostPorts: ReadonlySet<string>;
}

/** What the pods of a node take together. */
export interface NodeUsage extends PodDemand {
  readonly pods: number;
}

/** Sums a pod's requests and overhead, and collects its host ports. */
export function demandOf(pod: KubernetesObject): PodDemand {
  const [ofPod, overhead] = [requestsOf(objectIn(pod, "spec")), stringMapIn(pod.spec, "overhead")];
  const resources = new Set([ofPod, overhead, ...containersOf(pod).map(requestsOf)].flatMap(Object.keys));
  const totalOf = (resource: string) =>
    (ofPod[resource] === undefined ? requestOf(pod, resource) : amount(ofPod[resource])) +
    amount(overhead[resource]);
  return {
    requests: new Map(Array.from(resources, (resource) => [resource, totalOf(resource)])),
    hostPorts: new Set(hostPortsOf(pod).flatMap(({ ip, port }) => [port, `${ip}:${port}`])),
  };
}

/** Returns why `pod` does not fit a node, with kube-scheduler's message; undefined if it fits. */
export function fitFilter(
  pod: KubernetesObject,
): (node: KubernetesObject, used: NodeUsage) => string | undefined {
  const { requests } = demandOf(pod);
  const conflicting = hostPortsOf(pod).flatMap(({ ip, port }) =>
    ip === ALL_ADDRESSES ? [port] : [`${ip}:${port}`, `${ALL_ADDRESSES}:${port}`],
  );
  return (node, used) => {
    if (!hasCondition(node, "Ready")) return "node(s) were not ready";
    const ineligible = ineligibleReason(pod, node);
    if (ineligible !== undefined) return ineligible;
    for (const port of conflicting) {
      if (used.hostPorts.has(port)) return "node(s) didn't have free ports for the requested pod ports";
    }
    const allocatable = stringMapIn(node.status, "allocatable");
    if (used.pods >= Number(allocatable["pods"] ?? 0)) return "Too many pods";
    for (const [resource, request] of requests) {
      const free = amount(allocatable[resource]) - (used.requests.get(resource) ?? 0);
      if (request > Math.max(free, 0)) return `Insufficient ${resource}`;
    }
    return undefined;
  };
}

/** As `fitFilter`, but only taints and selectors, which decide where a DaemonSet has pods. */
export function ineligibleReason(pod: KubernetesObject, node: KubernetesObject): string | undefined {
  if (node.spec?.["unschedulable"] === true && !isTolerated(pod, CORDON)) return "node(s) were unschedulable";
  if (!objectsIn(node.spec, "taints").every((one) => isTolerated(pod, one)))
    return "node(s) had untolerated taint(s)";
  return matchesSelectors(pod, node) ? undefined : "node(s) didn't match Pod's node affinity/selector";
}

function containersOf({ spec }: KubernetesObject): JsonObject[] {
  return [...objectsIn(spec, "initContainers"), ...objectsIn(spec, "containers")];
}

function requestsOf(containerOrPodSpec: JsonObject): Readonly<Record<string, string>> {
  return stringMapIn(objectIn(containerOrPodSpec, "resources"), "requests");
}

function hostPortsOf(pod: KubernetesObject): { readonly ip: string; readonly port: string }[] {
  const ports = containersOf(pod).flatMap((container) => objectsIn(container, "ports"));
  return ports
    .filter((one) => one["hostPort"])
    .map((one) => ({
      ip: stringIn(one, "hostIP") || ALL_ADDRESSES,
      port: `${one["hostPort"]}/${one["protocol"]}`,
    }));
}

/** Bound: nodes and templates repeat a few quantities. */
const amounts = new BoundedCache<string, number>(1_000);

function amount(text: string | undefined): number {
  if (text === undefined) return 0;
  let known = amounts.get(text);
  if (known === undefined) {
    const { unscaled, scale } = Quantity.parse(text);
    known = Number(unscaled) / 10 ** scale;
    amounts.set(text, known);
  }
  return known;
}

/** Sidecars add to all that starts after them; other init containers run one at a time. */
function requestOf({ spec }: KubernetesObject, resource: string): number {
  let [lasting, peak] = [0, 0];
  for (const container of objectsIn(spec, "initContainers")) {
    const request = amount(requestsOf(container)[resource]);
    peak = Math.max(peak, lasting + request);
    if (container["restartPolicy"] === "Always") lasting += request;
  }
  for (const container of objectsIn(spec, "containers")) lasting += amount(requestsOf(container)[resource]);
  return Math.max(peak, lasting);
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
