/** Validation of PersistentVolumes and PersistentVolumeClaims. */
import {
  checkDns1123Subdomain,
  checkQualifiedName,
  cloneJson,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  Quantity,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import type { NodeSelector } from "@quorate/schema/api/core/v1";
import type { StatusValidator } from "../../generic/validation.ts";
import { validateNodeSelector } from "../pod/validation/node-selector.ts";
import { PERSISTENT_SOURCE_KEYS, validatePersistentSource } from "../pod/validation/persistent-sources.ts";
import { validateAmount } from "../pod/validation/resources.ts";
import { VOLUME_MODES, validateAccessModes, validateClaimSpec } from "./claim-spec-validation.ts";

const RECLAIM = ["Delete", "Recycle", "Retain"];

export function validatePersistentVolume(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const modes = stringsIn(spec, "accessModes");
  if (modes.length === 0) errors.required("spec.accessModes");
  validateAccessModes(modes, "spec.accessModes", errors);
  validateCapacity(spec, errors);
  errors.oneOf(spec, "persistentVolumeReclaimPolicy", "spec", RECLAIM, { optional: true });
  const affinity = objectIn(spec, "nodeAffinity");
  if (hasField(affinity, "required")) {
    validateNodeSelector(
      objectIn(affinity, "required") as NodeSelector,
      "spec.nodeAffinity.required",
      errors,
    );
  } else if (hasField(spec, "nodeAffinity")) {
    errors.required("spec.nodeAffinity.required", "must specify required node constraints");
  }
  validatePersistentSource(spec, "spec", errors);
  if (hasField(spec, "local") && !hasField(affinity, "required")) {
    errors.required("spec.nodeAffinity", "Local volume requires node affinity");
  }
  const isRoot = /^\/+$/.test(stringIn(objectIn(spec, "hostPath"), "path"));
  if (isRoot && stringIn(spec, "persistentVolumeReclaimPolicy") === "Recycle") {
    const text = "may not be 'recycle' for a hostPath mount of '/'";
    errors.forbidden("spec.persistentVolumeReclaimPolicy", text);
  }
  errors.optionalString(spec, "storageClassName", "spec", checkDns1123Subdomain);
  errors.oneOf(spec, "volumeMode", "spec", VOLUME_MODES, POINTER);
  validateMountOptions(object, errors);
  return errors.list;
}

const MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";
const SOURCES_WITH_MOUNT_OPTIONS = [
  "gcePersistentDisk",
  "awsElasticBlockStore",
  "glusterfs",
  "nfs",
  "rbd",
  "quobyte",
  "iscsi",
  "cinder",
  "cephfs",
  "azureFile",
  "vsphereVolume",
  "azureDisk",
  "photonPersistentDisk",
];

/** Checks the annotation only; spec.mountOptions is accepted for every source. */
function validateMountOptions({ metadata, spec = {} }: KubernetesObject, errors: FieldErrors): void {
  if (metadata.annotations?.[MOUNT_OPTIONS] === undefined) return;
  if (errors.countSet(spec, SOURCES_WITH_MOUNT_OPTIONS) > 0) return;
  const field = `metadata.annotations.${MOUNT_OPTIONS}`;
  errors.forbidden(field, "may not specify mount options for this volume type");
}

function validateCapacity(spec: JsonObject, errors: FieldErrors): void {
  const capacity = objectIn(spec, "capacity");
  const names = Object.keys(capacity);
  if (names.length === 0) errors.required("spec.capacity");
  if (!hasField(capacity, "storage") || names.length > 1) {
    errors.notSupported("spec.capacity", names.length === 0 ? null : capacity, ["storage"]);
  }
  for (const name of names) {
    const amount = Quantity.parse(capacity[name] as string);
    const path = `spec.capacity[${name}]`;
    if (amount.sign < 0) errors.invalid(path, Number(amount.value()), "must be a valid resource quantity");
    if (amount.sign <= 0) errors.invalid(path, amount.toString(), "must be greater than zero");
  }
}

export function validatePersistentVolumeUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
): FieldError[] {
  const errors = new FieldErrors();
  const changed = PERSISTENT_SOURCE_KEYS.filter(
    (key) => !jsonEqual(sourceOf(next, current, key), fieldOf(current.spec, key)),
  );
  if (changed.length > 0) {
    const list = changed.map((key) => `spec.${key}`).join(", ");
    const text = `spec.persistentvolumesource is immutable after creation\nchanged: ${list}`;
    errors.forbidden("spec.persistentvolumesource", text);
  }
  errors.immutable(fieldOf(next.spec, "volumeMode"), fieldOf(current.spec, "volumeMode"), "volumeMode");
  const affinity = fieldOf(current.spec, "nodeAffinity");
  if (affinity !== undefined) {
    errors.immutable(fieldOf(next.spec, "nodeAffinity"), affinity, "nodeAffinity");
  }
  return [...validatePersistentVolume(next), ...errors.list];
}

