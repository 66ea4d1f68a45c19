/** Conversion of StorageVersionMigrations in v1alpha1, whose spec has a version and a continue token. */
import { lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import type { StorageVersionMigration } from "@quorate/schema/api/storagemigration/v1";
import type { Conversion } from "../api-group.ts";
import { annotatedFields, withAnnotatedFields } from "../generic/annotated-fields.ts";

const KEY = "storagemigration.k8s.io/v1alpha1-spec";

/** The fields of a stored migration's spec that v1 lacks. */
export function earlierSpecOf({ metadata }: StorageVersionMigration): {
  version?: string;
  continueToken?: string;
} {
  return annotatedFields(metadata, KEY);
}

/** The status with the time of each condition under another name. */
function renameTimes({ status }: StorageVersionMigration, from: string, to: string): JsonObject {
  const conditions = status.conditions?.map((one: JsonObject) => ({ ...one, [to]: one[from] }));
  return { ...status, conditions };
}

const toV1: Conversion = (_schema, object) => {
  const migration = object as StorageVersionMigration;
  const { resource, continueToken } = migration.spec as { resource: JsonObject; continueToken?: string };
  return {
    ...migration,
    metadata: withAnnotatedFields(migration.metadata, KEY, { version: resource.version, continueToken }),
    status: renameTimes(migration, "lastUpdateTime", "lastTransitionTime"),
  };
};

const fromV1: Conversion = (_schema, object) => {
  const migration = object as StorageVersionMigration;
  const { version, continueToken } = earlierSpecOf(migration);
  return {
    ...migration,
    metadata: withAnnotatedFields(migration.metadata, KEY),
    spec: { resource: { ...migration.spec.resource, version }, continueToken },
    status: renameTimes(migration, "lastTransitionTime", "lastUpdateTime"),
  };
};

/** By `Kind from to`. */
export const storagemigrationConversions: Record<string, Conversion> = lookupTable({
  "StorageVersionMigration storagemigration.k8s.io/v1alpha1 storagemigration.k8s.io/v1": toV1,
  "StorageVersionMigration storagemigration.k8s.io/v1 storagemigration.k8s.io/v1alpha1": fromV1,
});
