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
import { inBatches } from "./in-batches.ts";
import { ineligibleReason } from "./node-fit.ts";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { availability, isActive, isReady, podOf, templateHash } from "./pods-of-template.ts";
import { recordRevision } from "./revision-history.ts";
import { share } from "./rollout.ts";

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

/** What the controller watches. */
export interface DaemonSetCaches {
  readonly sets: ObjectCache;
  readonly pods: ObjectCache;
  readonly nodes: ObjectCache;
  readonly revisions: ObjectCache;
}

/** The controller; it runs until it is stopped. */
export function daemonSetController(caches: DaemonSetCaches, log: Log): OwnerController {
  const { sets, pods, nodes } = caches;
  const controller = new OwnerController({
    name: "daemonset-controller",
    kind: "DaemonSet",
    log,
    owners: sets,
    owned: [pods],
    adopts: true,
    sync: (set) => sync(set, caches),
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
  { sets, pods, nodes, revisions }: DaemonSetCaches,
): Promise<number | undefined> {
  const hash = templateHash(objectIn(set.spec, "template"));
  const own = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const byNode = new Map(own.map((pod) => [nodeOf(pod), pod]));
  const inUse = own.map((pod) => `${set.metadata.name}-${pod.metadata.labels?.[HASH_LABEL]}`);
  await recordRevision(set, revisions, HASH_LABEL, inUse);
  // With the template's own node affinity, which each pod has replaced by one for its node.
  const { affinity } = objectIn(objectIn(set.spec, "template"), "spec");
  const sample = podFor(set, "");
  sample.spec = { ...sample.spec, affinity };
  const wanted = [...nodes.all()]
    .filter((node) => ineligibleReason(sample, node) === undefined)
    .map((node) => node.metadata.name!);
  const isOld = ({ metadata }: KubernetesObject): boolean => metadata.labels?.[HASH_LABEL] !== hash;
  const missing = wanted.filter((node) => !byNode.has(node));
  await inBatches(missing, (node) => pods.create(podFor(set, node)));
  // An adopted pod may be the second on its node.
  const eligible = new Set(wanted);
  const staying = [...byNode].filter(([node]) => eligible.has(node)).map(([, pod]) => pod);
  const kept = new Set(staying);
  for (const pod of own) if (!kept.has(pod)) await pods.delete(pod);
  const strategy = objectIn(set.spec, "updateStrategy");
  if (stringIn(strategy, "type") !== "OnDelete") {
    const limit = share(objectIn(strategy, "rollingUpdate")["maxUnavailable"], wanted.length, true);
    let room = Math.max(limit, 1) - (wanted.length - availability(staying, set).available);
    // Replacing a pod that is not available costs no availability.
    for (const pod of staying.filter(isOld)) {
      if (availability([pod], set).available === 0 || room-- > 0) await pods.delete(pod);
    }
  }
  const now = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const { available, requeueMs } = availability(now, set);
  const status = {
    desiredNumberScheduled: wanted.length,
    currentNumberScheduled: now.length,
    numberMisscheduled: 0,
    numberReady: now.filter(isReady).length,
    numberAvailable: available,
    numberUnavailable: Math.max(wanted.length - available, 0),
    updatedNumberScheduled: now.filter((pod) => !isOld(pod)).length,
    observedGeneration: numberIn(set.metadata, "generation"),
  };
  const isUpToDate = Object.entries(status).every(([name, value]) => numberIn(set.status, name) === value);
  if (!isUpToDate) await sets.patchStatus(set, status);
  return requeueMs;
}
