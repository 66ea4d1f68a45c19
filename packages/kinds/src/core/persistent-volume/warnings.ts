/** Warnings of PersistentVolumes and PersistentVolumeClaims. */
import type { ObjectMeta } from "@quorate/object";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
} from "@quorate/schema/api/core/v1";
import { nodeSelectorTermWarnings } from "../node/deprecated-labels.ts";
import { byteFraction } from "../pod/container-warnings.ts";
import { OLD_VOLUMES } from "../pod/volume-warnings.ts";
import { CLASS_ANNOTATION, MOUNT_OPTIONS_ANNOTATION } from "./strategy.ts";

/** In kube-apiserver's order. */
const OLD_SOURCES = ["cephfs", "photonPersistentDisk", "scaleIO", "storageos", "glusterfs", "rbd"] as const;

function annotationWarnings(
  { annotations }: ObjectMeta,
  key: string,
  since: string,
  field: string,
): string[] {
  if (annotations?.[key] === undefined) return [];
  return [`metadata.annotations[${key}]: deprecated since ${since}; use "${field}" attribute instead`];
}

/** Warns of deprecated annotations, node labels, volume types and the Recycle policy. */
export function persistentVolumeWarnings({ metadata, spec }: PersistentVolume): string[] {
  const recycle =
    "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. " +
    "Instead, the recommended approach is to use dynamic provisioning.";
  // Compat: one warning spells its field otherwise than the API does.
  const sources = OLD_SOURCES.filter((key) => spec[key]).map((key) =>
    key === "storageos" ? "storageOS" : key,
  );
  return [
    ...annotationWarnings(metadata, CLASS_ANNOTATION, "v1.8", "storageClassName"),
    ...annotationWarnings(metadata, MOUNT_OPTIONS_ANNOTATION, "v1.31", "mountOptions"),
    ...(spec.persistentVolumeReclaimPolicy === "Recycle" ? [recycle] : []),
    ...(spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).flatMap((term, index) =>
      nodeSelectorTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${index}]`),
    ),
    ...sources.map((key) => `spec.${key}: ${OLD_VOLUMES[key]}`),
  ];
}

/** Warns of the deprecated storage class annotation and of fractional bytes. */
export function claimWarnings({ metadata, spec }: PersistentVolumeClaim): string[] {
  return [
    ...annotationWarnings(metadata, CLASS_ANNOTATION, "v1.8", "storageClassName"),
    ...fractionWarnings(spec),
  ];
}

function fractionWarnings({ resources }: PersistentVolumeClaimSpec): string[] {
  return (["requests", "limits"] as const).flatMap((list) =>
    byteFraction(resources?.[list] ?? {}, "storage", `spec.resources.${list}`),
  );
}
