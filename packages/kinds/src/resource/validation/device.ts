/** Validation of one device of a ResourceSlice. */
import { isSemver } from "@quorate/cel";
import { checkDns1123Label, Quantity, semanticEqual } from "@quorate/object";
import type { FieldErrors, FieldName } from "@quorate/schema";
import type {
  CounterSet,
  Device,
  DeviceAttribute,
  NodeAllocatableMapping,
  NodeAllocatableOverhead,
} from "@quorate/schema/api/resource/v1";
import { isNodeAllocatable } from "../../core/pod/resource-lists.ts";
import { validateNodeSelector } from "../../core/pod/validation/node-selector.ts";
import type { Gated } from "../../generic/validation.ts";
import { validateRequestPolicy } from "./request-policy.ts";
import {
  validateAttributeName,
  validateBindingConditions,
  validateList,
  validateTaint,
} from "./shared-fields.ts";

/** Attributes and capacities together. */
const ENTRIES_MAX = 32;
/** Values of all attributes, counting each item of a list. */
const VALUES_MAX = 48;
const VALUE_BYTES_MAX = 64;
/** A domain, a slash and an identifier. */
const NAME_LENGTH_MAX = 96;
const TAINTS_MAX = 16;
const EARLIER_TAINTS_MAX = 4;
const CONSUMPTIONS_MAX = 2;
const COUNTERS_MAX = 32;
const NODE_FIELDS = ["nodeName", "nodeSelector", "allNodes"] as const;

/** What a device's validation has to know about its slice. */
export interface DevicePlace extends Gated {
  /** The stored device of the same name. */
  readonly old: Device | undefined;
  /** The slice has `perDeviceNodeSelection`. */
  readonly choosesNodes: boolean;
}

/** Capacities and taints are validated only if they have changed. */
export function validateDevice(device: Device, field: string, errors: FieldErrors, place: DevicePlace): void {
  const { old, gates } = place;
  const attributes = Object.entries(device.attributes ?? {});
  const capacities = Object.entries(device.capacity ?? {});
  errors.label(`${field}.name`, device.name);
  const entries = attributes.length + capacities.length;
  if (entries > ENTRIES_MAX) {
    const detail = `the total number of attributes and capacities must not exceed ${ENTRIES_MAX}`;
    errors.invalid(field, entries, detail);
  }
  const values = attributes.reduce((sum, [, attribute]) => sum + (listLengthOf(attribute) || 1), 0);
  if (values > VALUES_MAX) {
    errors.invalid(field, values, `the total number of attribute values must not exceed ${VALUES_MAX}`);
  }
  for (const [name, attribute] of attributes) {
    validateAttributeName(name, keyErrorPath(`${field}.attributes`, name, errors), errors);
    validateAttribute(attribute, `${field}.attributes[${shortened(name)}]`, errors);
  }
  if (
    !old ||
    !gates.hasChange("UnchangedCapacityAccepted") ||
    !semanticEqual(device.capacity, old.capacity, "capacity")
  ) {
    for (const [name, capacity] of capacities) {
      validateAttributeName(name, keyErrorPath(`${field}.capacity`, name, errors), errors);
      if (!capacity.requestPolicy) continue;
      const at = `${field}.capacity[${shortened(name)}].requestPolicy`;
      if (device.allowMultipleAllocations) validateRequestPolicy(capacity, at, errors, place);
      else errors.forbidden(at, "allowMultipleAllocations must be true");
    }
  }
  if (!old || !semanticEqual(device.taints, old.taints)) {
    validateList(device.taints, `${field}.taints`, errors, {
      max: gates.hasChange("DeviceTaintsRevised") ? TAINTS_MAX : EARLIER_TAINTS_MAX,
      each: (taint, at) => validateTaint(taint, at, errors),
    });
  }
  validateList(device.consumesCounters, `${field}.consumesCounters`, errors, {
    max: gates.hasChange("CountersInOwnSlices") ? CONSUMPTIONS_MAX : Number.POSITIVE_INFINITY,
    keyField: "counterSet",
    keyOf: ({ counterSet }) => counterSet,
    each: (consumption, at) => validateCounters(consumption, "counterSet", at, errors),
  });
  validateNodeChoice(device, field, errors, place);
  validateBindingConditions(device, field, errors);
  validateNodeAllocatable(device, field, errors);
}

/** Bound: an overlong key is not repeated whole in the path of each error. */
function shortened(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : `${name.slice(0, 47)}...${name.slice(-46)}`;
}

function keyErrorPath(map: string, name: string, { gates }: FieldErrors): string {
  return gates.hasChange("DeviceKeyErrorsAtMap") ? map : `${map}[${shortened(name)}]`;
}

/** The number of items of a list attribute; 0 for a scalar. */
export function listLengthOf({ ints, bools, strings, versions }: DeviceAttribute): number {
  return (ints?.length ?? 0) + (bools?.length ?? 0) + (strings?.length ?? 0) + (versions?.length ?? 0);
}

/** Whether a number of a version, or of its pre-release, has more than 18 digits. */
function hasLongNumber(version: string): boolean {
  const parts = version.split("+", 1)[0]!.replace("-", ".").split(".");
  return parts.some((part) => /^\d{19,}$/.test(part));
}

