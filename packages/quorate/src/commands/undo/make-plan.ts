/**
 * Compares past objects with the cluster, and lists the writes that undo the difference. A plan depends on
 * nothing else, so after an interruption the next one has just the remaining steps.
 */
import { CodedError } from "@quorate/base";
import { type JsonObject, type KubernetesObject, objectIn, stringIn } from "@quorate/object";
import { changesOf } from "../history/object-changes.ts";
import type { FoundObjects } from "./find-objects.ts";
import { controllerOf, RENEWED, reasonToSkip, recreated, reverted, withDataFirst } from "./kind-rules.ts";
import { type Item, MANAGER, nameOf, pathOf, resourceName, type UndoApi } from "./undo-api.ts";

/** One object's part of a plan. `mend` sets only owner references and managedFields. */
export interface Step extends Item {
  readonly action: "create" | "revert" | "mend";
  readonly past: KubernetesObject;
  readonly notes: string[];
  /** The path of a retained volume to reserve for this claim first, and its resourceVersion. */
  volume?: { readonly path: string; readonly resourceVersion: string };
}

/** What an undo will do. */
export interface Plan {
  readonly steps: Step[];
  /** The namespace that the user named, which messages leave out; "" if there is none. */
  readonly namespace: string;
  /** The number of objects that are left out, by resource and reason. */
  readonly skipped: Map<string, number>;
  /** What the user may expect of it, and will not get. */
  readonly warnings: string[];
  /** Current uids by past uid; undefined for an owner that is gone. Creations add to it. */
  readonly uids: Map<string, string | undefined>;
}

/** `reverts`: the objects that are also changed back if they exist. Rejects with FORBIDDEN or NOT_READY. */
export async function makePlan(
  api: UndoApi,
  { items, roots, namespace }: FoundObjects,
  reverts: (item: Item, current: KubernetesObject) => boolean,
): Promise<Plan> {
  const plan: Plan = { steps: [], namespace, skipped: new Map(), warnings: [], uids: new Map() };
  const planned = new Set(items.map(({ object }) => object.metadata.uid));
  const isRenewed = (uid: string) => planned.has(uid) && plan.uids.get(uid) !== uid;
  const reasons = new Map<string | undefined, string>();
  for (const item of items) {
    const { object: past, resource } = item;
    const { uid = "", ownerReferences = [] } = past.metadata;
    const isRoot = roots.includes(item);
    if (isRoot && past.metadata.deletionTimestamp) {
      const fix =
        "for what was gone by then give an earlier --to-time, with --from if the history is too short";
      plan.warnings.push(`${nameOf(item, namespace)} was already being deleted at that moment: ${fix}.`);
    }
    // Compat: an ephemeral volume's claim without its Pod would block the next Pod of that name.
    const inherited = reasons.get(controllerOf(past)?.uid) === RENEWED ? RENEWED : undefined;
    const reason = isRoot ? undefined : (reasonToSkip(item) ?? inherited);
    if (reason) {
      reasons.set(uid, reason);
      const key = `${resourceName(resource)}: ${reason}`;
      plan.skipped.set(key, (plan.skipped.get(key) ?? 0) + 1);
      plan.uids.set(uid, undefined);
      continue;
    }
    const current = await findCurrent(api, item, namespace);
    const notes: string[] = [];
    if (current === undefined) {
      const step: Step = { action: "create", resource, past, notes, object: recreated(item, notes) };
      if (resourceName(resource) === "persistentvolumeclaims") await planVolume(api, step);
      for (const owner of ownerReferences) {
        if (!planned.has(owner.uid) && !plan.uids.has(owner.uid)) {
          const { apiVersion, kind, name } = owner;
          const of = api.findResource(apiVersion, kind);
          const metadata = { name, namespace: past.metadata.namespace };
          const found =
            of && (await api.find(pathOf({ resource: of, object: { metadata } as KubernetesObject })));
          plan.uids.set(owner.uid, typeof found === "object" ? found.metadata.uid : undefined);
        }
        if (plan.uids.has(owner.uid) && !plan.uids.get(owner.uid)) {
          notes.push(`loses its owner ${owner.kind}/${owner.name}, which is gone or not readable`);
        }
      }
      plan.steps.push(step);
      continue;
    }
    plan.uids.set(uid, current.metadata.uid);
    const volume = resourceName(resource) === "persistentvolumeclaims" && stringIn(past.spec, "volumeName");
    if (volume && stringIn(current.spec, "volumeName") !== volume) {
      const why = `was created again, and stays as it is: it is not bound to its earlier volume ${volume}`;
      plan.warnings.push(`${nameOf(item, namespace)} ${why}.`);
    }
    const object = reverted(item, current);
    const changesFrom = (before: unknown, after: unknown) =>
      reverts(item, current) ? changesOf(before as JsonObject, after as JsonObject) : [];
    const changes = changesFrom(current, object);
    const kept = current.metadata.uid === uid ? changesFrom({ spec: past.spec }, { spec: object.spec }) : [];
    if (kept.length > 0) {
      const paths = kept.map(({ path }) => path).join(", ");
      plan.warnings.push(`${nameOf(item, namespace)} keeps its spec, which undo does not revert: ${paths}.`);
    }
    const isUnfinished = current.metadata.managedFields?.some(({ manager }) => manager === MANAGER);
    const owners = current.metadata.ownerReferences ?? [];
    const isAdopted = controllerOf(current) && controllerOf(current)?.name !== controllerOf(past)?.name;
    const lacksOwner = ownerReferences.some(
      (owner) => isRenewed(owner.uid) && !owners.some((one) => one.uid === plan.uids.get(owner.uid)),
    );
    if (changes.length > 0) {
      // Only paths: the values may be secret.
      plan.steps.push({ action: "revert", resource, past, object, notes: changes.map(({ path }) => path) });
    } else if (isUnfinished || (lacksOwner && !isAdopted)) {
      plan.steps.push({ action: "mend", resource, past, object: current, notes });
    }
  }
  return { ...plan, steps: withDataFirst(plan.steps) };
}

