/** Pod helpers of the workload controllers: creation from a template, readiness and deletion order. */
import { createHash } from "node:crypto";
import {
  canonicalJson,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { isTerminal } from "../pods/pod-status.ts";
import { hasCondition } from "./object-cache.ts";

/** An alphabet that forms no words. */
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
const HASH_LENGTH = 10;

/** The hash of a pod template, for names and labels. */
export function templateHash(template: JsonObject): string {
  const digest = createHash("sha256").update(canonicalJson(template)).digest();
  return Array.from({ length: HASH_LENGTH }, (_, at) => ALPHABET[digest[at]! % ALPHABET.length]).join("");
}

/** A pod that `owner` controls; without a given name it gets the owner's with a generated suffix. */
export function podOf(
  owner: KubernetesObject,
  template: JsonObject,
  more: JsonObject = {},
): KubernetesObject {
  const { name = "", namespace = "" } = owner.metadata;
  const { labels, annotations, finalizers } = objectIn(template, "metadata");
  return {
    kind: "Pod",
    apiVersion: "v1",
    metadata: {
      generateName: `${name}-`,
      namespace,
      ...(labels !== undefined && { labels }),
      ...(annotations !== undefined && { annotations }),
      ...(finalizers !== undefined && { finalizers }),
      ownerReferences: [referenceTo(owner)],
      ...more,
    },
    spec: objectIn(template, "spec"),
  } as unknown as KubernetesObject;
}

/** The controller owner reference to `owner`. */
export function referenceTo({ apiVersion, kind, metadata }: KubernetesObject): JsonObject {
  const { name = "", uid = "" } = metadata;
  return { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
}

/** Whether the pod has succeeded or failed. */
export function hasTerminated({ status }: KubernetesObject): boolean {
  return isTerminal(stringIn(status, "phase"));
}

/** Neither terminated nor being deleted. */
export function isActive(pod: KubernetesObject): boolean {
  return pod.metadata.deletionTimestamp === undefined && !hasTerminated(pod);
}

/** Whether the pod is ready. */
export function isReady(pod: KubernetesObject): boolean {
  return hasCondition(pod, "Ready");
}

/** The time until the pod has been ready for minReadySeconds, if known. */
function availableInMs(pod: KubernetesObject, minReadySeconds: number, nowMs: number): number | undefined {
  if (!isReady(pod)) return undefined;
  if (minReadySeconds === 0) return 0;
  const ready = objectsIn(pod.status, "conditions").find((one) => stringIn(one, "type") === "Ready");
  return Math.max(Date.parse(stringIn(ready, "lastTransitionTime")) + minReadySeconds * 1000 - nowMs, 0);
}

/** The scale-down order: unscheduled pods first, then those not ready, then the youngest. */
export function byDeletionOrder(pods: readonly KubernetesObject[]): KubernetesObject[] {
  const rank = (pod: KubernetesObject): number => {
    if (stringIn(pod.spec, "nodeName") === "") return 0;
    if (stringIn(pod.status, "phase") !== "Running") return 1;
    return isReady(pod) ? 3 : 2;
  };
  const madeAt = ({ metadata }: KubernetesObject): number => Date.parse(metadata.creationTimestamp ?? "");
  return [...pods].sort((a, b) => rank(a) - rank(b) || madeAt(b) - madeAt(a));
}

/** How many pods are available, and the delay after which to count again if more will be. */
export function availability(
  pods: readonly KubernetesObject[],
  { spec }: KubernetesObject,
): { readonly available: number; readonly requeueMs: number | undefined } {
  const waits = pods.flatMap(
    (pod) => availableInMs(pod, numberIn(spec, "minReadySeconds"), Date.now()) ?? [],
  );
  const later = waits.filter((ms) => ms > 0);
  return {
    available: waits.length - later.length,
    requeueMs: later.length > 0 ? Math.min(...later) + 1 : undefined,
  };
}
