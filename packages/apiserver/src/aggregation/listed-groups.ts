/**
 * Groups and versions in the order in which discovery lists them: by the priorities of their APIServices. A
 * local version without an APIService yet follows its predecessor in the server's own order.
 */
import { compareVersions } from "@quorate/schema";
import type { ApiServices } from "./api-services.ts";
import type { RemoteApi } from "./remote-api.ts";

/** A version, and its aggregated API: undefined if it is local. */
export interface ListedVersion {
  readonly version: string;
  readonly remote: RemoteApi | undefined;
}

/** A group with its versions, the preferred one first. */
export interface ListedGroup {
  readonly group: string;
  readonly versions: readonly ListedVersion[];
}

interface LocalGroup {
  readonly group: string;
  readonly versions: readonly { readonly version: string }[];
}

/** A group's rank: the higher priority first, then the name. */
interface Place {
  readonly priority: number;
  readonly name: string;
}

/** Compat: APIServices themselves have no priority, but come first. */
const FIRST = "apiregistration.k8s.io";

/**
 * `local`: the local groups, in their order. `tie` decides among equal priorities: the group's name, or as in
 * the legacy documents that of its first APIService (`v1.b.com` before `v2.a.com`).
 */
export function listedGroups(
  local: readonly LocalGroup[],
  services: ApiServices,
  tie: "group" | "api-service" = "group",
): readonly ListedGroup[] {
  const groups = joined(local, services);
  const places = new Map(groups.map((group) => [group, placeOf(group, services, tie)]));
  const sorted = groups
    .filter((group) => places.get(group) !== undefined)
    .sort((a, b) => compare(places.get(a)!, places.get(b)!));
  groups.forEach((group, i) => {
    if (places.get(group) === undefined) sorted.splice(sorted.indexOf(groups[i - 1]!) + 1, 0, group);
  });
  return sorted;
}

/** An APIService that names another server overrides the local version. */
function joined(local: readonly LocalGroup[], services: ApiServices): ListedGroup[] {
  const remotes = Map.groupBy(services.remotes(), ({ group }) => group);
  const groups = local.map(({ group, versions }): ListedGroup => {
    const added = remotes.get(group) ?? [];
    remotes.delete(group);
    const own = versions.filter(({ version }) => !added.some((one) => one.version === version));
    const all = own.map(({ version }): ListedVersion => ({ version, remote: undefined }));
    return { group, versions: inOrder(group, [...all, ...added.map(listed)], services) };
  });
  for (const [group, added] of remotes) {
    groups.push({ group, versions: inOrder(group, added.map(listed), services) });
  }
  return groups;
}

function listed(remote: RemoteApi): ListedVersion {
  return { version: remote.version, remote };
}

function inOrder(group: string, versions: ListedVersion[], services: ApiServices): ListedVersion[] {
  const priority = ({ version }: ListedVersion) => services.priorityOf(group, version)?.version;
  if (versions.some((one) => priority(one) === undefined)) return versions;
  return versions.sort((a, b) => priority(b)! - priority(a)! || compareVersions(a.version, b.version));
}

/** Undefined for a group without an APIService. */
function placeOf(
  { group, versions }: ListedGroup,
  services: ApiServices,
  tie: "group" | "api-service",
): Place | undefined {
  if (group === FIRST) return { priority: Number.POSITIVE_INFINITY, name: group };
  const places = versions.flatMap(({ version }): Place[] => {
    const priority = services.priorityOf(group, version)?.group;
    return priority === undefined
      ? []
      : [{ priority, name: tie === "group" ? group : `${version}.${group}` }];
  });
  return places.sort(compare)[0];
}

function compare(a: Place, b: Place): number {
  return b.priority - a.priority || (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
}
