/** Validation of CSIDrivers, CSINodes and CSIStorageCapacities. */
import { type FieldError, Quantity } from "@quorate/object";
import { exceedsBytes, FieldErrors, POINTER, type StrategyContext } from "@quorate/schema";
import type {
  CSIDriver,
  CSINode,
  CSINodeDriver,
  CSIStorageCapacity,
  StorageHealthCondition,
  TokenRequest,
} from "@quorate/schema/api/storage/v1";
import { ACCESS_MODES } from "../../core/persistent-volume/claim-spec-validation.ts";
import {
  checkConditionReason,
  type Gated,
  hasInvalidSelectorValue,
  validateLabelSelector,
} from "../../generic/validation.ts";

const UPDATE_SECONDS_MIN = 10;
const TOKEN_SECONDS_MIN = 600;
const TOKEN_SECONDS_MAX = 2 ** 32;
const LIFECYCLES = ["Persistent", "Ephemeral"];
const NODE_ID_BYTES_MAX = 256;
const HEALTH = ["StorageDegraded", "StorageHealthUnknown", "StorageHealthy", "StorageUnreachable"];
const HEALTH_CONDITIONS_MAX = 16;
const HEALTH_REASON_BYTES_MAX = 256;
const HEALTH_MESSAGE_BYTES_MAX = 1024;

/** A new CSIDriver; defaulting has filled the fields that are required. */
export function validateCsiDriver({ spec }: CSIDriver): FieldError[] {
  const errors = new FieldErrors();
  errors.oneOf(spec, "fsGroupPolicy", "spec", ["File", "None", "ReadWriteOnceWithFSType"], POINTER);
  const {
    tokenRequests = [],
    nodeAllocatableUpdatePeriodSeconds: seconds,
    serviceAccountTokenInSecrets,
  } = spec;
  validateTokenRequests(tokenRequests, errors);
  for (const mode of spec.volumeLifecycleModes ?? []) {
    if (!LIFECYCLES.includes(mode)) errors.notSupported("spec.volumeLifecycleModes", mode, LIFECYCLES);
  }
  if (seconds !== undefined && seconds < UPDATE_SECONDS_MIN) {
    const text = `must be greater than or equal to ${UPDATE_SECONDS_MIN} seconds`;
    errors.invalid("spec.nodeAllocatableUpdatePeriodSeconds", seconds, text);
  }
  if (serviceAccountTokenInSecrets !== undefined && tokenRequests.length === 0) {
    const text = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
    errors.invalid("spec.serviceAccountTokenInSecrets", serviceAccountTokenInSecrets, text);
  }
  return errors.list;
}

function validateTokenRequests(requests: readonly TokenRequest[], errors: FieldErrors): void {
  const audiences = new Set<string>();
  requests.forEach(({ audience, expirationSeconds: seconds = TOKEN_SECONDS_MIN }, index) => {
    const at = `spec.tokenRequests[${index}]`;
    if (audiences.has(audience)) errors.duplicate(`${at}.audience`, audience);
    else if (seconds < TOKEN_SECONDS_MIN) {
      errors.invalid(`${at}.expirationSeconds`, seconds, "may not specify a duration less than 10 minutes");
    } else if (seconds > TOKEN_SECONDS_MAX) {
      errors.invalid(
        `${at}.expirationSeconds`,
        seconds,
        "may not specify a duration larger than 2^32 seconds",
      );
    }
    audiences.add(audience);
  });
}

/** As on create; whether volumes are attached and their lifecycle modes are immutable. */
export function validateCsiDriverUpdate(
  next: CSIDriver,
  { spec: old }: CSIDriver,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  // Compat: earlier releases misspell this field.
  const field = gates.hasChange("MorePreciseErrors") ? "spec.attachRequired" : "spec.attachedRequired";
  errors.immutable(next.spec.attachRequired, old.attachRequired, field);
  errors.immutable(next.spec.volumeLifecycleModes, old.volumeLifecycleModes, "spec.volumeLifecycleModes");
  return [...validateCsiDriver(next), ...errors.list];
}

