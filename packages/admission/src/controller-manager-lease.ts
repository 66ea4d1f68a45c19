/** Whether a kube-controller-manager runs in this cluster, as far as its leader election shows. */
import type { Clock } from "@quorate/base";
import { msUntilLeaseVacant } from "@quorate/object";
import { ObjectLookup, type ObjectStores } from "@quorate/registry";

/** Reads the Lease `kube-system/kube-controller-manager` from the watch cache. */
export async function isControllerManagerRunning(stores: ObjectStores, clock: Clock): Promise<boolean> {
  const objects = new ObjectLookup(stores);
  const found = await objects.findCached(
    "coordination.k8s.io",
    "leases",
    "kube-system",
    "kube-controller-manager",
  );
  return msUntilLeaseVacant(found?.decode().spec, false, clock.wallMs()) > 0;
}
