/** Defaults of storage.k8s.io. */
import { type Defaulters, type DefaultsContext, fillNil } from "@quorate/schema";
import type { CSIDriver, StorageClass } from "@quorate/schema/api/storage/v1";

function storageClass(object: StorageClass): void {
  fillNil(object, "reclaimPolicy", "Delete");
  fillNil(object, "volumeBindingMode", "Immediate");
}

function csiDriver(driver: CSIDriver, { gates }: DefaultsContext): void {
  driver.spec ??= {};
  const { spec } = driver;
  fillNil(spec, "attachRequired", true);
  fillNil(spec, "podInfoOnMount", false);
  fillNil(spec, "storageCapacity", false);
  fillNil(spec, "fsGroupPolicy", "ReadWriteOnceWithFSType");
  if (!spec.volumeLifecycleModes?.length) spec.volumeLifecycleModes = ["Persistent"];
  fillNil(spec, "requiresRepublish", false);
  if (gates.isEnabled("SELinuxMountReadWriteOncePod")) fillNil(spec, "seLinuxMount", false);
  if (gates.isEnabled("VolumeLimitScaling") && gates.hasChange("PreventSchedulingField")) {
    fillNil(spec, "preventPodSchedulingIfMissing", false);
  }
}

/** Defaulters of storage, by model. */
export const storageDefaults: Defaulters = {
  "io.k8s.api.storage.v1.StorageClass": storageClass,
  "io.k8s.api.storage.v1.CSIDriver": csiDriver,
};
