/** The CRD finalizer: deletes all custom resources of a CRD, then removes the finalizer. */

import { messageOf } from "@quorate/base";
import { hasCondition } from "@quorate/crd";
import { type JsonObject, type KubernetesObject, objectIn, objectsIn, stringIn } from "@quorate/object";
import { perRevision, type ResourceStore, type StoredObject, timeSliced } from "@quorate/registry";
import type { ControllerContext } from "../controller.ts";
import { changeObject, findServedStore, requireSameObject, serverContext } from "../write-as-server.ts";

/** The finalizer that the API server adds when a CRD is deleted. */
export const CLEANUP = "customresourcecleanup.apiextensions.k8s.io";
/** The requeue delay while custom resources have finalizers of their own. */
const HELD_MS = 500;

/** Whether deleting it again would change nothing. */
const isHeld = perRevision(
  (item) =>
    item.metadataValue("deletionTimestamp") !== undefined && !!item.metadataValue("finalizers")?.length,
);

/** One step. Returns the requeue delay in milliseconds, or undefined once the CRD can be deleted. */
export async function removeInstances(
  context: ControllerContext,
  crds: ResourceStore,
  object: StoredObject,
): Promise<number | undefined> {
  const { clock, log } = context;
  const { name } = object;
  const crd = object.decode();
  if (hasCondition(crd, "Established")) {
    // Safety: the write comes before the list. It gives other servers time to see the deletion, and to commit
    // what they admitted before: an object that the list misses would return with the next CRD of this name.
    await markInProgress(context, crds, crd).catch((error: unknown) => {
      // A full store rejects it, and only the deletions free space.
      log("debug", "the status of a terminating CRD was not written", { name, why: messageOf(error) });
    });
    if ((await deleteAll(context, crds, crd)) > 0) return HELD_MS;
  }
  await changeObject(crds, clock, {
    namespace: "",
    name,
    uid: crd.metadata.uid!,
    change: ({ metadata }) => {
      const finalizers = (metadata.finalizers ?? []).filter((one) => one !== CLEANUP);
      if (finalizers.length === metadata.finalizers?.length) return false;
      metadata.finalizers = finalizers;
      return true;
    },
  });
  return undefined;
}

/** Deletes the custom resources; returns how many remain. */
async function deleteAll(
  { stores, clock }: ControllerContext,
  crds: ResourceStore,
  crd: KubernetesObject,
): Promise<number> {
  const group = stringIn(crd.spec, "group");
  const plural = stringIn(objectIn(crd.status, "acceptedNames"), "plural");
  const instances = findServedStore(stores, group, plural);
  if (!instances) return 0;
  // Safety: if a built-in resource has this name, its objects do not belong to the CRD.
  if (instances.resource.customKind === undefined) return 0;
  const all = { namespace: "" };
  const { items } = await instances.list(all);
  // Bound: this runs twice a second for as long as finalizers hold them.
  if (await areAllHeld(items)) return items.length;
  const confirmList = () => requireSameObject(crds, crd.metadata);
  await instances.deleteCollection(all, {}, { ...serverContext(clock, ""), confirmList });
  return (await instances.list(all)).items.length;
}

async function areAllHeld(items: readonly StoredObject[]): Promise<boolean> {
  for await (const item of timeSliced(items)) if (!isHeld(item)) return false;
  return true;
}

async function markInProgress(
  { clock }: ControllerContext,
  crds: ResourceStore,
  { metadata }: KubernetesObject,
): Promise<void> {
  await changeObject(crds, clock, {
    namespace: "",
    name: metadata.name!,
    uid: metadata.uid!,
    subresource: "status",
    change: (crd) => {
      const conditions = objectsIn(crd.status, "conditions");
      const at = conditions.findIndex(({ type }) => type === "Terminating");
      if (at < 0 || conditions[at]!.reason === "InstanceDeletionInProgress") return false;
      const next: JsonObject[] = [...conditions];
      const message = "CustomResource deletion is in progress";
      next[at] = { ...next[at], reason: "InstanceDeletionInProgress", message };
      crd.status = { ...crd.status, conditions: next };
      return true;
    },
  });
}
