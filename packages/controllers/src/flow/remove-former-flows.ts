/** Deletes APF bootstrap objects that an older version created and this one does not have. */
import type { Clock } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import type { ResourceStore } from "@quorate/registry";
import { hasStatus, serverContext } from "../write-as-server.ts";
import { autoUpdates } from "./reconcile-flow-object.ts";

/** `wanted` are this version's objects. Those that users created or control are not deleted. */
export async function removeFormerFlows(
  store: ResourceStore,
  clock: Clock,
  wanted: readonly KubernetesObject[],
): Promise<void> {
  const names = new Set(wanted.map(({ metadata }) => metadata.name));
  const { items } = await store.list({ namespace: "", resourceVersion: "0" });
  for (const item of items) {
    if (names.has(item.name)) continue;
    const object = item.decode();
    if (autoUpdates(object) !== true) continue;
    const { uid = "", resourceVersion = "" } = object.metadata;
    try {
      await store.delete(
        "",
        item.name,
        { preconditions: { uid, resourceVersion } },
        serverContext(clock, ""),
      );
    } catch (error) {
      // Deleted or changed concurrently: the next run checks again.
      if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
    }
  }
}
