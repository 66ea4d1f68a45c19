/**
 * statefulset-controller: pods with ordinals and their own PVCs, created in order and deleted in reverse. A
 * rolling update goes from the highest ordinal to the lowest, each once the others are ready.
 */
import type { Log } from "@quorate/base";
import { ApiError } from "@quorate/client";
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { availability, isActive, isReady, podOf } from "./pods-of-template.ts";
import { recordRevision, revisionNameOf, templateOf } from "./revision-history.ts";

const HASH_LABEL = "controller-revision-hash";
const NAME_LABEL = "statefulset.kubernetes.io/pod-name";
const INDEX_LABEL = "apps.kubernetes.io/pod-index";

/** What the controller watches. */
export interface StatefulSetCaches {
  readonly sets: ObjectCache;
  readonly pods: ObjectCache;
  readonly claims: ObjectCache;
  readonly revisions: ObjectCache;
}

/** The controller; it runs until it is stopped. */
export function statefulSetController(caches: StatefulSetCaches, log: Log): OwnerController {
  return new OwnerController({
    name: "statefulset-controller",
    kind: "StatefulSet",
    log,
    owners: caches.sets,
    owned: [caches.pods],
    adopts: true,
    sync: (set) => sync(set, caches),
  });
}

function partitionOf({ spec }: KubernetesObject): number {
  const partition = numberIn(objectIn(objectIn(spec, "updateStrategy"), "rollingUpdate"), "partition");
  return numberIn(objectIn(spec, "ordinals"), "start") + partition;
}

/** The ordinal of a pod. */
function ordinalOf({ metadata }: KubernetesObject): number {
  return Number(/-(\d+)$/.exec(metadata.name ?? "")?.[1] ?? -1);
}

async function makePod(
  set: KubernetesObject,
  ordinal: number,
  { pods, claims, revisions }: StatefulSetCaches,
): Promise<void> {
  const { namespace } = set.metadata;
  const name = `${set.metadata.name}-${ordinal}`;
  // Pods below the partition stay at the current revision.
  const held =
    ordinal < partitionOf(set)
      ? revisions.find(`${namespace}/${stringIn(set.status, "currentRevision")}`)
      : undefined;
  const template = held ? templateOf(held) : objectIn(set.spec, "template");
  const labels = {
    ...objectIn(objectIn(template, "metadata"), "labels"),
    [HASH_LABEL]: held?.metadata.name ?? revisionNameOf(set),
    [NAME_LABEL]: name,
    [INDEX_LABEL]: String(ordinal),
  };
  const pod = podOf(set, template, { name, labels });
  delete (pod.metadata as { generateName?: string }).generateName;
  const templates = objectsIn(set.spec, "volumeClaimTemplates");
  const volumes: JsonObject[] = templates.map((claim) => {
    const volume = stringIn(objectIn(claim, "metadata"), "name");
    return { name: volume, persistentVolumeClaim: { claimName: `${volume}-${name}` } };
  });
  for (const [at, claim] of templates.entries()) {
    const claimName = String(objectIn(volumes[at], "persistentVolumeClaim")["claimName"]);
    if (claims.find(`${namespace}/${claimName}`) !== undefined) continue;
    const { labels: own, annotations } = objectIn(claim, "metadata");
    const metadata = {
      name: claimName,
      namespace,
      labels: {
        ...(own as JsonObject | undefined),
        ...objectIn(objectIn(set.spec, "selector"), "matchLabels"),
      },
      ...(annotations && { annotations }),
    };
    const body = { kind: "PersistentVolumeClaim", apiVersion: "v1", metadata, spec: objectIn(claim, "spec") };
    await claims.create(body as unknown as KubernetesObject).catch(unlessThere);
  }
  const names = new Set(volumes.map((one) => one["name"]));
  const others = objectsIn(pod.spec, "volumes").filter((one) => !names.has(one["name"]!));
  pod.spec = {
    ...pod.spec,
    hostname: name,
    subdomain: stringIn(set.spec, "serviceName"),
    volumes: [...others, ...volumes],
  };
  await pods.create(pod).catch(unlessThere);
}

/** The previous pod with this name may still exist. */
function unlessThere(error: unknown): void {
  if (!(error instanceof ApiError) || error.code !== 409) throw error;
}

async function sync(set: KubernetesObject, caches: StatefulSetCaches): Promise<number | undefined> {
  const { sets, pods, revisions } = caches;
  const { spec, metadata } = set;
  const wanted = hasField(spec, "replicas") ? numberIn(spec, "replicas") : 1;
  const first = numberIn(objectIn(spec, "ordinals"), "start");
  const isOrdered = stringIn(spec, "podManagementPolicy") !== "Parallel";
  const all = pods.ownedBy(metadata.uid!);
  const inUse = [
    stringIn(set.status, "currentRevision"),
    ...all.map((pod) => stringIn(pod.metadata.labels, HASH_LABEL)),
  ];
  await recordRevision(set, revisions, "controller.kubernetes.io/hash", inUse);
  const byOrdinal = new Map(all.map((pod) => [ordinalOf(pod), pod]));
  let isSettled = true;
  for (let ordinal = first; ordinal < first + wanted && (isSettled || !isOrdered); ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod !== undefined && !isActive(pod) && pod.metadata.deletionTimestamp === undefined)
      await pods.delete(pod);
    else if (pod === undefined) await makePod(set, ordinal, caches);
    isSettled &&= pod !== undefined && isActive(pod) && availability([pod], set).available === 1;
  }
  const surplus = all.filter((pod) => ordinalOf(pod) < first || ordinalOf(pod) >= first + wanted);
  surplus.sort((a, b) => ordinalOf(b) - ordinalOf(a));
  const isGoing = surplus.some((pod) => pod.metadata.deletionTimestamp !== undefined);
  if (!isOrdered || (isSettled && !isGoing)) {
    for (const pod of isOrdered ? surplus.slice(0, 1) : surplus) await pods.delete(pod);
  }
  const revision = revisionNameOf(set);
  const strategy = objectIn(spec, "updateStrategy");
  const partition = partitionOf(set);
  const isOld = (pod: KubernetesObject): boolean => pod.metadata.labels?.[HASH_LABEL] !== revision;
  if (isSettled && surplus.length === 0 && stringIn(strategy, "type") !== "OnDelete") {
    const old = all.filter((pod) => isOld(pod) && ordinalOf(pod) >= partition);
    const last = old.sort((a, b) => ordinalOf(b) - ordinalOf(a))[0];
    if (last !== undefined) await pods.delete(last);
  }
  const active = pods.ownedBy(metadata.uid!).filter(isActive);
  const updated = active.filter((pod) => !isOld(pod)).length;
  const { available, requeueMs } = availability(active, set);
  const counts = {
    replicas: active.length,
    readyReplicas: active.filter(isReady).length,
    availableReplicas: available,
    updatedReplicas: updated,
    observedGeneration: numberIn(metadata, "generation"),
  };
  const isComplete = updated === active.length && active.length === wanted && counts.readyReplicas === wanted;
  const current = isComplete ? revision : stringIn(set.status, "currentRevision") || revision;
  const currentReplicas = active.filter((pod) => pod.metadata.labels?.[HASH_LABEL] === current).length;
  const told = { ...counts, currentReplicas };
  const isUpToDate =
    Object.entries(told).every(([name, value]) => numberIn(set.status, name) === value) &&
    stringIn(set.status, "updateRevision") === revision &&
    stringIn(set.status, "currentRevision") === current;
  if (!isUpToDate)
    await sets.patchStatus(set, { ...told, currentRevision: current, updateRevision: revision });
  return requeueMs;
}
