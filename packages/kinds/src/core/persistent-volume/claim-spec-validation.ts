/** Validation of PersistentVolumeClaim specs, alone or as templates. */
import { checkDns1123Label, checkDns1123Subdomain, Quantity } from "@quorate/object";
import { type FieldErrors, POINTER } from "@quorate/schema";
import type { PersistentVolumeClaimSpec, TypedObjectReference } from "@quorate/schema/api/core/v1";
import { hasInvalidSelectorValue, validateLabelSelector } from "../../generic/validation.ts";

/** The access modes of volumes and claims. */
export const ACCESS_MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
/** The volume modes of volumes and claims. */
export const VOLUME_MODES = ["Block", "Filesystem"];

/** Each mode is known, and ReadWriteOncePod stands alone. */
export function validateAccessModes(modes: readonly string[], field: string, errors: FieldErrors): void {
  for (const mode of modes) if (!ACCESS_MODES.includes(mode)) errors.notSupported(field, mode, ACCESS_MODES);
  const others = modes.some((mode) => mode !== "ReadWriteOncePod" && ACCESS_MODES.includes(mode));
  if (modes.includes("ReadWriteOncePod") && others) {
    errors.forbidden(field, "may not use ReadWriteOncePod with other access modes");
  }
}

/** `old` is the stored spec: an update may keep its kind of selector values and API groups. */
export function validateClaimSpec(
  spec: PersistentVolumeClaimSpec,
  field: string,
  errors: FieldErrors,
  old?: PersistentVolumeClaimSpec,
): void {
  if (!spec.accessModes?.length)
    errors.required(`${field}.accessModes`, "at least 1 access mode is required");
  validateLabelSelector(spec.selector, `${field}.selector`, errors, hasInvalidSelectorValue(old?.selector));
  validateAccessModes(spec.accessModes ?? [], `${field}.accessModes`, errors);
  const storage = spec.resources?.requests?.storage;
  if (storage === undefined) errors.required(`${field}.resources[storage]`);
  else if (Quantity.parse(storage).sign <= 0) {
    errors.invalid(`${field}.resources[storage]`, storage, "must be greater than zero");
  }
  errors.optionalString(spec, "storageClassName", field, checkDns1123Subdomain);
  errors.oneOf(spec, "volumeMode", field, VOLUME_MODES, POINTER);
  const allowsAnyGroup = typeof (old?.dataSource?.apiGroup ?? old?.dataSourceRef?.apiGroup) === "string";
  for (const key of ["dataSource", "dataSourceRef"] as const) {
    if (spec[key]) validateDataSource(spec[key], `${field}.${key}`, allowsAnyGroup, errors);
  }
  validateDataSourcesAgree(spec, field, errors);
  errors.optionalString(spec, "volumeAttributesClassName", field, checkDns1123Subdomain);
}

function validateDataSource(
  source: TypedObjectReference,
  field: string,
  allowsAnyGroup: boolean,
  errors: FieldErrors,
): void {
  errors.requiredString(source, "name", field);
  errors.requiredString(source, "kind", field);
  if (!source.apiGroup && source.kind !== "PersistentVolumeClaim") {
    errors.invalid(
      field,
      source.kind,
      "must be 'PersistentVolumeClaim' when referencing the default apiGroup",
    );
  }
  if (!allowsAnyGroup) errors.optionalString(source, "apiGroup", field, checkDns1123Subdomain);
  errors.optionalString(source, "namespace", field, checkDns1123Label);
}

/** Compat: the errors show `{}` as their value. */
function validateDataSourcesAgree(
  { dataSource: source, dataSourceRef: ref }: PersistentVolumeClaimSpec,
  field: string,
  errors: FieldErrors,
): void {
  if (!source || !ref) return;
  if (ref.namespace)
    errors.invalid(field, {}, "may not be specified when dataSourceRef.namespace is specified");
  else if (
    (source.apiGroup ?? null) !== (ref.apiGroup ?? null) ||
    source.kind !== ref.kind ||
    source.name !== ref.name
  ) {
    errors.invalid(field, {}, "must match dataSourceRef");
  }
}
