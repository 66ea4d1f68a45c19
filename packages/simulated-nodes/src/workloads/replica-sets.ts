/** replicaset-controller: maintains the desired number of pods of a ReplicaSet. */
import type { Log } from "@quorate/base";
import { hasField, type KubernetesObject, numberIn, objectIn, stringMapIn } from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { availableInMs, byDeletionOrder, isActive, isReady, podOf } from "./pods-of-template.ts";

/** Bound: pods that one reconcile creates or deletes. */
const BURST = 100;

/** The controller; it runs until it is stopped. */
export function replicaSetController(sets: ObjectCache, pods: ObjectCache, log: Log): OwnerController {
  return new OwnerController({
    name: "replicaset-controller",
    kind: "ReplicaSet",
    log,
    owners: sets,
    owned: [pods],
    sync: (set) => sync(set, sets, pods),
  });
}

async function sync(
  set: KubernetesObject,
  sets: ObjectCache,
  pods: ObjectCache,
): Promise<number | undefined> {
  const active = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const wanted = hasField(set.spec, "replicas") ? numberIn(set.spec, "replicas") : 1;
  const template = objectIn(set.spec, "template");
  const missing = Math.min(wanted - active.length, BURST);
  if (missing > 0)
    await Promise.all(Array.from({ length: missing }, () => pods.create(podOf(set, template))));
  const surplus = byDeletionOrder(active).slice(0, Math.min(Math.max(active.length - wanted, 0), BURST));
  await Promise.all(surplus.map((pod) => pods.delete(pod)));
  return writeStatus(set, sets, pods);
}

async function writeStatus(
  set: KubernetesObject,
  sets: ObjectCache,
  pods: ObjectCache,
): Promise<number | undefined> {
  const active = pods.ownedBy(set.metadata.uid!).filter(isActive);
  const labels = Object.entries(stringMapIn(objectIn(objectIn(set.spec, "template"), "metadata"), "labels"));
  const isLabelled = ({ metadata }: KubernetesObject) =>
    labels.every(([key, value]) => metadata.labels?.[key] === value);
  const minReadySeconds = numberIn(set.spec, "minReadySeconds");
  const waits = active.map((pod) => availableInMs(pod, minReadySeconds, Date.now()));
  const status = {
    replicas: active.length,
    fullyLabeledReplicas: active.filter(isLabelled).length,
    readyReplicas: active.filter(isReady).length,
    availableReplicas: waits.filter((ms) => ms === 0).length,
    observedGeneration: numberIn(set.metadata, "generation"),
  };
  const isUpToDate = Object.entries(status).every(([name, value]) => numberIn(set.status, name) === value);
  if (!isUpToDate) await sets.patchStatus(set, status);
  const soon = waits.filter((ms) => ms !== undefined && ms > 0) as number[];
  return soon.length === 0 ? undefined : Math.min(...soon) + 1;
}
