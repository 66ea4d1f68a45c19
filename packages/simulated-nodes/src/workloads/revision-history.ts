/** The ControllerRevisions of StatefulSets and DaemonSets, for `kubectl rollout history` and `undo`. */
import { hasField, type JsonObject, type KubernetesObject, numberIn, objectIn } from "@quorate/object";
import type { ObjectCache } from "./object-cache.ts";
import { referenceTo, templateHash } from "./pods-of-template.ts";

const HISTORY_LIMIT = 10;

function numberOf(revision: KubernetesObject): number {
  return numberIn(revision, "revision");
}

/** The name of the ControllerRevision of the owner's present template. */
export function revisionNameOf(owner: KubernetesObject): string {
  return `${owner.metadata.name}-${templateHash(objectIn(owner.spec, "template"))}`;
}

/** The pod template that a ControllerRevision records. */
export function templateOf(revision: KubernetesObject): JsonObject {
  const { $patch: _, ...template } = objectIn(objectIn(objectIn(revision, "data"), "spec"), "template");
  return template;
}

/**
 * Makes the owner's template its newest revision, and deletes the oldest ones beyond `revisionHistoryLimit`.
 * `inUse`: the names of revisions that still have pods.
 */
export async function recordRevision(
  owner: KubernetesObject,
  revisions: ObjectCache,
  hashLabel: string,
  inUse: readonly string[],
): Promise<void> {
  const { spec, metadata } = owner;
  const name = revisionNameOf(owner);
  const all = revisions.ownedBy(metadata.uid!).sort((a, b) => numberOf(a) - numberOf(b));
  const current = all.find((one) => one.metadata.name === name);
  const revision = numberIn(all.at(-1), "revision") + 1;
  if (current === undefined) {
    const template = objectIn(spec, "template");
    const labels = {
      ...objectIn(objectIn(template, "metadata"), "labels"),
      [hashLabel]: templateHash(template),
    };
    const { namespace, annotations } = metadata;
    const ownerReferences = [referenceTo(owner)];
    // The revision of a former owner with this name may remain: orphaned, or not yet garbage collected.
    const former = revisions.find(`${namespace}/${name}`);
    if (former !== undefined) await revisions.delete(former);
    await revisions.create({
      kind: "ControllerRevision",
      apiVersion: "apps/v1",
      metadata: { name, namespace, labels, ownerReferences, ...(annotations && { annotations }) },
      data: { spec: { template: { ...template, $patch: "replace" } } },
      revision,
    } as unknown as KubernetesObject);
  } else if (current !== all.at(-1)) await revisions.patch(current, { revision });
  const limit = hasField(spec, "revisionHistoryLimit")
    ? numberIn(spec, "revisionHistoryLimit")
    : HISTORY_LIMIT;
  const unused = all.filter((one) => one !== current && !inUse.includes(one.metadata.name!));
  for (const one of unused.slice(0, Math.max(unused.length - limit, 0))) await revisions.delete(one);
}
