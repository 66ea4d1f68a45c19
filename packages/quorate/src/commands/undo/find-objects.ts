/** Collects what belonged to the target at a past revision: itself, its contents, and their dependents. */
import { CodedError, hasCode } from "@quorate/base";
import { addToGroup, objectIn, stringIn } from "@quorate/object";
import { CRDS, rankOf, TRANSIENT } from "./kind-rules.ts";
import type { Past, Target } from "./past.ts";
import { type Item, type Resource, resourceName, type UndoApi } from "./undo-api.ts";

/** What the search found. */
export interface FoundObjects {
  /** In the order of planning: every owner before its dependents. */
  readonly items: readonly Item[];
  /** The target itself; of a Helm release, its Secrets. */
  readonly roots: readonly Item[];
  /** The namespace that was searched; "" for all. */
  readonly namespace: string;
  /** The resources that the caller may not list. */
  readonly hidden: readonly string[];
  /** CRDs of that moment that are gone and not among the items: their objects could not be searched. */
  readonly lostCrds: readonly string[];
}

/** Bound: the pods of a large cluster don't fit in memory, so `item` is kept only for what is selected. */
interface Listed {
  readonly resource: Resource;
  readonly namespace: string;
  readonly uid: string;
  item?: Item;
}

/** Rejects with FORBIDDEN if the caller can't read the target, or all contents of a namespace. */
export async function findObjects(
  api: UndoApi,
  past: Past,
  target: Target,
  revision: number,
): Promise<FoundObjects> {
  const targetName = resourceName(target.resource);
  const isNamespace = targetName === "namespaces";
  const namespace = isNamespace ? target.name : target.namespace;
  const isRoot = ({ resource, object: { metadata } }: Item) =>
    resourceName(resource) === targetName &&
    (target.isRelease
      ? metadata.labels?.["owner"] === "helm" && metadata.labels["name"] === target.name
      : metadata.name === target.name);
  const isContent = ({ resource, object: { metadata } }: Item) => {
    const { annotations = {} } = metadata;
    const isReleasedHere = annotations["meta.helm.sh/release-namespace"] === namespace;
    if (isNamespace) return resource.isNamespaced || isReleasedHere;
    if (target.isRelease) return isReleasedHere && annotations["meta.helm.sh/release-name"] === target.name;
    return targetName === CRDS && resourceName(resource) === target.name;
  };
  const isWide = isNamespace || target.isRelease || !target.resource.isNamespaced;
  const selected = new Set<Listed>();
  const dependents = new Map<string, Listed[]>();
  const hidden: string[] = [];
  const lostCrds: string[] = [];
  const served = new Set(api.resources.map(resourceName));
  for (const resource of api.resources) {
    const name = resourceName(resource);
    if (name !== targetName && (TRANSIENT.has(name) || !(resource.isNamespaced || isWide))) continue;
    try {
      for await (const object of past.list(resource, namespace, revision)) {
        const item = { resource, object };
        const { namespace = "", uid = "", ownerReferences = [] } = object.metadata;
        const listed: Listed = { resource, namespace, uid };
        if (isRoot(item) || isContent(item)) selected.add(Object.assign(listed, { item }));
        else if (name === CRDS && !served.has(object.metadata.name!)) lostCrds.push(object.metadata.name!);
        for (const owner of ownerReferences) addToGroup(dependents, owner.uid, listed);
      }
    } catch (error) {
      const status = hasCode(error, "API_REFUSED") && error.details?.["status"];
      if (status !== 403) throw error;
      if (name === targetName || (isNamespace && resource.isNamespaced)) {
        throw new CodedError(
          "FORBIDDEN",
          `you may not list ${name}, which this undo needs; nothing was changed`,
        );
      }
      hidden.push(name);
    }
  }
  // A Set's iterator also visits what is added on the way.
  for (const { uid } of selected) for (const dependent of dependents.get(uid) ?? []) selected.add(dependent);
  const items = await readItems([...selected], past, revision);
  return { roots: items.filter(isRoot), items: inWritingOrder(items), namespace, hidden, lostCrds };
}

/** Lists the resources of the selected dependents again. Rejects with NO_HISTORY if one is missing now. */
async function readItems(selected: readonly Listed[], past: Past, revision: number): Promise<Item[]> {
  const unread = new Map<Resource, Listed[]>();
  for (const one of selected) if (!one.item) addToGroup(unread, one.resource, one);
  for (const [resource, group] of unread) {
    const byUid = new Map(group.map((one) => [one.uid, one]));
    const { namespace } = group[0]!;
    const scope = group.every((one) => one.namespace === namespace) ? namespace : "";
    for await (const object of past.list(resource, scope, revision)) {
      const one = byUid.get(object.metadata.uid ?? "");
      if (one) one.item = { resource, object };
    }
  }
  return selected.map(({ item, resource }) => {
    if (item) return item;
    // An aggregated API server lists its present state, whatever the revision.
    throw new CodedError("NO_HISTORY", `${resourceName(resource)} changed during the search: run this again`);
  });
}

function inWritingOrder(items: Item[]): Item[] {
  const byUid = new Map(items.map((item) => [item.object.metadata.uid, item]));
  const seen = new Set<Item>();
  const ordered: Item[] = [];
  const visit = (item: Item | undefined): void => {
    if (item === undefined || seen.has(item)) return;
    seen.add(item);
    for (const { uid } of item.object.metadata.ownerReferences ?? []) visit(byUid.get(uid));
    ordered.push(item);
  };
  for (const item of items.sort((a, b) => rankOf(a) - rankOf(b))) visit(item);
  return ordered;
}

/** The group and plural name of the resource that a CRD defines. */
export function resourceOfCrd({ object: { spec } }: Item): { group: string; plural: string } {
  return { group: stringIn(spec, "group"), plural: stringIn(objectIn(spec, "names"), "plural") };
}