/** Each driver is listed once, with the node's ID and its topology keys. */
export function validateCsiNode({ spec }: CSINode, { gates }: Gated): FieldError[] {
  const errors = new FieldErrors(gates);
  const names = new Set<string>();
  spec.drivers?.forEach(({ name, nodeID, allocatable, topologyKeys }, index) => {
    const at = `spec.drivers[${index}]`;
    errors.driverName(`${at}.name`, name);
    if (!nodeID) errors.required(`${at}.nodeID`);
    else if (Buffer.byteLength(nodeID) > NODE_ID_BYTES_MAX) {
      errors.invalid(`${at}.nodeID`, nodeID, `must be ${NODE_ID_BYTES_MAX} characters or less`);
    }
    errors.nonNegative(allocatable, "count", `${at}.allocatable`);
    if (names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    // Compat: field errors about the keys name the driver.
    const keys = new Set<string>();
    for (const key of topologyKeys ?? []) {
      if (key === "") errors.required(at);
      if (keys.has(key)) errors.duplicate(at, key);
      keys.add(key);
      errors.qualifiedName(at, key);
    }
  });
  return errors.list;
}

/** Drivers may come and go; of one that stays, only the allocatable count may change. */
export function validateCsiNodeUpdate(
  next: CSINode,
  current: CSINode,
  { gates }: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  const isCountMutable = gates.isEnabled("MutableCSINodeAllocatableCount");
  // Compat: kube-apiserver prints its internal type.
  const fixedPart = ({ name, nodeID, topologyKeys, allocatable }: CSINodeDriver) => ({
    Name: name,
    NodeID: nodeID,
    TopologyKeys: topologyKeys,
    Allocatable: isCountMutable || !allocatable ? null : { Count: allocatable.count ?? null },
  });
  const before = new Map(current.spec.drivers?.map((driver) => [driver.name, driver]));
  for (const driver of next.spec.drivers ?? []) {
    const old = before.get(driver.name);
    if (old) errors.immutable(fixedPart(driver), fixedPart(old), "spec.drivers");
  }
  return [...validateCsiNode(next, { gates }), ...errors.list];
}

/** The health of each driver's storage backend. */
export function validateCsiNodeStatus(
  { status }: CSINode,
  _current: CSINode,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors(gates);
  const names = new Set<string>();
  status?.storageHealth?.forEach(({ name, healthConditions = [] }, index) => {
    const at = `status.storageHealth[${index}]`;
    if (names.has(name)) errors.duplicate(at, name);
    names.add(name);
    errors.driverName(`${at}.name`, name);
    if (healthConditions.length > HEALTH_CONDITIONS_MAX) {
      errors.tooMany(`${at}.healthConditions`, healthConditions.length, HEALTH_CONDITIONS_MAX);
    }
    healthConditions.forEach((condition, position) => {
      validateHealthCondition(condition, `${at}.healthConditions[${position}]`, errors);
    });
  });
  return errors.list;
}

function validateHealthCondition(
  condition: StorageHealthCondition,
  field: string,
  errors: FieldErrors,
): void {
  const { reason, message = "" } = condition;
  if (errors.gates.hasChange("MoreStorageHealthStatuses")) errors.oneOf(condition, "status", field, HEALTH);
  else errors.oneOf(condition, "status", field, ["StorageDegraded", "StorageUnreachable"], POINTER);
  errors.requiredString(condition, "reason", field, checkConditionReason);
  if (Buffer.byteLength(reason) > HEALTH_REASON_BYTES_MAX)
    errors.tooLong(`${field}.reason`, HEALTH_REASON_BYTES_MAX);
  if (exceedsBytes(message, HEALTH_MESSAGE_BYTES_MAX)) {
    errors.tooLong(`${field}.message`, HEALTH_MESSAGE_BYTES_MAX);
  }
  errors.oneOf(condition, "accessMode", field, ACCESS_MODES, POINTER);
  errors.oneOf(condition, "volumeMode", field, ["Filesystem", "Block"], POINTER);
}

/** Capacity is counted for a class, on the nodes that a selector may name. */
export function validateStorageCapacity(object: CSIStorageCapacity, context: Gated): FieldError[] {
  return capacityErrors(object, false, context).list;
}

function capacityErrors(object: CSIStorageCapacity, allowsAnyValue: boolean, { gates }: Gated): FieldErrors {
  const errors = new FieldErrors();
  validateLabelSelector(object.nodeTopology, "nodeTopology", errors, allowsAnyValue);
  if (!object.storageClassName && gates.hasChange("MorePreciseErrors")) errors.required("storageClassName");
  else errors.subdomain("storageClassName", object.storageClassName);
  if (object.capacity && Quantity.parse(object.capacity).sign < 0) {
    errors.invalid("capacity", object.capacity, "must be greater than or equal to 0");
  }
  return errors;
}

/** The capacity may change; the class and the topology are immutable. */
export function validateStorageCapacityUpdate(
  next: CSIStorageCapacity,
  current: CSIStorageCapacity,
  context: Gated,
): FieldError[] {
  const errors = capacityErrors(next, hasInvalidSelectorValue(current.nodeTopology), context);
  for (const key of ["nodeTopology", "storageClassName"] as const)
    errors.immutable(next[key], current[key], key);
  return errors.list;
}
