/**
 * Equivalent resources, for matchPolicy Equivalent: all versions of a resource, and those that share its
 * storage (events of both groups).
 */
import type { GroupVersionKind } from "@quorate/object";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

/** The others that have the subresource too, in the order in which the server serves them. */
export function equivalentResources(
  schema: SchemaRegistry,
  resource: ResourceTable,
  subresource: string,
): readonly ResourceTable[] {
  const equivalents: ResourceTable[] = [];
  for (const other of schema.resources()) {
    if (other === resource || !isSameObjects(other, resource)) continue;
    if (other.group === resource.group && other.version === resource.version) continue;
    if (kindOfBody(other, subresource) !== undefined) equivalents.push(other);
  }
  return equivalents;
}

/** The kind that a resource or subresource takes; undefined where there is no such subresource. */
export function kindOfBody(resource: ResourceTable, subresource: string): GroupVersionKind | undefined {
  if (subresource === "") return resource;
  return resource.subresources.find(({ name }) => name === subresource);
}

function isSameObjects(a: ResourceTable, b: ResourceTable): boolean {
  if (a.resource === b.resource && a.group === b.group) return true;
  return (
    a.storageVersionHash !== undefined && b.storageVersionHash !== undefined && a.keyPrefix === b.keyPrefix
  );
}
