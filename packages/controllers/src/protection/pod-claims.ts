/** The PersistentVolumeClaims that a pod's volumes name. */
import type { OwnerReference } from "@quorate/object";
import { perRevision, type StoredObject } from "@quorate/registry";
import type { Volume } from "@quorate/schema/api/core/v1";

/** A claim in the pod's namespace. That of an ephemeral volume counts only if `isClaimOf` the pod. */
export interface NamedClaim {
  readonly name: string;
  readonly isEphemeral: boolean;
}

/** In the order of the volumes. */
export const claimsNamedBy: (pod: StoredObject) => readonly NamedClaim[] = perRevision((pod) =>
  ((pod.valueAt("spec.volumes") ?? []) as Volume[]).flatMap((volume) => {
    const isEphemeral = volume.ephemeral !== undefined;
    const name = isEphemeral ? `${pod.name}-${volume.name}` : volume.persistentVolumeClaim?.claimName;
    return name === undefined ? [] : { name, isEphemeral };
  }),
);

/** Whether the pod is the controller among a claim's owners. */
export function isClaimOf(pod: StoredObject, owners: readonly OwnerReference[] | undefined): boolean {
  return owners?.find(({ controller }) => controller === true)?.uid === pod.metadataValue("uid");
}
