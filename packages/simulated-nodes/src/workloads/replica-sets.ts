/** Maintains the desired number of pods of a ReplicaSet or ReplicationController. */
import type { Log } from "@quorate/base";
import {
  formatTime,
  hasField,
  type KubernetesObject,
  numberIn,
  objectIn,
  stringMapIn,
} from "@quorate/object";
import { hasCondition, isRejection, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { availability, byDeletionOrder, isActive, isReady, podOf } from "./pods-of-template.ts";

/** Bound: pods that one reconcile creates or deletes. */
const BURST = 100;

/** The controller of either kind; it runs until it is stopped. */
export function replicaSetController(
  kind: "ReplicaSet" | "ReplicationController",
  sets: ObjectCache,
  pods: ObjectCache,
  log: Log,
): OwnerController {
  return new OwnerController({
    name: `${kind.toLowerCase()}-controller`,
    kind,
    log,
    owners: sets,
    owned: [pods],
    adopts: true,
    podCountOf: (set) => numberIn(set.status, "replicas"),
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
  const failure = await createPods(missing, () => pods.create(podOf(set, template)));
  const surplus = missing < 0 ? byDeletionOrder(active).slice(0, Math.min(-missing, BURST)) : [];
  await Promise.all(surplus.map((pod) => pods.delete(pod)));
  await reportFailure(set, sets, failure);
  const requeueMs = await writeStatus(set, sets, pods);
  if (failure !== undefined) throw failure;
  return requeueMs;
}

/** In batches that double, so that a template that is rejected costs one request. Returns the first error. */
async function createPods(count: number, create: () => Promise<unknown>): Promise<unknown> {
  for (let left = count, batch = 1; left > 0; left -= batch, batch *= 2) {
    const results = await Promise.allSettled(Array.from({ length: Math.min(left, batch) }, create));
    const failed = results.find((one) => one.status === "rejected");
    if (failed !== undefined) return failed.reason;
  }
  return undefined;
}

/** Sets or removes the ReplicaFailure condition, the only one that these kinds have. */
async function reportFailure(set: KubernetesObject, sets: ObjectCache, failure: unknown): Promise<void> {
  const isReported = hasCondition(set, "ReplicaFailure");
  if (failure === undefined && isReported) await sets.patchStatus(set, { conditions: null });
  if (!isRejection(failure) || isReported) return;
  const condition = {
    type: "ReplicaFailure",
    status: "True",
    reason: "FailedCreate",
    message: failure.message,
  };
  await sets.patchStatus(set, { conditions: [{ ...condition, lastTransitionTime: formatTime(Date.now()) }] });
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
  const { available, requeueMs } = availability(active, set);
  const status = {
    replicas: active.length,
    fullyLabeledReplicas: active.filter(isLabelled).length,
    readyReplicas: active.filter(isReady).length,
    availableReplicas: available,
    observedGeneration: numberIn(set.metadata, "generation"),
  };
  const isUpToDate = Object.entries(status).every(([name, value]) => numberIn(set.status, name) === value);
  if (!isUpToDate) await sets.patchStatus(set, status);
  return requeueMs;
}
