/**
 * The APIServices of built-in group versions, which exist while the version is served. Those enabled by
 * default are bootstrap objects; those that --runtime-config enables are created here.
 */
import type { Clock } from "@quorate/base";
import { hasField, type KubernetesObject, stringIn } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import { hasStatus, serverContext } from "../write-as-server.ts";
import type { BootstrapObject } from "./bootstrap-object.ts";

const MANAGED = "kube-aggregator.kubernetes.io/automanaged";
const AT_START = "onstart";
/** Versions that are disabled by default, with kube-apiserver's group and version priorities. */
const PRIORITIES: readonly (readonly [group: string, version: string, ofGroup: number, ofVersion: number])[] =
  [
    ["certificates.k8s.io", "v1beta1", 17_300, 9],
    ["certificates.k8s.io", "v1alpha1", 17_300, 1],
    ["networking.k8s.io", "v1beta1", 17_200, 9],
    ["storage.k8s.io", "v1beta1", 16_800, 9],
    ["storage.k8s.io", "v1alpha1", 16_800, 1],
    ["admissionregistration.k8s.io", "v1beta1", 16_700, 12],
    ["admissionregistration.k8s.io", "v1alpha1", 16_700, 9],
    ["scheduling.k8s.io", "v1beta1", 16_600, 9],
    ["scheduling.k8s.io", "v1alpha3", 16_600, 3],
    ["scheduling.k8s.io", "v1alpha2", 16_600, 2],
    ["scheduling.k8s.io", "v1alpha1", 16_600, 1],
    ["coordination.k8s.io", "v1beta1", 16_500, 13],
    ["coordination.k8s.io", "v1alpha2", 16_500, 12],
    ["resource.k8s.io", "v1beta2", 16_200, 15],
    ["resource.k8s.io", "v1beta1", 16_200, 9],
    ["resource.k8s.io", "v1alpha3", 16_200, 1],
    ["internal.apiserver.k8s.io", "v1alpha1", 16_000, 9],
    ["storagemigration.k8s.io", "v1beta1", 15_800, 9],
    ["storagemigration.k8s.io", "v1alpha1", 15_800, 9],
    ["lifecycle.k8s.io", "v1alpha1", 15_700, 1],
  ];

/** Whether any resource of the version is served. */
export function isVersionServed(schema: SchemaRegistry, group: string, version: string): boolean {
  return schema.findGroup(group)?.versions.some((one) => one.version === version) ?? false;
}

/** The APIServices of versions that were enabled; `resource` is their resource. */
export function turnedOnVersions(schema: SchemaRegistry, resource: ResourceTable): BootstrapObject[] {
  return PRIORITIES.filter(([group, version]) => isVersionServed(schema, group, version)).map(
    ([group, version, groupPriorityMinimum, versionPriority]) => ({
      resource,
      object: {
        kind: "APIService",
        apiVersion: "apiregistration.k8s.io/v1",
        metadata: { name: `${version}.${group}`, labels: { [MANAGED]: AT_START } },
        spec: { group, groupPriorityMinimum, version, versionPriority },
      } satisfies KubernetesObject,
    }),
  );
}

/** Deletes auto-managed APIServices of versions that are no longer served. */
export async function removeUnservedVersions(
  stores: ObjectStores,
  clock: Clock,
  schema: SchemaRegistry,
): Promise<void> {
  const store = stores.store("apiregistration.k8s.io", "apiservices");
  const { items } = await store.list({ namespace: "", resourceVersion: "0" });
  for (const item of items) {
    const { metadata, spec } = item.decode();
    if (metadata.labels?.[MANAGED] !== AT_START || hasField(spec, "service")) continue;
    if (isVersionServed(schema, stringIn(spec, "group"), stringIn(spec, "version"))) continue;
    const { uid = "" } = metadata;
    try {
      await store.delete("", item.name, { preconditions: { uid } }, serverContext(clock, ""));
    } catch (error) {
      // Deleted or changed concurrently: the next run checks again.
      if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
    }
  }
}
