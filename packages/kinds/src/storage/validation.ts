/** Validation of StorageClasses, VolumeAttachments and the CSI kinds. */
import {
  checkDns1123Subdomain,
  checkQualifiedName,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectJson,
  objectsIn,
  Quantity,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import { validateLabelSelector } from "../generic/validation.ts";

export function validateStorageClass(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const provisioner = stringIn(object, "provisioner");
  if (provisioner !== "") errors.string("provisioner", provisioner.toLowerCase(), checkQualifiedName);
  validateParameters(object, true, errors);
  optionalTop(object, "reclaimPolicy", ["Delete", "Retain"], errors);
  const mode = stringIn(object, "volumeBindingMode");
  if (!hasField(object, "volumeBindingMode")) errors.required("volumeBindingMode");
  else if (mode !== "Immediate" && mode !== "WaitForFirstConsumer") {
    errors.notSupported("volumeBindingMode", mode, ["Immediate", "WaitForFirstConsumer"]);
  }
  validateTopologies(objectsIn(object, "allowedTopologies"), errors);
  if (provisioner === "") errors.required("provisioner");
  return errors.list;
}

/** No two topologies are equal, and none repeats a key. */
function validateTopologies(topologies: readonly JsonObject[], errors: FieldErrors): void {
  const seen = new Set([objectJson([])]);
  topologies.forEach((topology, index) => {
    const path = `allowedTopologies[${index}].matchLabelExpressions`;
    const byKey = new Map<string, string[]>();
    objectsIn(topology, "matchLabelExpressions").forEach((expression, position) => {
      const at = `${path}[${position}]`;
      const key = stringIn(expression, "key");
      const values = stringsIn(expression, "values");
      if (values.length === 0) errors.required(`${at}.values`);
      const distinct = new Set<string>();
      values.forEach((value, valueIndex) => {
        if (distinct.has(value)) errors.duplicate(`${at}.values[${valueIndex}]`, value);
        distinct.add(value);
      });
      errors.string(`${at}.key`, key, checkQualifiedName);
      if (byKey.has(key)) errors.duplicate(`${at}.key`, key);
      byKey.set(key, [...distinct].sort());
    });
    const text = objectJson([...byKey].sort(([a], [b]) => (a < b ? -1 : 1)));
    if (seen.has(text)) errors.duplicate(path, "");
    seen.add(text);
  });
}

/** Capacity is counted for a class, on the nodes that a selector may name. */
export function validateStorageCapacity(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.string("storageClassName", stringIn(object, "storageClassName"), checkDns1123Subdomain);
  for (const key of ["capacity", "maximumVolumeSize"]) {
    const value = fieldOf(object, key);
    if (value !== undefined && Quantity.parse(value as string).sign < 0) {
      errors.invalid(key, value, "must be greater than or equal to 0");
    }
  }
  if (hasField(object, "nodeTopology")) {
    validateLabelSelector(objectIn(object, "nodeTopology"), "nodeTopology", errors);
  }
  return errors.list;
}

/** The capacity may change; the class and the topology are immutable. */
export function validateStorageCapacityUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
): FieldError[] {
  const errors = new FieldErrors();
  for (const key of ["nodeTopology", "storageClassName"]) {
    errors.immutable(fieldOf(next, key), fieldOf(current, key), key);
  }
  return [...validateStorageCapacity(next), ...errors.list];
}

function optionalTop(object: unknown, key: string, supported: readonly string[], errors: FieldErrors): void {
  const value = stringIn(object, key);
  if (value !== "" && !supported.includes(value)) errors.notSupported(key, value, supported);
}

const PARAMETERS_MAX = 512;
const PARAMETERS_BYTES_MAX = 256 * 1024;

function validateParameters(object: unknown, allowEmpty: boolean, errors: FieldErrors): void {
  const entries = Object.entries(stringMapIn(object, "parameters"));
  if (entries.length > PARAMETERS_MAX) errors.tooLong("parameters", PARAMETERS_MAX);
  let bytes = 0;
  for (const [key, value] of entries) {
    if (key === "") errors.invalid("parameters", key, "field can not be empty.");
    bytes += Buffer.byteLength(key) + Buffer.byteLength(value);
  }
  if (bytes > PARAMETERS_BYTES_MAX) errors.tooLong("parameters", PARAMETERS_BYTES_MAX);
  if (!allowEmpty && entries.length === 0) {
    errors.required("parameters", "must contain at least one key/value pair");
  }
}

export function validateStorageClassUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  for (const key of ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"]) {
    const isSame = jsonEqual(fieldOf(next, key) ?? null, fieldOf(current, key) ?? null);
    // Compat: kube-apiserver's declarative validation does not show the value.
    if (!isSame) errors.invalid(key, null, "field is immutable");
  }
  return [...validateStorageClass(next), ...errors.list];
}

export function validateVolumeAttributesClass(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const driver = stringIn(object, "driverName");
  if (driver === "") errors.required("driverName", driver);
  else errors.string("driverName", driver.toLowerCase(), checkQualifiedName);
  validateParameters(object, false, errors);
  return errors.list;
}

export function validateVolumeAttributesClassUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
): FieldError[] {
  const errors = new FieldErrors();
  for (const key of ["driverName", "parameters"]) {
    if (!jsonEqual(fieldOf(next, key), fieldOf(current, key))) {
      errors.forbidden(key, `updates to ${key} are forbidden.`);
    }
  }
  return [...validateVolumeAttributesClass(next), ...errors.list];
}

