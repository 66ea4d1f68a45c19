/** Which objects a name in a quota's `spec.hard` counts. */
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";

const CLAIMS = "resourceclaims.resource.k8s.io";
/** The first match decides. Resources are written as after `count/`. */
const SOURCES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(pods|(requests\.|limits\.)?(cpu|memory|ephemeral-storage)|(requests\.)?hugepages-.*)$/, ["pods"]],
  [/^services\.(nodeports|loadbalancers)$/, ["services"]],
  [
    /^requests\.storage$|\.storageclass\.storage\.k8s\.io\/(persistentvolumeclaims|requests\.storage)$/,
    ["persistentvolumeclaims"],
  ],
  [/\.deviceclass\.resource\.k8s\.io\/devices$/, [CLAIMS]],
  [/^requests\.[^/]+\//, ["pods", CLAIMS]],
];
/** Compat: kube-controller-manager does not count Events, and admission does not charge them. */
const UNCOUNTED = /^count\/events(\.events\.k8s\.io)?$/;

/** `pods`, `deployments.apps`. */
export function qualifiedName({ group, resource }: ResourceTable): string {
  return group === "" ? resource : `${resource}.${group}`;
}

/** Empty if no served resource has such a usage, as for a CRD that is not installed. */
export function countedResources(name: string, schema: SchemaRegistry): ResourceTable[] {
  if (UNCOUNTED.test(name)) return [];
  const wanted = SOURCES.find(([pattern]) => pattern.test(name))?.[1] ?? [name.replace(/^count\//, "")];
  const served = [...schema.knownResources()].filter((one) => one.namespaced && one.verbs.includes("watch"));
  return wanted.flatMap((one) => served.find((resource) => qualifiedName(resource) === one) ?? []);
}
