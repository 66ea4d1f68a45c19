/** Storage object in use protection for PVCs, PVs and VolumeAttributesClasses. */
import { type ObjectMeta, stringIn } from "@quorate/object";
import { afterTimeSlice, perRevision, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { InUseProtection } from "./in-use-protection.ts";
import { claimsNamedBy, isClaimOf } from "./pod-claims.ts";
import { UnusedCondition } from "./unused-condition.ts";

/** The objects of a core resource, by each of the `wanted` names that they use. */
async function indexUsers(
  { stores }: ControllerContext,
  resource: string,
  namespace: string,
  wanted: ReadonlySet<string>,
  namesOf: (user: StoredObject) => readonly string[],
): Promise<ReadonlyMap<string, readonly StoredObject[]>> {
  const users = new Map<string, StoredObject[]>();
  const { items } = await stores.store("", resource).list({ namespace });
  // Not `timeSliced`: its promises would cost more than the look at each pod, at every deletion of a claim.
  for (const item of items) {
    const pause = afterTimeSlice();
    if (pause) await pause;
    for (const name of namesOf(item)) {
      if (!wanted.has(name)) continue;
      const known = users.get(name);
      if (known) known.push(item);
      else users.set(name, [item]);
    }
  }
  return users;
}

/** Unscheduled pods do not hold up a claim's deletion. */
const claimsOf = perRevision((pod) => (pod.valueAt("spec.nodeName") ? claimsNamedBy(pod) : []));

function claimNamesOf(pod: StoredObject): string[] {
  return claimsOf(pod).map(({ name }) => name);
}

function usesClaim(pod: StoredObject, claim: ObjectMeta): boolean {
  return claimsOf(pod).some(({ name, isEphemeral }) => {
    if (name !== claim.name) return false;
    if (!isEphemeral) return true;
    // Safety: a pod that has shut down and is deleted in the foreground waits for its claim.
    if (pod.metadataValue("deletionGracePeriodSeconds") === 0) return false;
    return isClaimOf(pod, claim.ownerReferences);
  });
}

/** persistentvolumeclaim-protection-controller */
export function claimProtection(context: ControllerContext): Controller {
  const finalizer = claimFinalizer(context);
  if (!context.schema.gates.isEnabled("PersistentVolumeClaimUnusedSinceTime")) return finalizer;
  const parts = [finalizer, new UnusedCondition(context, finalizer.name)];
  return {
    name: finalizer.name,
    start: () => {
      for (const part of parts) part.start();
    },
    stop: async () => void (await Promise.all(parts.map((part) => part.stop()))),
  };
}

function claimFinalizer(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "persistentvolumeclaim-protection-controller",
    group: "",
    resource: "persistentvolumeclaims",
    finalizer: "kubernetes.io/pvc-protection",
    users: ["pods"],
    keysUsedBy: (pod) => claimsOf(pod).map(({ name }) => `${pod.namespace}/${name}`),
    findUses: async (from, namespace, names) => {
      const pods = await indexUsers(from, "pods", namespace, names, claimNamesOf);
      return ({ metadata }) => pods.get(metadata.name!)?.some((pod) => usesClaim(pod, metadata)) ?? false;
    },
  });
}

/** persistentvolume-protection-controller */
export function volumeProtection(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "persistentvolume-protection-controller",
    group: "",
    resource: "persistentvolumes",
    finalizer: "kubernetes.io/pv-protection",
    users: [],
    findUses: async () => (volume) => stringIn(volume.status, "phase") === "Bound",
  });
}

const ATTRIBUTES_CLASS_FIELDS = [
  "spec.volumeAttributesClassName",
  "status.currentVolumeAttributesClassName",
  "status.modifyVolumeStatus.targetVolumeAttributesClassName",
];

/** The classes that a claim or a volume wants, has, or is being changed to. */
function attributesClassesOf(user: StoredObject): string[] {
  return ATTRIBUTES_CLASS_FIELDS.flatMap((path) => (user.valueAt(path) as string | undefined) || []);
}

/** volumeattributesclass-protection-controller */
export function attributesClassProtection(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "volumeattributesclass-protection-controller",
    group: "storage.k8s.io",
    resource: "volumeattributesclasses",
    finalizer: "kubernetes.io/vac-protection",
    users: ["persistentvolumeclaims", "persistentvolumes"],
    keysUsedBy: (user) => attributesClassesOf(user).map((name) => `/${name}`),
    findUses: async (from, _namespace, names) => {
      const claims = await indexUsers(from, "persistentvolumeclaims", "", names, attributesClassesOf);
      const volumes = await indexUsers(from, "persistentvolumes", "", names, attributesClassesOf);
      return ({ metadata }) => claims.has(metadata.name!) || volumes.has(metadata.name!);
    },
  });
}
