/** Validation of PersistentVolumeClaims: what an update may change, and their status. */
import { checkQualifiedName, type FieldError, Quantity } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from "@quorate/schema/api/core/v1";
import { checkConditionReason } from "../../generic/validation.ts";
import { isNativeResource } from "../pod/validation/resources.ts";
import { validateClaimSpec } from "./claim-spec-validation.ts";
import { CLASS_ANNOTATION, withBothDataSources } from "./strategy.ts";
import { changedFields, validateNotNegative } from "./validation.ts";

const RESIZE_STATES = [
  ...["ControllerResizeInProgress", "ControllerResizeInfeasible"],
  ...["NodeResizeInProgress", "NodeResizeInfeasible", "NodeResizePending"],
];

/** A new claim. */
export function validateClaim({ spec }: PersistentVolumeClaim): FieldError[] {
  const errors = new FieldErrors();
  validateClaimSpec(spec, "spec", errors);
  return errors.list;
}

/** A bound claim may be resized and change its attributes class; an unbound one may be bound. */
export function validateClaimUpdate(
  next: PersistentVolumeClaim,
  current: PersistentVolumeClaim,
): FieldError[] {
  const errors = new FieldErrors();
  const old = withBothDataSources(current.spec);
  validateClaimSpec(next.spec, "spec", errors, old);
  const compared = { ...withBothDataSources(next.spec) };
  if (!old.volumeName) compared.volumeName = old.volumeName;
  if (validateClassChange(next, current, errors)) compared.storageClassName = old.storageClassName;
  if (next.status?.phase === "Bound") keepResizable(compared, old);
  const changed = changedFields(compared, old, Object.keys({ ...compared, ...old }));
  if (changed) {
    const allowed = "resources.requests and volumeAttributesClassName for bound claims";
    errors.forbidden("spec", `spec is immutable after creation except ${allowed}\n${changed}`);
  }
  validateShrink(next, current, errors);
  errors.immutable(next.spec.volumeMode, old.volumeMode, "volumeMode");
  const attributes = next.spec.volumeAttributesClassName;
  const isApplied = current.status?.currentVolumeAttributesClassName !== undefined;
  if (isApplied && !attributes && attributes !== old.volumeAttributesClassName) {
    const target = attributes === undefined ? "nil" : "empty string";
    const text = `update to ${target} is forbidden when status.currentVolumeAttributesClassName is not nil`;
    errors.forbidden("spec.volumeAttributesClassName", text);
  }
  return errors.list;
}

/**
 * A claim without a class may get one: any, or that of its annotation, which may then go. Returns whether the
 * update does that.
 */
function validateClassChange(
  next: PersistentVolumeClaim,
  current: PersistentVolumeClaim,
  errors: FieldErrors,
): boolean {
  const annotated = next.metadata.annotations?.[CLASS_ANNOTATION];
  const before = current.metadata.annotations?.[CLASS_ANNOTATION];
  const name = next.spec.storageClassName;
  const getsClass =
    current.spec.storageClassName === undefined && name !== undefined && (before ?? name) === name;
  const isMoved = getsClass && annotated === undefined;
  if (!isMoved && (annotated ?? "") !== (before ?? "")) {
    errors.invalid(`metadata.annotations.${CLASS_ANNOTATION}`, annotated ?? "", IMMUTABLE);
  }
  return getsClass;
}

function keepResizable(spec: PersistentVolumeClaimSpec, old: PersistentVolumeClaimSpec): void {
  spec.volumeAttributesClassName = old.volumeAttributesClassName;
  const { requests } = spec.resources;
  const storage = old.resources.requests?.storage ?? "0";
  if (requests) spec.resources = { ...spec.resources, requests: { ...requests, storage } };
}

/** A failed expansion may be retried with less, but not with less than the volume has. */
function validateShrink(
  next: PersistentVolumeClaim,
  current: PersistentVolumeClaim,
  errors: FieldErrors,
): void {
  const storageOf = (list: Record<string, string> | undefined) => Quantity.parse(list?.storage ?? "0");
  const size = storageOf(next.spec.resources.requests);
  if (size.compare(storageOf(current.spec.resources.requests)) >= 0) return;
  if (size.compare(storageOf(current.status?.capacity)) > 0) return;
  errors.forbidden("spec.resources.requests.storage", "field can not be less than status.capacity");
}

/** Validates the capacity, health, allocated resources and resize states of a claim. */
export function validateClaimStatus({ status = {} }: PersistentVolumeClaim): FieldError[] {
  const errors = new FieldErrors();
  for (const [name, amount] of Object.entries(status.capacity ?? {})) {
    validateNotNegative(amount, `status.capacity[${name}]`, errors);
  }
  status.healthStatus?.healthConditions?.forEach((condition, index) => {
    errors.optionalString(
      condition,
      "reason",
      `status.healthStatus.healthConditions[${index}]`,
      checkConditionReason,
    );
  });
  const states = "status.allocatedResourceStatuses";
  for (const [name, state] of Object.entries(status.allocatedResourceStatuses ?? {})) {
    validateClaimResource(name, states, errors);
    // Compat: the error shows the resource name instead of the state.
    if (!RESIZE_STATES.includes(state)) errors.notSupported(states, name, RESIZE_STATES);
  }
  const allocated = "status.allocatedResources";
  for (const [name, amount] of Object.entries(status.allocatedResources ?? {})) {
    if (validateClaimResource(name, allocated, errors))
      validateNotNegative(amount, `${allocated}[${name}]`, errors);
  }
  return errors.list;
}

function validateClaimResource(name: string, field: string, errors: FieldErrors): boolean {
  const before = errors.list.length;
  errors.string(field, name, checkQualifiedName);
  if (errors.list.length === before && isNativeResource(name) && name !== "storage") {
    errors.notSupported(field, name, ["storage"]);
  }
  return errors.list.length === before;
}
