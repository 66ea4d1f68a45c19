/** Validation of ResourceSlices: the pool, the choice of nodes, and what concerns all devices together. */
import { type FieldError, ownField, semanticEqual } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Device, ResourceSlice, ResourceSliceSpec } from "@quorate/schema/api/resource/v1";
import { validateNodeSelector } from "../../core/pod/validation/node-selector.ts";
import type { Gated } from "../../generic/validation.ts";
import { listLengthOf, validateCounters, validateDevice } from "./device.ts";
import { validateLocalCounters } from "./local-counters.ts";
import {
  validateFullyQualifiedName,
  validateList,
  validatePoolName,
  validateSkippedOperations,
} from "./shared-fields.ts";

const DEVICES_MAX = 128;
/** If a device has taints, consumes counters or has a list attribute. */
const ADVANCED_DEVICES_MAX = 64;
const COUNTER_SETS_MAX = 8;
const NODE_FIELDS = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"] as const;

/** Validates a slice; `current` is absent on create. */
export function validateSlice(
  { spec }: ResourceSlice,
  current: ResourceSlice | undefined,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors(gates);
  const { pool, devices, sharedCounters } = spec;
  errors.driverName("spec.driver", spec.driver);
  validatePoolName(pool.name, "spec.pool.name", errors);
  if (pool.resourceSliceCount <= 0) {
    errors.invalid("spec.pool.resourceSliceCount", pool.resourceSliceCount, "must be greater than zero");
  }
  if (pool.generation < 0) {
    errors.invalid("spec.pool.generation", pool.generation, "must be greater than or equal to zero");
  }
  if (current) {
    errors.immutable(pool.name, current.spec.pool.name, "spec.pool.name");
    errors.immutable(spec.driver, current.spec.driver, "spec.driver");
    errors.immutable(spec.nodeName, current.spec.nodeName, "spec.nodeName");
  }
  validateNodeChoice(spec, errors);
  const hasOwnSlices = gates.hasChange("CountersInOwnSlices");
  if (!hasOwnSlices) validateLocalCounters(spec, errors);
  else if (sharedCounters && devices) {
    errors.invalid("spec", "", "only one of `sharedCounters` or `devices` is allowed");
  }
  // Later releases validate all of the devices or none; earlier ones skip a device's unchanged parts.
  const isWhole = gates.hasChange("UnchangedDevicesAccepted");
  const before = new Map(isWhole ? [] : current?.spec.devices?.map((device) => [device.name, device]));
  const choosesNodes = spec.perDeviceNodeSelection === true;
  const isKept =
    isWhole &&
    spec.perDeviceNodeSelection === current?.spec.perDeviceNodeSelection &&
    semanticEqual(devices, current?.spec.devices);
  validateList(isKept ? undefined : devices, "spec.devices", errors, {
    keyField: "name",
    max: hasOwnSlices && devices?.some(isAdvanced) ? ADVANCED_DEVICES_MAX : DEVICES_MAX,
    keyOf: ({ name }) => name,
    each: (device, at) =>
      validateDevice(device, at, errors, { old: before.get(device.name), choosesNodes, gates }),
  });
  validateList(sharedCounters, "spec.sharedCounters", errors, {
    keyField: "name",
    max: hasOwnSlices ? COUNTER_SETS_MAX : Number.POSITIVE_INFINITY,
    keyOf: ({ name }) => name,
    each: (set, at) => validateCounters(set, "name", at, errors),
  });
  validatePartitionType(spec, errors);
  validateSkippedOperations(spec, "spec", errors);
  return errors.list;
}

function isAdvanced({ taints, consumesCounters, attributes = {} }: Device): boolean {
  if (taints || consumesCounters) return true;
  return Object.values(attributes).some((attribute) => listLengthOf(attribute) > 0);
}

function validateNodeChoice(spec: ResourceSliceSpec, errors: FieldErrors): void {
  const { nodeName, nodeSelector } = spec;
  if (nodeName) errors.subdomain("spec.nodeName", nodeName);
  else if (nodeName === "") {
    errors.invalid("spec.nodeName", "", "must be either unset or set to a non-empty string");
  }
  if (nodeSelector) {
    validateNodeSelector(nodeSelector, "spec.nodeSelector", errors);
    const terms = nodeSelector.nodeSelectorTerms;
    if (terms?.length !== 1) {
      errors.invalid(
        "spec.nodeSelector.nodeSelectorTerms",
        terms,
        "must have exactly one node selector term",
      );
    }
  }
  for (const key of ["allNodes", "perDeviceNodeSelection"] as const) {
    if (spec[key] === false) errors.invalid(`spec.${key}`, false, "must be either unset or set to true");
  }
  const quoted = (keys: readonly string[]) => keys.map((key) => `\`${key}\``).join(", ");
  const chosen = NODE_FIELDS.filter((key) => spec[key]);
  if (chosen.length === 1) return;
  const oneOf = `exactly one of ${quoted(NODE_FIELDS)} is required`;
  if (chosen.length === 0) errors.required("spec", oneOf);
  else errors.invalid("spec", `{${quoted(chosen)}}`, `${oneOf}, but multiple fields are set`);
}

/** Each device that consumes counters has the string attribute that `partitionTypeAttribute` names. */
function validatePartitionType(spec: ResourceSliceSpec, errors: FieldErrors): void {
  const { partitionTypeAttribute: name, devices = [], driver } = spec;
  if (name === undefined) return;
  if (!devices.some((device) => device.consumesCounters)) {
    const detail = "may only be set on a slice which declares devices that consume counters";
    errors.invalid("spec.partitionTypeAttribute", name, detail);
    return;
  }
  // Declarative validation reports a malformed name.
  const ofName = new FieldErrors();
  validateFullyQualifiedName(name, "", ofName);
  if (ofName.list.length > 0) return;
  const bareName = name.startsWith(`${driver}/`) ? name.slice(driver.length + 1) : name;
  const because = "`partitionTypeAttribute` names this attribute";
  devices.forEach(({ consumesCounters, attributes }, index) => {
    if (!consumesCounters) return;
    const at = `spec.devices[${index}].attributes[${name}]`;
    const attribute = ownField(attributes, name) ?? ownField(attributes, bareName);
    if (!attribute) errors.required(at, `device consumes counters and ${because}, so it must be set`);
    else if (attribute.string === undefined) {
      errors.invalid(at, attribute, `must be a string value because ${because}`);
    }
  });
}
