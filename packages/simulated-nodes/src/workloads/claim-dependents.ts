/** Adoption and release: an owner controls the objects that its selector matches, unless another does. */
import {
  fieldOf,
  type KubernetesObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  labelSelectorFromSet,
  stringMapIn,
} from "@quorate/object";
import { controllerUid, keyOf, type ObjectCache } from "./object-cache.ts";
import { referenceTo } from "./pods-of-template.ts";

/** Whether an object has no controller and is not being deleted. */
export function isOrphan(object: KubernetesObject): boolean {
  return controllerUid(object) === "" && object.metadata.deletionTimestamp === undefined;
}

/** Tests whether an object in the owner's namespace belongs to it. */
export function selectorOf({ kind, metadata, spec }: KubernetesObject): (one: KubernetesObject) => boolean {
  const selector =
    kind === "ReplicationController"
      ? labelSelectorFromSet(stringMapIn(spec, "selector"))
      : labelSelectorFrom(fieldOf(spec, "selector") as LabelSelectorSpec | undefined);
  return ({ metadata: { name = "", labels } }) =>
    selector.matches(labels) && (kind !== "StatefulSet" || /^(.*)-\d+$/.exec(name)?.[1] === metadata.name);
}

/** Adopts the orphans that match, and releases the dependents that no longer do. */
export async function claimDependents(
  owner: KubernetesObject,
  owners: ObjectCache,
  dependents: ObjectCache,
): Promise<void> {
  const { uid, namespace } = owner.metadata;
  const matches = selectorOf(owner);
  const strays = dependents.ownedBy(uid!).filter((one) => !matches(one));
  const orphans = dependents.uncontrolledIn(namespace).filter((one) => isOrphan(one) && matches(one));
  for (const stray of strays) await dependents.patchOwner(stray, { uid, $patch: "delete" });
  if (orphans.length === 0) return;
  // Safety: the cache may lag behind the deletion that orphaned them; adopted, they would be collected.
  const { metadata } = await owners.getLive(owner);
  if (metadata.uid !== uid || metadata.deletionTimestamp !== undefined) {
    throw new Error(`${keyOf(owner)} has been deleted`);
  }
  for (const orphan of orphans) await dependents.patchOwner(orphan, referenceTo(owner));
}
