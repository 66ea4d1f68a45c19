/** Warnings of PersistentVolumes and PersistentVolumeClaims. */

import { hasField, objectIn, objectsIn, stringIn, stringMapIn } from "@quorate/object";
import type { Warnings } from "../../generic/warnings.ts";
import { nodeSelectorTermWarnings } from "../node/deprecated-labels.ts";
import { byteFraction } from "../pod/container-warnings.ts";
import { OLD_VOLUMES } from "../pod/volume-warnings.ts";

const STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";
const MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";
/** Of PersistentVolumes, in kube-apiserver's order. */
const OLD_VOLUME_TYPES = [
  "cephfs",
  "photonPersistentDisk",
  "scaleIO",
  "storageOS",
  "glusterfs",
  "rbd",
] as const;

/** Warns of deprecated annotations, node labels, volume types and the Recycle policy. */
export const persistentVolumeWarnings: Warnings = ({ metadata, spec = {} }) => {
  const found: string[] = [];
  for (const [key, text] of [
    [STORAGE_CLASS, 'deprecated since v1.8; use "storageClassName" attribute instead'],
    [MOUNT_OPTIONS, 'deprecated since v1.31; use "mountOptions" attribute instead'],
  ] as const) {
    if (metadata.annotations && Object.hasOwn(metadata.annotations, key)) {
      found.push(`metadata.annotations[${key}]: ${text}`);
    }
  }
  if (stringIn(spec, "persistentVolumeReclaimPolicy") === "Recycle") {
    found.push(
      "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended " +
        "approach is to use dynamic provisioning.",
    );
  }
  const required = objectIn(objectIn(spec, "nodeAffinity"), "required");
  objectsIn(required, "nodeSelectorTerms").forEach((term, index) => {
    found.push(...nodeSelectorTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${index}]`));
  });
  for (const type of OLD_VOLUME_TYPES) {
    if (hasField(spec, type)) found.push(`spec.${type}: ${OLD_VOLUMES[type]}`);
  }
  return found;
};

/** Warns of the deprecated storage class annotation and of fractional bytes. */
export const claimWarnings: Warnings = ({ metadata, spec }) => {
  const found: string[] = [];
  if (metadata.annotations && Object.hasOwn(metadata.annotations, STORAGE_CLASS)) {
    const text = 'deprecated since v1.8; use "storageClassName" attribute instead';
    found.push(`metadata.annotations[${STORAGE_CLASS}]: ${text}`);
  }
  const resources = objectIn(spec, "resources");
  for (const list of ["requests", "limits"]) {
    found.push(...byteFraction(stringMapIn(resources, list), "storage", `spec.resources.${list}`));
  }
  return found;
};