async function findCurrent(
  api: UndoApi,
  item: Item,
  namespace: string,
): Promise<KubernetesObject | undefined> {
  const current = await api.find(pathOf(item));
  if (current === "absent") return undefined;
  if (current === "forbidden") {
    const why = `you may not get ${resourceName(item.resource)}, which this undo needs`;
    throw new CodedError("FORBIDDEN", `${why}; nothing was changed`);
  }
  if (current.metadata.deletionTimestamp === undefined) return current;
  const fix = "a deletion can't be stopped, so run this again when it is gone";
  throw new CodedError("NOT_READY", `${nameOf(item, namespace)} is still being deleted: ${fix}`);
}

async function planVolume(api: UndoApi, step: Step): Promise<void> {
  const { object, past, notes } = step;
  const name = stringIn(object.spec, "volumeName");
  if (name === "") return;
  const path = `/api/v1/persistentvolumes/${encodeURIComponent(name)}`;
  const volume = await api.find(path);
  if (volume === "forbidden") {
    notes.push(`stays pending until an administrator removes spec.claimRef.uid from the volume ${name}`);
    return;
  }
  if (volume !== "absent" && volume.metadata.deletionTimestamp === undefined) {
    const claim = objectIn(volume.spec, "claimRef");
    const isOurs = claim.name === past.metadata.name && claim.namespace === past.metadata.namespace;
    const isDoomed = claim.uid && stringIn(volume.spec, "persistentVolumeReclaimPolicy") !== "Retain";
    if (claim.name === undefined || (isOurs && !isDoomed)) {
      if (claim.uid) step.volume = { path, resourceVersion: volume.metadata.resourceVersion ?? "" };
      notes.push(`is bound to its retained volume ${name} again`);
      return;
    }
  }
  delete objectIn(object, "spec").volumeName;
  delete object.metadata.annotations?.["volume.kubernetes.io/selected-node"];
  notes.push(`gets a new, EMPTY volume: ${name} and its contents can't come back`);
}