/** A secret for expansion may be added to a CSI volume later. */
function sourceOf(next: KubernetesObject, current: KubernetesObject, key: string): unknown {
  const source = fieldOf(next.spec, key);
  if (key !== "csi" || source === undefined) return source;
  if (hasField(objectIn(current.spec, "csi"), "controllerExpandSecretRef")) return source;
  const { controllerExpandSecretRef: _, ...rest } = source as JsonObject;
  return rest;
}

export function validateClaim(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateClaimSpec(object.spec ?? {}, "spec", errors);
  return errors.list;
}

/** A bound claim may grow and change its attributes class, nothing else; an unbound one may be bound. */
export function validateClaimUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateClaimSpec(next.spec ?? {}, "spec", errors);
  const old = current.spec ?? {};
  const munged = cloneJson(next.spec ?? {});
  const isBound = stringIn(next.status, "phase") === "Bound";
  if (stringIn(old, "volumeName") === "") copyField(munged, old, "volumeName");
  if (isBound) {
    copyField(munged, old, "volumeAttributesClassName");
    munged.resources = { ...objectIn(munged, "resources") };
    copyField(munged.resources as JsonObject, objectIn(old, "resources"), "requests");
  }
  if (!hasField(old, "storageClassName")) copyField(munged, old, "storageClassName");
  if (!jsonEqual(munged, old)) {
    const keys = Object.keys({ ...munged, ...old }).filter((key) => !jsonEqual(munged[key], old[key]));
    const allowed = "resources.requests and volumeAttributesClassName for bound claims";
    const list = keys
      .sort()
      .map((key) => `spec.${key}`)
      .join(", ");
    errors.forbidden("spec", `spec is immutable after creation except ${allowed}\nchanged: ${list}`);
  }
  validateShrink(next, current, errors);
  errors.immutable(fieldOf(next.spec, "volumeMode"), fieldOf(old, "volumeMode"), "volumeMode");
  return errors.list;
}

function copyField(to: JsonObject, from: JsonObject, key: string): void {
  if (from[key] === undefined) delete to[key];
  else to[key] = from[key];
}

function storageOf(holder: unknown, part: string): Quantity {
  const value = fieldOf(objectIn(holder, part), "storage");
  return value === undefined ? Quantity.zero : Quantity.parse(value as string);
}

function validateShrink(next: KubernetesObject, current: KubernetesObject, errors: FieldErrors): void {
  const size = storageOf(objectIn(next.spec, "resources"), "requests");
  const before = storageOf(objectIn(current.spec, "resources"), "requests");
  if (size.compare(before) >= 0) return;
  const path = "spec.resources.requests.storage";
  const capacity = storageOf(current.status, "capacity");
  if (size.compare(capacity) <= 0) errors.forbidden(path, "field can not be less than status.capacity");
}

const RESIZES = [
  ...["ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress"],
  ...["NodeResizeInfeasible", "NodeResizePending"],
].sort();

/** Validates the capacity, allocated resources and resize states of a PersistentVolumeClaim. */
export const validateClaimStatus: StatusValidator = (next) => {
  const errors = new FieldErrors();
  const { status } = next;
  const notNegative = (value: unknown, at: string) => {
    const amount = Quantity.parse(value as string);
    if (amount.sign >= 0) return true;
    errors.invalid(at, Number(amount.value()), "must be a valid resource quantity");
    return false;
  };
  for (const [name, value] of Object.entries(objectIn(status, "capacity"))) {
    notNegative(value, `status.capacity[${name}]`);
  }
  const statuses = "status.allocatedResourceStatuses";
  for (const [name, state] of Object.entries(stringMapIn(status, "allocatedResourceStatuses"))) {
    validateClaimResource(name, statuses, errors);
    // Compat: the error shows the resource name instead of the state.
    if (!RESIZES.includes(state)) errors.notSupported(statuses, name, RESIZES);
  }
  const allocated = "status.allocatedResources";
  for (const [name, value] of Object.entries(objectIn(status, "allocatedResources"))) {
    if (!validateClaimResource(name, allocated, errors)) continue;
    const at = `${allocated}[${name}]`;
    if (notNegative(value, at)) validateAmount("storage", value, at, errors);
  }
  return errors.list;
};

function validateClaimResource(name: string, field: string, errors: FieldErrors): boolean {
  const before = errors.list.length;
  errors.string(field, name, checkQualifiedName);
  const isNative = !name.includes("/") || name.includes("kubernetes.io/");
  if (errors.list.length === before && isNative && name !== "storage") {
    errors.notSupported(field, name, ["storage"]);
  }
  return errors.list.length === before;
}