export function validateVolumeAttachment(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const attacher = stringIn(spec, "attacher");
  if (attacher === "") errors.required("spec.attacher");
  else errors.string("spec.attacher", attacher.toLowerCase(), checkDns1123Subdomain);
  const source = objectIn(spec, "source");
  const count = errors.countSet(source, ["inlineVolumeSpec", "persistentVolumeName"]);
  const text = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  if (count === 0) errors.required("spec.source", text);
  else if (count === 2) errors.forbidden("spec.source", text);
  else if (hasField(source, "persistentVolumeName")) {
    const name = stringIn(source, "persistentVolumeName");
    const path = "spec.source.persistentVolumeName";
    if (name === "") errors.required(path, "must specify non empty persistentVolumeName");
    errors.string(path, name, checkDns1123Subdomain);
  }
  errors.string("spec.nodeName", stringIn(spec, "nodeName"), checkDns1123Subdomain);
  validateAttachmentStatus(object.status ?? {}, errors);
  return errors.list;
}

const ATTACHMENT_METADATA_BYTES_MAX = 256 * 1024;
const ATTACHMENT_MESSAGE_BYTES_MAX = 1024;

function validateAttachmentStatus(status: JsonObject, errors: FieldErrors): void {
  const metadata = Object.entries(stringMapIn(status, "attachmentMetadata")).flat().join("");
  if (Buffer.byteLength(metadata) > ATTACHMENT_METADATA_BYTES_MAX) {
    errors.tooLong("status.attachmentMetadata", ATTACHMENT_METADATA_BYTES_MAX);
  }
  for (const key of ["attachError", "detachError"]) {
    const error = objectIn(status, key);
    if (Buffer.byteLength(stringIn(error, "message")) > ATTACHMENT_MESSAGE_BYTES_MAX) {
      errors.tooLong(`status.${key}.message`, ATTACHMENT_MESSAGE_BYTES_MAX);
    }
    const code = numberIn(error, "errorCode");
    const text = "must be between 0 and 2147483647, inclusive";
    if (code < 0) errors.invalid(`status.${key}.errorCode`, code, text);
  }
}

/** Of the object and of its status. */
export function validateVolumeAttachmentUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
): FieldError[] {
  return [...validateVolumeAttachment(next), ...validateImmutableSpec(next, current)];
}

function validateImmutableSpec(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable(next.spec, current.spec, "spec");
  return errors.list;
}

const UPDATE_SECONDS_MIN = 10;
const LIFECYCLES = ["Ephemeral", "Persistent"];

export function validateCsiDriver(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = object;
  for (const key of ["attachRequired", "podInfoOnMount", "storageCapacity"]) {
    if (!hasField(spec, key)) errors.required(`spec.${key}`);
  }
  const policies = ["File", "None", "ReadWriteOnceWithFSType"];
  errors.oneOf(spec ?? {}, "fsGroupPolicy", "spec", policies, POINTER);
  const seconds = numberIn(spec, "nodeAllocatableUpdatePeriodSeconds");
  if (hasField(spec, "nodeAllocatableUpdatePeriodSeconds") && seconds < UPDATE_SECONDS_MIN) {
    const text = `must be greater than or equal to ${UPDATE_SECONDS_MIN} seconds`;
    errors.invalid("spec.nodeAllocatableUpdatePeriodSeconds", seconds, text);
  }
  for (const mode of stringsIn(spec, "volumeLifecycleModes")) {
    if (!LIFECYCLES.includes(mode))
      errors.notSupported("spec.volumeLifecycleModes", mode, ["Persistent", "Ephemeral"]);
  }
  const audiences = new Set<string>();
  objectsIn(spec, "tokenRequests").forEach((request, index) => {
    const at = `spec.tokenRequests[${index}]`;
    const audience = stringIn(request, "audience");
    if (audiences.has(audience)) errors.duplicate(`${at}.audience`, audience);
    audiences.add(audience);
    if (!hasField(request, "expirationSeconds")) return;
    const seconds = numberIn(request, "expirationSeconds");
    const path = `${at}.expirationSeconds`;
    if (seconds < 600) errors.invalid(path, seconds, "may not specify a duration less than 10 minutes");
  });
  return errors.list;
}

const NODE_ID_MAX = 256;

export function validateCsiNode(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const names = new Set<string>();
  objectsIn(object.spec, "drivers").forEach((driver, index) => {
    const at = `spec.drivers[${index}]`;
    const name = stringIn(driver, "name");
    errors.driverName(`${at}.name`, name);
    const node = stringIn(driver, "nodeID");
    if (node === "") errors.required(`${at}.nodeID`);
    if (node.length > NODE_ID_MAX) {
      errors.invalid(`${at}.nodeID`, node, `must be ${NODE_ID_MAX} characters or less`);
    }
    errors.nonNegative(objectIn(driver, "allocatable"), "count", `${at}.allocatable`);
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    // Compat: field errors about the keys name the driver.
    const keys = new Set<string>();
    for (const key of stringsIn(driver, "topologyKeys")) {
      if (key === "") errors.required(at, key);
      if (keys.has(key)) errors.duplicate(at, key);
      keys.add(key);
      errors.string(at, key, checkQualifiedName);
    }
  });
  return errors.list;
}
