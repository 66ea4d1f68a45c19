/** Validation of StorageVersionMigrations. */
import { checkDns1035Label, checkDns1123Subdomain, type FieldError, semanticEqual } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { StorageVersionMigration } from "@quorate/schema/api/storagemigration/v1";
import { type Gated, type StatusValidator, validateConditions } from "../generic/validation.ts";
import { earlierSpecOf } from "./conversion.ts";

/** The spec names a resource and is immutable; `current` is absent on create. */
export function validateMigration(
  migration: StorageVersionMigration,
  current: StorageVersionMigration | undefined,
  { gates }: Gated,
): FieldError[] {
  if (!gates.hasChange("StorageMigrationV1beta1")) return validateAlphaMigration(migration, current);
  const { spec } = migration;
  const errors = new FieldErrors();
  const { group, resource } = spec.resource;
  const report = (key: string, value: string, messages: string[]) => {
    if (messages.length > 0) errors.invalid(`spec.resource.${key}`, value, messages.join(","));
  };
  if (resource === "") errors.required("spec.resource.resource", "resource is required to be set");
  else report("resource", resource, checkDns1035Label(resource));
  if (group !== "") report("group", group, checkDns1123Subdomain(group));
  if (current) errors.immutable(spec, current.spec, "spec");
  return errors.list;
}

function validateAlphaMigration(
  migration: StorageVersionMigration,
  current?: StorageVersionMigration,
): FieldError[] {
  const errors = new FieldErrors();
  const resourceOf = (one: StorageVersionMigration) => ({
    ...one.spec.resource,
    version: earlierSpecOf(one).version ?? "",
  });
  const named = resourceOf(migration);
  for (const key of ["resource", "version", "group"] as const) {
    if (key !== "group" && named[key] === "") errors.required(`spec.resource.${key}`, `${key} is required`);
    if (current) errors.immutable(named[key], resourceOf(current)[key], key);
  }
  return errors.list;
}

/** resourceVersion is set once; Succeeded and Failed exclude each other and are final. */
export const validateMigrationStatus: StatusValidator<StorageVersionMigration> = (next, current, context) => {
  const errors = new FieldErrors(context.gates);
  const { resourceVersion: version = "", conditions = null } = next.status;
  const before = current.status.resourceVersion;
  const at = "status.resourceVersion";
  // Not for an unchanged status: an error that the stored object has too would be only a warning.
  const isRequired =
    context.gates.hasChange("MigrationVersionRequired") && !semanticEqual(next.status, current.status);
  const isChecked = version !== "" || isRequired;
  if (isChecked && !/^[1-9]\d*$/.test(version)) {
    errors.invalid(at, version, `resource version is not well formed: ${version}`);
  }
  validateConditions(next.status, "status", errors);
  if (before && version !== before) errors.invalid(at, version, IMMUTABLE);
  const isTrue = ({ status }: StorageVersionMigration, type: string) =>
    status.conditions?.find((condition) => condition.type === type)?.status === "True";
  const reject = (detail: string) => errors.invalid("status.conditions", conditions, detail);
  if (isTrue(next, "Succeeded") && isTrue(next, "Failed")) {
    reject("Both success and failed conditions cannot be true at the same time");
  }
  for (const [type, name] of [["Succeeded", "Success"] as const, ["Failed", "Failed"] as const]) {
    if (isTrue(current, type) && !isTrue(next, type)) {
      reject(`${name} condition cannot be set to false once it is true`);
    }
  }
  return errors.list;
};
