/** Storage object in use protection for PVCs, PVs and VolumeAttributesClasses. */
import { stringIn } from "@quorate/object";
import { perRevision, type StoredObject, timeSliced } from "@quorate/registry";
import type { Volume } from "@quorate/schema/api/core/v1";
import type { ControllerContext } from "../controller.ts";
import { InUseProtection } from "./in-use-protection.ts";

/** Whether any object of a core resource passes the test. */
async function hasAny(
  { stores }: ControllerContext,
  resource: string,
  namespace: string,
  test: (object: StoredObject) => boolean,
): Promise<boolean> {
  const { items } = await stores.store("", resource).list({ namespace });
  for await (const item of timeSliced(items)) if (test(item)) return true;
  return false;
}

/** The names of a pod's claims. Unscheduled pods do not count as users. */
const claimsOf = perRevision((pod): readonly string[] => {
  if (!pod.valueAt("spec.nodeName")) return [];
  return ((pod.valueAt("spec.volumes") ?? []) as Volume[]).flatMap(
    ({ name, ephemeral, persistentVolumeClaim }) =>
      ephemeral ? `${pod.name}-${name}` : (persistentVolumeClaim?.claimName ?? []),
  );
});

/** persistentvolumeclaim-protection-controller */
export function claimProtection(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "persistentvolumeclaim-protection-controller",
    group: "",
    resource: "persistentvolumeclaims",
    finalizer: "kubernetes.io/pvc-protection",
    users: ["pods"],
    keysUsedBy: (pod) => claimsOf(pod).map((claim) => `${pod.namespace}/${claim}`),
    isInUse: (from, { metadata }) =>
      hasAny(from, "pods", metadata.namespace!, (pod) => claimsOf(pod).includes(metadata.name!)),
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
    isInUse: async (_from, volume) => stringIn(volume.status, "phase") === "Bound",
  });
}

/** volumeattributesclass-protection-controller */
export function attributesClassProtection(context: ControllerContext): InUseProtection {
  return new InUseProtection(context, {
    controllerName: "volumeattributesclass-protection-controller",
    group: "storage.k8s.io",
    resource: "volumeattributesclasses",
    finalizer: "kubernetes.io/vac-protection",
    users: ["persistentvolumeclaims", "persistentvolumes"],
    isInUse: async (from, { metadata }) => {
      const uses = (user: StoredObject) =>
        user.valueAt("spec.volumeAttributesClassName") === metadata.name ||
        user.valueAt("status.currentVolumeAttributesClassName") === metadata.name;
      return (
        (await hasAny(from, "persistentvolumeclaims", "", uses)) ||
        hasAny(from, "persistentvolumes", "", uses)
      );
    },
  });
}
