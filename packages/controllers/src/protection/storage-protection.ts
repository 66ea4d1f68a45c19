/** Storage object in use protection for PVCs, PVs and VolumeAttributesClasses. */
import type { StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { InUseProtection } from "./in-use-protection.ts";
import { claimVolumesOf, useOfClaim } from "./pod-claims.ts";
import { UnusedCondition } from "./unused-condition.ts";
import { useOf } from "./use-counts.ts";

/** Unscheduled pods do not hold up a claim's deletion. */
function claimsHeldBy(pod: StoredObject): string[] {
  const volumes = claimVolumesOf(pod);
  if (volumes.length === 0 || !pod.valueAt("spec.nodeName")) return [];
  // Safety: a pod that has shut down and is deleted in the foreground waits for its ephemeral claims.
  const isShutDown = pod.metadataValue("deletionGracePeriodSeconds") === 0;
  return volumes.filter(({ ephemeral }) => !(ephemeral && isShutDown)).map((one) => useOfClaim(pod, one));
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
    users: [{ resource: "pods", usesOf: claimsHeldBy }],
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
    isUsed: (volume) => volume.valueAt("status.phase") === "Bound",
  });
}

const ATTRIBUTES_CLASS_FIELDS = [
  "spec.volumeAttributesClassName",
  "status.currentVolumeAttributesClassName",
  "status.modifyVolumeStatus.targetVolumeAttributesClassName",
];

/** The classes that a claim or a volume wants, has, or is being changed to. */
function attributesClassesOf(user: StoredObject): string[] {
  const names = ATTRIBUTES_CLASS_FIELDS.flatMap((path) => (user.valueAt(path) as string | undefined) || []);
  return names.map((name) => useOf("", name));
}

/** volumeattributesclass-protection-controller */
export function attributesClassProtection(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "volumeattributesclass-protection-controller",
    group: "storage.k8s.io",
    resource: "volumeattributesclasses",
    finalizer: "kubernetes.io/vac-protection",
    users: [
      { resource: "persistentvolumeclaims", usesOf: attributesClassesOf },
      { resource: "persistentvolumes", usesOf: attributesClassesOf },
    ],
  });
}
