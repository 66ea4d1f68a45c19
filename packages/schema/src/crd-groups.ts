/** Merges the groups and versions of CRDs into the built-in ones, in discovery order. */

import type { GroupTable, ResourceTable, VersionTable } from "./kind.ts";
import { compareVersions } from "./version-order.ts";

/**
 * The given groups with the resources of CRDs: new groups by name at the end, new versions in order.
 */
export function withCrdResources(
  groups: readonly GroupTable[],
  resources: Iterable<ResourceTable>,
): readonly GroupTable[] {
  const added = Map.groupBy(resources, ({ group }) => group);
  if (added.size === 0) return groups;
  const known = groups.map((group) => {
    const own = added.get(group.group);
    if (own === undefined) return group;
    added.delete(group.group);
    return { group: group.group, versions: [...versionsOf(own), ...group.versions] };
  });
  const fresh = [...added].sort(([a], [b]) => (a < b ? -1 : 1));
  return [...known, ...fresh.map(([group, own]) => ({ group, versions: versionsOf(own) }))];
}

function versionsOf(resources: readonly ResourceTable[]): readonly VersionTable[] {
  return [...Map.groupBy(resources, ({ version }) => version)]
    .sort(([a], [b]) => compareVersions(a, b))
    .map(([version, own]) => ({
      version,
      enabledByDefault: true,
      resources: own.sort((a, b) => (a.resource < b.resource ? -1 : 1)),
    }));
}
