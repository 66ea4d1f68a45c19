/** Defaults of PersistentVolumes and PersistentVolumeClaims. */
import { type Defaulters, fillNil, fillZero } from "@quorate/schema";
import type { PersistentVolume, PersistentVolumeClaim } from "@quorate/schema/api/core/v1";

function startPending(object: PersistentVolume | PersistentVolumeClaim): void {
  object.status ??= {};
  object.status.phase ||= "Pending";
}

function persistentVolume(volume: PersistentVolume): void {
  startPending(volume);
  volume.spec ??= {};
  fillZero(volume.spec, "persistentVolumeReclaimPolicy", "Retain");
  fillNil(volume.spec, "volumeMode", "Filesystem");
}

/** Defaulters by OpenAPI model name. */
export const persistentVolumeDefaults: Defaulters = {
  "io.k8s.api.core.v1.PersistentVolume": persistentVolume,
  "io.k8s.api.core.v1.PersistentVolumeClaim": startPending,
  "io.k8s.api.core.v1.PersistentVolumeClaimSpec": (spec) => fillNil(spec, "volumeMode", "Filesystem"),
};