function validateAttribute(attribute: DeviceAttribute, field: string, errors: FieldErrors): void {
  const validateString = (text: string, at: string) => {
    if (Buffer.byteLength(text) > VALUE_BYTES_MAX) errors.tooLong(at, VALUE_BYTES_MAX);
  };
  const validateVersion = (text: string, at: string) => {
    const why = "must be a string compatible with semver.org spec 2.0.0";
    if (!errors.gates.hasChange("DeviceNamesTightened")) {
      if (!isSemver(text)) errors.invalid(at, text, why);
    } else if (!isSemver(text) || hasLongNumber(text)) {
      errors.invalid(at, text, `${why}, with at most 18 digits in numbers`);
    }
    validateString(text, at);
  };
  if (attribute.string !== undefined) validateString(attribute.string, `${field}.string`);
  if (attribute.version !== undefined) validateVersion(attribute.version, `${field}.version`);
  validateList(attribute.strings, `${field}.strings`, errors, { each: validateString });
  validateList(attribute.versions, `${field}.versions`, errors, { each: validateVersion });
  const count = Object.keys(attribute).length;
  const oneOf = "exactly one value must be specified";
  if (count === 0 && !errors.gates.hasChange("DeclarativeDeviceErrors")) errors.required(field, oneOf);
  else if (count !== 1) errors.invalid(field, count === 0 ? "" : attribute, oneOf);
}

/** A counter set, or a device's consumption of one; `nameKey` is the field with the set's name. */
export function validateCounters<T extends Pick<CounterSet, "counters">>(
  holder: T,
  nameKey: FieldName<T>,
  field: string,
  errors: FieldErrors,
): void {
  errors.requiredString(holder, nameKey, field, checkDns1123Label);
  const names = Object.keys(holder.counters ?? {});
  const at = `${field}.counters`;
  if (names.length === 0) errors.required(at);
  else if (names.length > COUNTERS_MAX) errors.tooMany(at, names.length, COUNTERS_MAX);
  else for (const name of names) errors.label(keyErrorPath(at, name, errors), name);
}

function validateNodeChoice(device: Device, field: string, errors: FieldErrors, place: DevicePlace): void {
  const inSlice = "`perDeviceNodeSelection` is set to true in the ResourceSlice spec";
  if (!place.choosesNodes) {
    if (NODE_FIELDS.every((key) => device[key] === undefined)) return;
    errors.invalid(
      field,
      null,
      `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if ${inSlice}`,
    );
    return;
  }
  const { nodeName, nodeSelector, allNodes } = device;
  if (nodeName) errors.subdomain(`${field}.nodeName`, nodeName);
  else if (nodeName === "") errors.invalid(`${field}.nodeName`, "", "must not be empty");
  if (nodeSelector) validateNodeSelector(nodeSelector, `${field}.nodeSelector`, errors);
  const terms = nodeSelector?.nodeSelectorTerms;
  if (nodeSelector && terms?.length !== 1 && errors.gates.hasChange("DeviceNamesTightened")) {
    errors.invalid(
      `${field}.nodeSelector.nodeSelectorTerms`,
      terms,
      "must have exactly one node selector term",
    );
  }
  if (allNodes === false) errors.invalid(`${field}.allNodes`, false, "must be either unset or set to true");
  const chosen = NODE_FIELDS.filter((key) => device[key]).map((key) => `\`${key}\``);
  const oneOf = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when ${inSlice}`;
  if (chosen.length === 0) errors.required(field, oneOf);
  else if (chosen.length > 1) errors.invalid(field, `{${chosen.join(", ")}}`, oneOf);
}

function validateNodeAllocatable(device: Device, field: string, errors: FieldErrors): void {
  for (const [name, { mapping, overhead }] of Object.entries(device.nodeAllocatableResources ?? {})) {
    const at = `${field}.nodeAllocatableResources[${name}]`;
    if (!isNodeAllocatable(name, errors.gates)) {
      errors.invalid(at, name, "must be a node allocatable resource name");
    }
    if (!mapping && !overhead) errors.required(at, "at least one of mapping or overhead must be set");
    if (mapping) validateMapping(mapping, device, `${at}.mapping`, errors);
    if (overhead) validateOverhead(overhead, `${at}.overhead`, errors);
  }
}

function validateMapping(
  mapping: NodeAllocatableMapping,
  { capacity = {} }: Device,
  field: string,
  errors: FieldErrors,
): void {
  const { capacityKey, capacityMultiplier } = mapping;
  const keyField = `${field}.capacityKey`;
  const requirePositive = (key: "capacityMultiplier" | "deviceMultiplier") => {
    const amount = mapping[key];
    if (amount && Quantity.parse(amount).sign <= 0)
      errors.invalid(`${field}.${key}`, amount, "must be positive");
  };
  if (capacityKey !== undefined) {
    if (capacityKey === "") errors.invalid(keyField, "", "capacityKey must not be an empty string");
    else if (!Object.hasOwn(capacity, capacityKey)) errors.notFound(keyField, capacityKey);
    if (capacityMultiplier === undefined) {
      errors.required(
        `${field}.capacityMultiplier`,
        "capacityMultiplier is required when capacityKey is set",
      );
    }
    requirePositive("capacityMultiplier");
  }
  requirePositive("deviceMultiplier");
  if (capacityMultiplier !== undefined && capacityKey === undefined) {
    errors.required(keyField, "capacityKey is required when capacityMultiplier is set");
  }
}

function validateOverhead(overhead: NodeAllocatableOverhead, field: string, errors: FieldErrors): void {
  if (!overhead.perPod && !overhead.perContainer) {
    errors.invalid(field, "", "at least one of perPod or perContainer must be set");
  }
  for (const key of ["perPod", "perContainer"] as const) {
    const amount = overhead[key];
    if (amount && Quantity.parse(amount).sign < 0)
      errors.invalid(`${field}.${key}`, amount, "must be non-negative");
  }
}
