/** A key that is unique across resources: `apps/deployments|default|web`, `/namespaces||default`. */
import type { ResourceTable } from "@quorate/schema";

/** The parts of a key. */
export interface ObjectName {
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

/** The first part of its objects' keys. */
export function resourceKeyOf({ group, resource }: Pick<ResourceTable, "group" | "resource">): string {
  return `${group}/${resource}`;
}

/** The key of an object; only its name may hold a `|`, as those of RBAC do. */
export function graphKeyOf(resourceKey: string, namespace: string, name: string): string {
  // One flat string, where a concatenation would stay a tree of several.
  return [resourceKey, namespace, name].join("|");
}

/** The inverse of graphKeyOf. */
export function parseGraphKey(key: string): ObjectName {
  const [resourceKey = "", namespace = "", ...parts] = key.split("|");
  const name = parts.join("|");
  const slash = resourceKey.indexOf("/");
  return { group: resourceKey.slice(0, slash), resource: resourceKey.slice(slash + 1), namespace, name };
}
