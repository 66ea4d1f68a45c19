/** endpointslice-controller and endpoints-controller: the addresses of the pods that a Service selects. */
import type { Log } from "@quorate/base";
import {
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectsIn,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { keyOf, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { hasTerminated, isReady, referenceTo } from "./pods-of-template.ts";

const SERVICE_LABEL = "kubernetes.io/service-name";
const MANAGER_LABEL = "endpointslice.kubernetes.io/managed-by";
const MANAGER = "endpointslice-controller.k8s.io";
/** Bound: endpoints per slice, the API's limit. */
const ENDPOINTS_MAX = 1_000;

/** The controller; it runs until it is stopped. */
export function endpointSliceController(
  services: ObjectCache,
  slices: ObjectCache,
  pods: ObjectCache,
  log: Log,
): OwnerController {
  const controller = new OwnerController({
    name: "endpointslice-controller",
    kind: "Service",
    log,
    owners: services,
    owned: [slices],
    podCountOf: ({ metadata }) => pods.countIn(metadata.namespace),
    sync: (service) => sync(service, slices, pods),
  });
  return followingPods(controller, services, pods);
}

/** The controller of the older Endpoints objects; it runs until it is stopped. */
export function endpointsController(
  services: ObjectCache,
  endpoints: ObjectCache,
  pods: ObjectCache,
  log: Log,
): OwnerController {
  const controller = new OwnerController({
    name: "endpoints-controller",
    kind: "Service",
    log,
    owners: services,
    owned: [endpoints],
    podCountOf: ({ metadata }) => pods.countIn(metadata.namespace),
    sync: (service) => syncEndpoints(service, endpoints, pods),
  });
  return followingPods(controller, services, pods);
}

/** A change of a pod enqueues the Services that select it, and those that did before its labels changed. */
function followingPods(
  controller: OwnerController,
  services: ObjectCache,
  pods: ObjectCache,
): OwnerController {
  pods.onChange((pod, before = pod) => {
    const near = services.inNamespace(pod.metadata.namespace);
    controller.addAll(near.filter((one) => isSelected(one, pod) || isSelected(one, before)));
  });
  return controller;
}

/** The pods with an address that have not terminated, by name. */
function selectedPods(service: KubernetesObject, pods: ObjectCache): KubernetesObject[] {
  const hasAddress = (pod: KubernetesObject) => stringIn(pod.status, "podIP") !== "" && !hasTerminated(pod);
  const near = pods.inNamespace(service.metadata.namespace);
  const selected = near.filter((pod) => isSelected(service, pod) && hasAddress(pod));
  return selected.sort((a, b) => (a.metadata.name! < b.metadata.name! ? -1 : 1)).slice(0, ENDPOINTS_MAX);
}

/** For a pod in the Service's namespace. */
function isSelected({ spec }: KubernetesObject, pod: KubernetesObject): boolean {
  const selector = Object.entries(stringMapIn(spec, "selector"));
  if (selector.length === 0) return false;
  return selector.every(([key, value]) => pod.metadata.labels?.[key] === value);
}

/** Resolves a Service's target port. Its number may differ between pods; the first pod's is used. */
function portOf(port: JsonObject, pods: readonly KubernetesObject[]): JsonObject {
  const { targetPort } = port;
  let number = typeof targetPort === "number" ? targetPort : numberIn(port, "port");
  if (typeof targetPort === "string") {
    const named = pods
      .flatMap((pod) => objectsIn(pod.spec, "containers").flatMap((one) => objectsIn(one, "ports")))
      .find((one) => stringIn(one, "name") === targetPort);
    number = numberIn(named, "containerPort") || number;
  }
  return { name: stringIn(port, "name"), port: number, protocol: stringIn(port, "protocol") || "TCP" };
}

function endpointOf(pod: KubernetesObject, { spec }: KubernetesObject): JsonObject {
  const { name = "", namespace = "", uid = "", deletionTimestamp } = pod.metadata;
  const isTerminating = deletionTimestamp !== undefined;
  const serving = isReady(pod);
  return {
    addresses: [stringIn(pod.status, "podIP")],
    conditions: {
      ready: isTrueIn(spec, "publishNotReadyAddresses") || (serving && !isTerminating),
      serving,
      terminating: isTerminating,
    },
    nodeName: stringIn(pod.spec, "nodeName"),
    targetRef: { kind: "Pod", name, namespace, uid },
  };
}

async function sync(service: KubernetesObject, slices: ObjectCache, pods: ObjectCache): Promise<undefined> {
  if (Object.keys(stringMapIn(service.spec, "selector")).length === 0) return undefined;
  const isIpv4 = (stringsIn(service.spec, "ipFamilies")[0] ?? "IPv4") === "IPv4";
  const selected = selectedPods(service, pods);
  const endpoints = isIpv4 ? selected.map((pod) => endpointOf(pod, service)) : [];
  const ports = objectsIn(service.spec, "ports").map((port) => portOf(port, selected));
  const [found] = slices.ownedBy(service.metadata.uid!);
  if (found !== undefined) {
    const isSame =
      jsonEqual(objectsIn(found, "endpoints"), endpoints) && jsonEqual(objectsIn(found, "ports"), ports);
    if (!isSame) await slices.patch(found, { endpoints, ports });
    return undefined;
  }
  const { name = "", namespace } = service.metadata;
  await slices.create({
    kind: "EndpointSlice",
    apiVersion: "discovery.k8s.io/v1",
    metadata: {
      generateName: `${name}-`,
      namespace,
      labels: { [SERVICE_LABEL]: name, [MANAGER_LABEL]: MANAGER },
      ownerReferences: [referenceTo({ ...service, kind: "Service", apiVersion: "v1" })],
    },
    addressType: isIpv4 ? "IPv4" : "IPv6",
    endpoints,
    ports,
  } as unknown as KubernetesObject);
  return undefined;
}

async function syncEndpoints(
  service: KubernetesObject,
  cache: ObjectCache,
  pods: ObjectCache,
): Promise<undefined> {
  const { spec, metadata } = service;
  if (Object.keys(stringMapIn(spec, "selector")).length === 0) return;
  const publishesAll = isTrueIn(spec, "publishNotReadyAddresses");
  const selected = selectedPods(service, pods).filter(
    (pod) => publishesAll || !pod.metadata.deletionTimestamp,
  );
  const addressesOf = (ready: boolean) =>
    selected
      .filter((pod) => (publishesAll || isReady(pod)) === ready)
      .map((pod) => {
        const { nodeName, targetRef } = endpointOf(pod, service);
        return { ip: stringIn(pod.status, "podIP"), nodeName, targetRef };
      });
  const ports = objectsIn(spec, "ports").map((port) => {
    const { name, ...unnamed } = portOf(port, selected);
    return name === "" ? unnamed : { name, ...unnamed };
  });
  const lists = Object.entries({
    addresses: addressesOf(true),
    notReadyAddresses: addressesOf(false),
    ports,
  });
  const subsets =
    selected.length > 0 ? [Object.fromEntries(lists.filter(([, list]) => list.length > 0))] : [];
  const found = cache.find(keyOf(service));
  if (found !== undefined) {
    if (!jsonEqual(objectsIn(found, "subsets"), subsets)) await cache.patch(found, { subsets });
    return;
  }
  await cache.create({
    kind: "Endpoints",
    apiVersion: "v1",
    metadata: {
      name: metadata.name,
      namespace: metadata.namespace,
      labels: { ...metadata.labels, "endpoints.kubernetes.io/managed-by": "endpoint-controller" },
      // Deviation: kube-controller-manager sets no owner, and deletes the object itself.
      ownerReferences: [referenceTo({ ...service, kind: "Service", apiVersion: "v1" })],
    },
    subsets,
  } as unknown as KubernetesObject);
}
