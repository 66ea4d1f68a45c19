/** Validation of StorageClasses and VolumeAttributesClasses. */
import { type FieldError, jsonEqual, objectJson, semanticEqual } from "@quorate/object";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type { TopologySelectorTerm } from "@quorate/schema/api/core/v1";
import type { StorageClass, VolumeAttributesClass } from "@quorate/schema/api/storage/v1";

const PARAMETERS_MAX = 512;
const PARAMETERS_BYTES_MAX = 256 * 1024;
const RECLAIM = ["Delete", "Retain"];
const BINDING_MODES = ["Immediate", "WaitForFirstConsumer"];

/** A new StorageClass. */
export function validateStorageClass(object: StorageClass): FieldError[] {
  const errors = new FieldErrors();
  const { reclaimPolicy, volumeBindingMode } = object;
  validateProvisioner(object.provisioner, "provisioner", errors);
  validateParameters(object.parameters ?? {}, errors);
  if (reclaimPolicy && !RECLAIM.includes(reclaimPolicy))
    errors.notSupported("reclaimPolicy", reclaimPolicy, RECLAIM);
  if (volumeBindingMode === undefined) errors.required("volumeBindingMode");
  else if (!BINDING_MODES.includes(volumeBindingMode)) {
    errors.notSupported("volumeBindingMode", volumeBindingMode, BINDING_MODES);
  }
  validateTopologies(object.allowedTopologies ?? [], errors);
  return errors.list;
}

function validateProvisioner(name: string, field: string, errors: FieldErrors): void {
  if (name) errors.qualifiedName(field, name.toLowerCase());
  else errors.required(field);
}

function validateParameters(parameters: Readonly<Record<string, string>>, errors: FieldErrors): void {
  const entries = Object.entries(parameters);
  if (entries.length > PARAMETERS_MAX) {
    errors.tooLong("parameters", PARAMETERS_MAX);
    return;
  }
  if (Object.hasOwn(parameters, "")) errors.invalid("parameters", "", "field can not be empty.");
  if (Buffer.byteLength(entries.flat().join("")) > PARAMETERS_BYTES_MAX) {
    errors.tooLong("parameters", PARAMETERS_BYTES_MAX);
  }
}

/** No topology is empty or equal to another, and none repeats a key or a value. */
function validateTopologies(topologies: readonly TopologySelectorTerm[], errors: FieldErrors): void {
  const seen = new Set([objectJson([])]);
  topologies.forEach(({ matchLabelExpressions = [] }, index) => {
    const field = `allowedTopologies[${index}].matchLabelExpressions`;
    const byKey = new Map<string, string[]>();
    matchLabelExpressions.forEach(({ key, values }, position) => {
      const at = `${field}[${position}]`;
      if (!values?.length) errors.required(`${at}.values`);
      const distinct = new Set<string>();
      values?.forEach((value, valueIndex) => {
        if (distinct.has(value)) errors.duplicate(`${at}.values[${valueIndex}]`, value);
        distinct.add(value);
      });
      errors.qualifiedName(`${at}.key`, key);
      if (byKey.has(key)) errors.duplicate(`${at}.key`, key);
      byKey.set(key, [...distinct].sort());
    });
    const text = objectJson([...byKey].sort(([a], [b]) => (a < b ? -1 : 1)));
    if (seen.has(text)) errors.duplicate(field, "");
    seen.add(text);
  });
}

/** As on create; what decides how volumes are provisioned is immutable. */
export function validateStorageClassUpdate(
  next: StorageClass,
  current: StorageClass,
  { gates }: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  for (const key of ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"] as const) {
    if (key === "volumeBindingMode" || gates.hasChange("StorageClassImmutableErrors")) {
      errors.immutable(next[key], current[key], key);
    } else if (!semanticEqual(next[key], current[key]))
      errors.forbidden(key, `updates to ${key} are forbidden.`);
  }
  return [...validateStorageClass(next), ...errors.list];
}

/** A new VolumeAttributesClass. */
export function validateVolumeAttributesClass({
  driverName,
  parameters = {},
}: VolumeAttributesClass): FieldError[] {
  const errors = new FieldErrors();
  validateProvisioner(driverName, "driverName", errors);
  validateParameters(parameters, errors);
  if (Object.keys(parameters).length === 0)
    errors.required("parameters", "must contain at least one key/value pair");
  return errors.list;
}

/** Only the metadata may change. */
export function validateVolumeAttributesClassUpdate(
  next: VolumeAttributesClass,
  current: VolumeAttributesClass,
): FieldError[] {
  const errors = new FieldErrors();
  for (const key of ["driverName", "parameters"] as const) {
    if (!jsonEqual(next[key], current[key])) errors.forbidden(key, `updates to ${key} are forbidden.`);
  }
  return [...errors.list, ...validateVolumeAttributesClass(next)];
}
