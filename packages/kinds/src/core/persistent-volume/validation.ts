/** Validation of PersistentVolumes, alone or inline in a VolumeAttachment. */
import { checkDns1123Subdomain, type FieldError, Quantity, semanticEqual } from "@quorate/object";
import { FieldErrors, IMMUTABLE, POINTER } from "@quorate/schema";
import type {
  NodeSelectorRequirement,
  PersistentVolume,
  PersistentVolumeSpec,
  VolumeNodeAffinity,
} from "@quorate/schema/api/core/v1";
import type { Gated } from "../../generic/validation.ts";
import { hasInvalidLabelValue, validateNodeSelector } from "../pod/validation/node-selector.ts";
import { PERSISTENT_SOURCE_KEYS, validatePersistentSource } from "../pod/validation/persistent-sources.ts";
import { VOLUME_MODES, validateAccessModes } from "./claim-spec-validation.ts";
import { MOUNT_OPTIONS_ANNOTATION } from "./strategy.ts";

const RECLAIM = ["Delete", "Recycle", "Retain"];
const ISCSI_NAME_BYTES_MAX = 64;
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
] as const;

/** A new PersistentVolume. */
export function validatePersistentVolume(volume: PersistentVolume): FieldError[] {
  const errors = new FieldErrors();
  validateVolume(volume, undefined, errors);
  return errors.list;
}

function validateVolume(
  { metadata, spec }: PersistentVolume,
  old: PersistentVolumeSpec | undefined,
  errors: FieldErrors,
): void {
  validateModes(spec, "spec", errors);
  validateCapacity(spec, errors);
  errors.oneOf(spec, "persistentVolumeReclaimPolicy", "spec", RECLAIM, { optional: true });
  const required = spec.nodeAffinity?.required;
  if (required) {
    const allowsAnyValue = hasInvalidLabelValue(old?.nodeAffinity?.required?.nodeSelectorTerms ?? []);
    validateNodeSelector(required, "spec.nodeAffinity.required", errors, allowsAnyValue);
  } else if (spec.nodeAffinity) {
    errors.required("spec.nodeAffinity.required", "must specify required node constraints");
  }
  validateSource(spec, metadata.name ?? "", "spec", errors);
  errors.optionalString(spec, "storageClassName", "spec", checkDns1123Subdomain);
  errors.oneOf(spec, "volumeMode", "spec", VOLUME_MODES, POINTER);
  if (spec.volumeAttributesClassName !== undefined) {
    if (spec.volumeAttributesClassName === "") {
      errors.required("spec.volumeAttributesClassName", "an empty string is disallowed");
    }
    errors.optionalString(spec, "volumeAttributesClassName", "spec", checkDns1123Subdomain);
    if (!spec.csi) errors.required("spec.csi", "has to be specified when using volumeAttributesClassName");
  }
  // The annotation only: spec.mountOptions is accepted for every source.
  const hasOptions = metadata.annotations?.[MOUNT_OPTIONS_ANNOTATION] !== undefined;
  if (hasOptions && errors.countSet(spec, SOURCES_WITH_MOUNT_OPTIONS) === 0) {
    const field = `metadata.annotations.${MOUNT_OPTIONS_ANNOTATION}`;
    errors.forbidden(field, "may not specify mount options for this volume type");
  }
}

/** A pod's inline volume in a VolumeAttachment: a CSI source, without what binding needs. */
export function validateInlineVolumeSpec(
  spec: PersistentVolumeSpec,
  field: string,
  errors: FieldErrors,
): void {
  const inline = "in the context of inline volumes";
  for (const key of ["claimRef", "capacity", "nodeAffinity", "storageClassName"] as const) {
    if (spec[key]) errors.forbidden(`${field}.${key}`, `may not be specified ${inline}`);
  }
  if (!spec.csi) errors.required(`${field}.csi`, `has to be specified ${inline}`);
  validateModes(spec, field, errors);
  if ((spec.persistentVolumeReclaimPolicy || "Retain") !== "Retain") {
    errors.forbidden(`${field}.persistentVolumeReclaimPolicy`, `may only be Retain ${inline}`);
  }
  validateSource({ ...spec, nodeAffinity: undefined }, "", field, errors);
  if ((spec.volumeMode ?? "Filesystem") !== "Filesystem") {
    errors.forbidden(`${field}.volumeMode`, `may not specify volumeMode other than Filesystem ${inline}`);
  }
}

function validateModes({ accessModes = [] }: PersistentVolumeSpec, field: string, errors: FieldErrors): void {
  if (accessModes.length === 0) errors.required(`${field}.accessModes`);
  validateAccessModes(accessModes, `${field}.accessModes`, errors);
}

