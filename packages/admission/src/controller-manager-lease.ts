/** Whether a kube-controller-manager runs in this cluster, as far as its leader election shows. */
import type { Clock } from "@quorate/base";
import { ObjectLookup, type ObjectStores } from "@quorate/registry";
import type { Lease } from "@quorate/schema/api/coordination/v1";

/** Reads the Lease `kube-system/kube-controller-manager` from the watch cache. */
export async function isControllerManagerRunning(stores: ObjectStores, clock: Clock): Promise<boolean> {
  const objects = new ObjectLookup(stores);
  const found = await objects.findCached(
    "coordination.k8s.io",
    "leases",
    "kube-system",
    "kube-controller-manager",
  );
  const spec = (found?.decode() as Lease | undefined)?.spec;
  if (!spec?.holderIdentity) return false;
  return Date.parse(spec.renewTime ?? "") + (spec.leaseDurationSeconds ?? 0) * 1_000 > clock.wallMs();
}
