/**
 * The aggregated discovery documents (apidiscovery.k8s.io/v2 APIGroupDiscoveryList) of `/api` and `/apis`.
 */
import type { GroupVersionKind, JsonObject } from "@quorate/object";
import type {
  GroupTable,
  ResourceTable,
  SchemaRegistry,
  SubresourceTable,
  VersionTable,
} from "@quorate/schema";

/**
 * `/api` lists the core group only, `/apis` all the others. `others` are APIGroupDiscovery items of groups
 * that aggregated API servers serve; they come last.
 */
export function aggregatedDiscovery(
  schema: SchemaRegistry,
  path: "/api" | "/apis",
  others: readonly JsonObject[] = [],
): JsonObject {
  const groups = schema.groups().filter((group) => (group.group === "") === (path === "/api"));
  const defined = new Set(schema.crdResources());
  return {
    kind: "APIGroupDiscoveryList",
    apiVersion: "apidiscovery.k8s.io/v2",
    metadata: {},
    items: [...groups.map((group) => groupItem(group, defined)), ...others],
  };
}

/** The resources of CRDs. */
type Defined = ReadonlySet<ResourceTable>;

function groupItem(group: GroupTable, defined: Defined): JsonObject {
  return {
    metadata: group.group === "" ? {} : { name: group.group },
    versions: group.versions.map((version) => versionItem(version, defined)),
  };
}

function versionItem(version: VersionTable, defined: Defined): JsonObject {
  return {
    version: version.version,
    resources: version.resources.map((resource) => resourceItem(resource, defined.has(resource))),
    freshness: "Current",
  };
}

/**
 * Compat: kube-apiserver leaves group and version of a kind empty where they are the resource's own, but not
 * for custom ones.
 */
function kindOf(one: GroupVersionKind, isNamed: boolean): JsonObject {
  const { group, version, kind } = one;
  return isNamed ? { group, version, kind } : { group: "", version: "", kind };
}

function resourceItem(resource: ResourceTable, isDefined: boolean): JsonObject {
  const item: JsonObject = {
    resource: resource.resource,
    responseKind: kindOf(resource, isDefined),
    scope: resource.namespaced ? "Namespaced" : "Cluster",
    singularResource: resource.singular,
    verbs: [...(resource.listedVerbs ?? resource.verbs)],
  };
  if (resource.shortNames.length > 0) item.shortNames = [...resource.shortNames];
  if (resource.categories.length > 0) item.categories = [...resource.categories];
  if (resource.subresources.length > 0) {
    item.subresources = resource.subresources.map((subresource) =>
      subresourceItem(resource, subresource, isDefined),
    );
  }
  return item;
}

function subresourceItem(
  resource: ResourceTable,
  subresource: SubresourceTable,
  isDefined: boolean,
): JsonObject {
  const isOwn = subresource.group === resource.group && subresource.version === resource.version;
  return {
    subresource: subresource.name,
    responseKind: kindOf(subresource, isDefined || !isOwn),
    verbs: [...subresource.verbs],
  };
}