/** The source, and the rules that tie it to other fields. Those of a second source are not checked. */
function validateSource(spec: PersistentVolumeSpec, name: string, field: string, errors: FieldErrors): void {
  validatePersistentSource(spec, field, errors);
  const source = PERSISTENT_SOURCE_KEYS.find((key) => spec[key]);
  if (source === "local" && !spec.nodeAffinity) {
    errors.required(`${field}.nodeAffinity`, "Local volume requires node affinity");
  }
  const { iscsi, hostPath } = spec;
  const hasInitiator = source === "iscsi" && iscsi?.initiatorName !== undefined;
  if (hasInitiator && Buffer.byteLength(`${name}:${iscsi.targetPortal}`) > ISCSI_NAME_BYTES_MAX) {
    const text =
      `Total length of <volume name>:<iscsi.targetPortal> must be under ${ISCSI_NAME_BYTES_MAX} characters ` +
      "if iscsi.initiatorName is specified.";
    errors.invalid(`${field}.iscsi.targetportal`, iscsi.targetPortal, text);
  }
  if (hostPath && spec.persistentVolumeReclaimPolicy === "Recycle" && isRoot(hostPath.path)) {
    errors.forbidden(
      `${field}.persistentVolumeReclaimPolicy`,
      "may not be 'recycle' for a hostPath mount of '/'",
    );
  }
}

/** A path with `..` is rejected anyway. */
function isRoot(path: string): boolean {
  return (
    path.startsWith("/") && path.split("/").every((part) => part === "" || part === "." || part === "..")
  );
}

function validateCapacity({ capacity }: PersistentVolumeSpec, errors: FieldErrors): void {
  const amounts = Object.entries(capacity ?? {});
  if (amounts.length === 0) errors.required("spec.capacity");
  if (capacity?.storage === undefined || amounts.length > 1) {
    errors.notSupported("spec.capacity", capacity ?? null, ["storage"]);
  }
  for (const [name, amount] of amounts) {
    const at = `spec.capacity[${name}]`;
    validateNotNegative(amount, at, errors);
    if (Quantity.parse(amount).sign <= 0) errors.invalid(at, amount, "must be greater than zero");
  }
}

/** An amount of a volume or of a claim's status. */
export function validateNotNegative(text: string, field: string, errors: FieldErrors): void {
  const amount = Quantity.parse(text);
  if (amount.sign < 0) errors.invalid(field, amount.value(), "must be a valid resource quantity");
}

/** Names the `keys` whose values differ, where kube-apiserver prints a diff; "" if none does. */
export function changedFields(next: object, current: object, keys: readonly string[]): string {
  const differs = (key: string) => !semanticEqual(Reflect.get(next, key), Reflect.get(current, key), key);
  const changed = keys.filter(differs).sort();
  return changed.length === 0 ? "" : `changed: ${changed.map((key) => `spec.${key}`).join(", ")}`;
}

/** As on create; the source, the volume mode and an existing node affinity are immutable. */
export function validatePersistentVolumeUpdate(
  next: PersistentVolume,
  { spec: old }: PersistentVolume,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = next;
  validateVolume(next, old, errors);
  // A secret for expansion may be added to a CSI volume later.
  const addsSecret = spec.csi && !old.csi?.controllerExpandSecretRef;
  const source = addsSecret ? { ...spec, csi: { ...spec.csi, controllerExpandSecretRef: undefined } } : spec;
  const changed = changedFields(source, old, PERSISTENT_SOURCE_KEYS);
  if (changed) {
    const field = "spec.persistentvolumesource";
    errors.forbidden(field, `${field} is immutable after creation\n${changed}`);
  }
  errors.immutable(spec.volumeMode, old.volumeMode, "volumeMode");
  const isFixed = old.nodeAffinity && !gates.isEnabled("MutablePVNodeAffinity");
  if (isFixed && !semanticEqual(withOldLabels(spec.nodeAffinity, old.nodeAffinity), old.nodeAffinity)) {
    const text = `${IMMUTABLE}, except for updating from beta label to GA`;
    errors.invalid("nodeAffinity", shownAffinity(spec.nodeAffinity), text);
  }
  if (old.volumeAttributesClassName !== undefined && spec.volumeAttributesClassName === undefined) {
    errors.forbidden("spec.volumeAttributesClassName", "update from non-nil value to nil is forbidden");
  }
  return errors.list;
}

const SUCCESSORS: ReadonlyMap<string, string> = new Map([
  ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"],
  ["beta.kubernetes.io/os", "kubernetes.io/os"],
  ["beta.kubernetes.io/arch", "kubernetes.io/arch"],
  ["beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type"],
]);

/** The affinity with each move from a beta label of `old` to its successor undone. */
function withOldLabels(
  affinity?: VolumeNodeAffinity,
  old?: VolumeNodeAffinity,
): VolumeNodeAffinity | undefined {
  const copy = structuredClone(affinity);
  copy?.required?.nodeSelectorTerms?.forEach((term, index) => {
    term.matchExpressions?.forEach((requirement, position) => {
      const before = old?.required?.nodeSelectorTerms?.[index]?.matchExpressions?.[position]?.key ?? "";
      if (SUCCESSORS.get(before) === requirement.key) requirement.key = before;
    });
  });
  return copy;
}

/** Compat: kube-apiserver prints its internal type. */
function shownAffinity(affinity: VolumeNodeAffinity | undefined): unknown {
  const shown = (list: NodeSelectorRequirement[] | undefined) =>
    list?.map(({ key, operator, values = null }) => ({ Key: key, Operator: operator, Values: values })) ??
    null;
  const terms = affinity?.required?.nodeSelectorTerms?.map((term) => ({
    MatchExpressions: shown(term.matchExpressions),
    MatchFields: shown(term.matchFields),
  }));
  return affinity ? { Required: affinity.required ? { NodeSelectorTerms: terms ?? null } : null } : null;
}
