/** Defaults of PersistentVolumes and PersistentVolumeClaims. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillNil, fillZero, objectOrNew } from "@quorate/schema";

function persistentVolume(object: JsonObject): void {
  fillZero(objectOrNew(object, "status"), "phase", "Pending");
  const spec = objectOrNew(object, "spec");
  fillZero(spec, "persistentVolumeReclaimPolicy", "Retain");
  fillNil(spec, "volumeMode", "Filesystem");
}

/** Defaulters by OpenAPI model name. */
export const persistentVolumeDefaults: Defaulters = {
  "io.k8s.api.core.v1.PersistentVolume": persistentVolume,
  "io.k8s.api.core.v1.PersistentVolumeClaim": (object) =>
    fillZero(objectOrNew(object, "status"), "phase", "Pending"),
  "io.k8s.api.core.v1.PersistentVolumeClaimSpec": (object) => fillNil(object, "volumeMode", "Filesystem"),
};
