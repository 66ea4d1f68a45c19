/** daemonset-controller: one pod of the current template on every eligible node. */
import type { Log } from "@quorate/base";
import {
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { unfitReason } from "./node-fit.ts";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { availableInMs, isActive, isReady, podOf, templateHash } from "./pods-of-template.ts";

const HASH_LABEL = "controller-revision-hash";
/** The tolerations that every DaemonSet pod gets. */
const TOLERATIONS = [
  "not-ready",
  "unreachable",
  "disk-pressure",
  "memory-pressure",
  "pid-pressure",
  "unschedulable",
];

/** The controller; it runs until it is stopped. */
export function daemonSetController(
  sets: ObjectCache,
  pods: ObjectCache,
  nodes: ObjectCache,
  log: Log,
): OwnerController {
  const controller = new OwnerController({
    name: "daemonset-controller",
    kind: "DaemonSet",
    log,
    owners: sets,
    owned: [pods],
    sync: (set) => sync(set, sets, pods, nodes),
  });
  nodes.onChange(() => controller.addAll(sets.all()));
  return controller;
}

/** The template with a node affinity for one node. */
function podFor(set: KubernetesObject, node: string): KubernetesObject {
  const template = objectIn(set.spec, "template");
  const labels = {
    ...objectIn(objectIn(template, "metadata"), "labels"),
    [HASH_LABEL]: templateHash(template),
  };
  const pod = podOf(set, template, { labels });
  const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] },
  };
  const tolerations: JsonObject[] = TOLERATIONS.map((name) => ({
    key: `node.kubernetes.io/${name}`,
    operator: "Exists",
    effect: name === "not-ready" || name === "unreachable" ? "NoExecute" : "NoSchedule",
  }));
  pod.spec = {
    ...pod.spec,
    affinity: { ...objectIn(pod.spec, "affinity"), nodeAffinity },
    tolerations: [...objectsIn(pod.spec, "tolerations"), ...tolerations],
  };
  return pod;
}

/** The node that the pod is bound to or has an affinity for. */
function nodeOf(pod: KubernetesObject): string {
  const bound = stringIn(pod.spec, "nodeName");
  if (bound !== "") return bound;
  const affinity = objectIn(objectIn(pod.spec, "affinity"), "nodeAffinity");
  const [term] = objectsIn(
    objectIn(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
    "nodeSelectorTerms",
  );
  const [field] = objectsIn(term, "matchFields");
  return String((field?.["values"] as string[] | undefined)?.[0] ?? "");
}

async function sync(
  set: KubernetesObject,
  sets: ObjectCache,
  pods: ObjectCache,
  nodes: ObjectCache,
): Promise<number | undefined> {
  const hash = templateHash(objectIn(set.spec, "template"));
  const own = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const byNode = new Map(own.map((pod) => [nodeOf(pod), pod]));
  const wanted: string[] = [];
  for (const node of nodes.all()) {
    const name = node.metadata.name!;
    if (
      unfitReason(podFor(set, name), { ...node, spec: { ...node.spec, unschedulable: false } }, []) ===
      undefined
    ) {
      wanted.push(name);
    }
  }
  const isOld = ({ metadata }: KubernetesObject): boolean => metadata.labels?.[HASH_LABEL] !== hash;
  await Promise.all(wanted.filter((node) => !byNode.has(node)).map((node) => pods.create(podFor(set, node))));
  for (const [node, pod] of byNode) if (!wanted.includes(node)) await pods.delete(pod);
  // Rolling update: one pod at a time, and only while all others are ready.
  const old = own.find(isOld);
  const isRolling = stringIn(objectIn(set.spec, "updateStrategy"), "type") !== "OnDelete";
  const isWhole = own.length >= wanted.length && own.every((pod) => pod === old || isReady(pod));
  if (old !== undefined && isRolling && isWhole) await pods.delete(old);
  const now = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const available = now.filter(
    (pod) => availableInMs(pod, numberIn(set.spec, "minReadySeconds"), Date.now()) === 0,
  );
  const status = {
    desiredNumberScheduled: wanted.length,
    currentNumberScheduled: now.length,
    numberMisscheduled: 0,
    numberReady: now.filter(isReady).length,
    numberAvailable: available.length,
    numberUnavailable: Math.max(wanted.length - available.length, 0),
    updatedNumberScheduled: now.filter((pod) => !isOld(pod)).length,
    observedGeneration: numberIn(set.metadata, "generation"),
  };
  const isUpToDate = Object.entries(status).every(([name, value]) => numberIn(set.status, name) === value);
  if (!isUpToDate) await sets.patchStatus(set, status);
  return undefined;
}
