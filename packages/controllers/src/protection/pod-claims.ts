/** The PersistentVolumeClaims that a pod's volumes name. */
import type { StoredObject } from "@quorate/registry";
import type { Volume } from "@quorate/schema/api/core/v1";
import { useOf } from "./use-counts.ts";

const CLAIM_FIELDS = {
  spec: { volumes: { name: true, persistentVolumeClaim: true, ephemeral: true } },
} as const;

/** The pod's volumes that have a claim. */
export function claimVolumesOf(pod: StoredObject): Volume[] {
  const volumes = (pod.decodeSparsely(CLAIM_FIELDS).spec?.volumes ?? []) as Volume[];
  return volumes.filter((volume) => volume.ephemeral ?? volume.persistentVolumeClaim);
}

/** The claim of an ephemeral volume counts only if the pod is its controller. */
export function useOfClaim(pod: StoredObject, { name, persistentVolumeClaim }: Volume): string {
  return persistentVolumeClaim
    ? useOf(pod.namespace, persistentVolumeClaim.claimName ?? "")
    : useOf(pod.namespace, `${pod.name}-${name}`, pod.metadataValue("uid"));
}
