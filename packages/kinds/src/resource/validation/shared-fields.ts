/** What claims, slices, classes and taint rules of Dynamic Resource Allocation (DRA) validate alike. */
import { compileDeviceExpression } from "@quorate/cel";
import {
  checkCIdentifier,
  checkLabelValue,
  checkQualifiedName,
  internalFieldError,
  type JsonValue,
  rawExtensionText,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  Device,
  DeviceConfiguration,
  DeviceSelector,
  DeviceTaint,
  DeviceToleration,
} from "@quorate/schema/api/resource/v1";
import type { Gated } from "../../generic/validation.ts";

/** Selectors of a request or class, and requests, constraints, configurations and results of a claim. */
export const ITEMS_MAX = 32;
/** Of one expression, and of all derived attributes of a claim together. */
export const CEL_COST_MAX = 1_000_000;
const EXPRESSION_BYTES_MAX = 10 * 1024;
const RAW_BYTES_MAX = 10 * 1024;
const POOL_NAME_BYTES_MAX = 253;
const IDENTIFIER_BYTES_MAX = 32;
const BINDING_CONDITIONS_MAX = 4;
const EFFECTS = ["NoExecute", "NoSchedule", "None"];

function effectsOf({ gates }: FieldErrors): readonly string[] {
  return gates.hasChange("DeviceTaintsRevised") ? EFFECTS : EFFECTS.slice(0, 2);
}

/** Whether a toleration needs an effect, also that of an allocation result. */
export function requiresEffect({ gates }: Gated): boolean {
  return gates.hasChange("TolerationEffectRequired") && gates.isEnabled("DeclarativeValidationTakeover");
}

/** How a list is validated. */
export interface ListRules<T> {
  /** The items of a longer list are not validated. */
  readonly max?: number;
  /** What must be unique. */
  readonly keyOf?: (item: T) => string;
  /** The field of the key, which earlier releases add to the path of a duplicate. */
  readonly keyField?: string;
  readonly each: (item: T, field: string) => void;
}

/** Validates the length of a list, its items and their uniqueness. */
export function validateList<T>(
  items: readonly T[] | null | undefined,
  field: string,
  errors: FieldErrors,
  { max = Number.POSITIVE_INFINITY, keyOf, keyField, each }: ListRules<T>,
): void {
  if (!items) return;
  const isDeclarative = errors.gates.hasChange("DeclarativeDeviceErrors");
  if (items.length > max) {
    errors.tooMany(field, items.length, max);
    if (isDeclarative) return;
  }
  for (const [at, item] of items.entries()) each(item, `${field}[${at}]`);
  if (keyOf === undefined) return;
  const keyPath = keyField === undefined || isDeclarative ? "" : `.${keyField}`;
  const seen = new Set<string>();
  for (const [at, key] of items.map(keyOf).entries()) {
    if (seen.has(key)) errors.duplicate(`${field}[${at}]${keyPath}`, key);
    seen.add(key);
  }
}

/** DNS subdomains, separated by slashes. */
export function validatePoolName(name: string, field: string, errors: FieldErrors): void {
  if (name === "") errors.required(field);
  else {
    if (Buffer.byteLength(name) > POOL_NAME_BYTES_MAX) errors.tooLong(field, POOL_NAME_BYTES_MAX);
    for (const segment of name.split("/")) errors.subdomain(field, segment);
  }
}

/** The name of an attribute or capacity: `[domain/]identifier`. */
export function validateAttributeName(name: string, field: string, errors: FieldErrors): void {
  const isDeclarative = errors.gates.hasChange("DeclarativeDeviceErrors");
  const empty = (detail: string) =>
    isDeclarative ? errors.invalid(field, "", detail) : errors.required(field, detail);
  if (name === "" && !isDeclarative) {
    empty("name required");
    return;
  }
  const parts = name.split("/", 3);
  if (parts.length > 2) {
    // Compat: earlier releases accept any name with several slashes.
    if (!errors.gates.hasChange("DeviceNamesTightened")) return;
    errors.invalid(field, name, "must not contain more than one slash");
    return;
  }
  const identifier = parts.pop()!;
  const [domain] = parts;
  if (domain === "") empty("the domain must not be empty");
  else if (domain !== undefined) errors.driverName(field, domain);
  if (domain !== undefined && identifier === "") empty("the name must not be empty");
  else {
    if (Buffer.byteLength(identifier) > IDENTIFIER_BYTES_MAX) errors.tooLong(field, IDENTIFIER_BYTES_MAX);
    errors.string(field, identifier, checkCIdentifier);
  }
}

/** The names of the capacities that a request asks for, or that an allocation consumes. */
export function validateCapacityNames(amounts: object | undefined, field: string, errors: FieldErrors): void {
  if (!amounts || !errors.gates.hasChange("DeviceNamesTightened")) return;
  for (const name of Object.keys(amounts)) validateAttributeName(name, field, errors);
}

/** An attribute name that has its domain. */
export function validateFullyQualifiedName(name: string, field: string, errors: FieldErrors): void {
  validateAttributeName(name, field, errors);
  if (name.includes("/") || (name === "" && !errors.gates.hasChange("DeclarativeDeviceErrors"))) return;
  errors.invalid(field, name, "a fully qualified name must be a domain and a name separated by a slash");
}

/** Where a CEL expression stands. */
export interface ExpressionPlace extends Gated {
  readonly field: string;
  readonly use: "selector" | "attribute";
}

/** Compiles a CEL expression and checks its cost, which it returns; 0 if it does not compile. */
export function validateExpression(
  expression: string,
  { field, use, gates }: ExpressionPlace,
  errors: FieldErrors,
): number {
  if (Buffer.byteLength(expression) > EXPRESSION_BYTES_MAX) {
    errors.tooLong(field, EXPRESSION_BYTES_MAX);
    return 0;
  }
  const compiled = compileDeviceExpression(expression, use, {
    consumableCapacity: gates.isEnabled("DRAConsumableCapacity"),
    listAttributes: gates.isEnabled("DRAListTypeAttributes"),
    minCompatibility: gates.version.minCompatibility,
  });
  if ("problem" in compiled) {
    if (compiled.cannotStart) errors.addAll([internalFieldError(field, compiled.problem)]);
    else errors.invalid(field, expression, compiled.problem);
    return 0;
  }
  if (compiled.maxCost > CEL_COST_MAX) errors.forbidden(field, "too complex, exceeds cost limit");
  return compiled.maxCost;
}

/** `isStored`: the expressions are unchanged, and so are not compiled again. */
export function validateSelectors(
  selectors: readonly DeviceSelector[] | undefined,
  field: string,
  errors: FieldErrors,
  { gates, isStored }: Gated & { readonly isStored?: boolean },
): void {
  validateList(selectors, field, errors, {
    max: ITEMS_MAX,
    each: ({ cel }, at) => {
      if (cel === undefined) errors.required(`${at}.cel`);
      else if (!isStored) {
        validateExpression(cel.expression, { field: `${at}.cel.expression`, use: "selector", gates }, errors);
      }
    },
  });
}

/** A driver's opaque data is a JSON object of limited size; stored data may be of any size. */
export function validateRawObject(
  value: JsonValue | undefined,
  field: string,
  errors: FieldErrors,
  isStored = false,
): void {
  if (value === undefined || value === null) errors.required(field);
  else if (!isStored && Buffer.byteLength(rawExtensionText(value)) > RAW_BYTES_MAX) {
    errors.tooLong(field, RAW_BYTES_MAX);
  } else if (typeof value !== "object" || Array.isArray(value)) {
    errors.invalid(field, "<value omitted>", "must be a valid JSON object");
  }
}

/** The opaque configuration for one driver. */
export function validateConfiguration(
  { opaque }: DeviceConfiguration,
  field: string,
  errors: FieldErrors,
  isStored = false,
): void {
  if (opaque === undefined) errors.required(`${field}.opaque`);
  else {
    errors.driverName(`${field}.opaque.driver`, opaque.driver);
    validateRawObject(opaque.parameters, `${field}.opaque.parameters`, errors, isStored);
  }
}

/** An unknown effect may stay as it is in `old`. */
export function validateTaint(
  taint: DeviceTaint,
  field: string,
  errors: FieldErrors,
  old?: DeviceTaint,
): void {
  errors.qualifiedName(`${field}.key`, taint.key);
  errors.optionalString(taint, "value", field, checkLabelValue);
  if (taint.effect !== old?.effect) errors.oneOf(taint, "effect", field, effectsOf(errors));
}

/** The tolerations of a request or an allocation result at `field`. */
export function validateTolerations(
  { tolerations = [] }: { readonly tolerations?: readonly DeviceToleration[] },
  field: string,
  errors: FieldErrors,
): void {
  tolerations.forEach((toleration, index) => {
    const at = `${field}.tolerations[${index}]`;
    const { operator, value } = toleration;
    errors.optionalString(toleration, "key", at, checkQualifiedName);
    errors.oneOf(toleration, "operator", at, ["Equal", "Exists"]);
    if (operator === "Equal") errors.optionalString(toleration, "value", at, checkLabelValue);
    else if (operator === "Exists" && value) {
      errors.invalid(`${at}.value`, value, "must be empty for operator `Exists`");
    }
    // Claim templates have no declarative validation in that release.
    if (!toleration.effect && requiresEffect(errors) && !field.startsWith("spec.spec.")) {
      errors.notSupported(`${at}.effect`, "", effectsOf(errors));
    } else errors.oneOf(toleration, "effect", at, effectsOf(errors), { optional: true });
  });
}

/** The conditions for success and for failure of binding: both lists or neither, and no type twice. */
export function validateBindingConditions(
  holder: Pick<Device, "bindingConditions" | "bindingFailureConditions">,
  field: string,
  errors: FieldErrors,
): void {
  const { bindingConditions: successes = [], bindingFailureConditions: failures = [] } = holder;
  if (successes.length === 0 && failures.length === 0) return;
  const [successField, failureField] = [`${field}.bindingConditions`, `${field}.bindingFailureConditions`];
  const rules = {
    max: BINDING_CONDITIONS_MAX,
    each: (type: string, at: string) => errors.qualifiedName(at, type),
  };
  validateList(successes, successField, errors, rules);
  validateList(failures, failureField, errors, rules);
  const [ofSuccess, ofFailure] = [new Set<string>(), new Set<string>()];
  successes.forEach((type, at) => {
    if (ofSuccess.has(type)) errors.duplicate(`${successField}[${at}]`, type);
    ofSuccess.add(type);
  });
  failures.forEach((type, index) => {
    const at = `${failureField}[${index}]`;
    if (ofFailure.has(type)) errors.duplicate(at, type);
    ofFailure.add(type);
    if (!ofSuccess.has(type)) return;
    errors.invalid(at, type, "bindingFailureConditions must not overlap with bindingConditions");
  });
  if (successes.length === 0) {
    errors.invalid(successField, null, "bindingConditions are required to use bindingFailureConditions");
  } else if (failures.length === 0) {
    errors.invalid(failureField, null, "bindingFailureConditions are required to use bindingConditions");
  }
}

/** A device that the kubelet does not prepare cannot be unprepared. */
export function validateSkippedOperations(
  { skipNodeOperations: skipped = [] }: { readonly skipNodeOperations?: readonly string[] },
  field: string,
  errors: FieldErrors,
): void {
  if (!skipped.includes("NodePrepareResources")) return;
  if (skipped.includes("NodeUnprepareResources") || skipped.includes("*")) return;
  const detail = "NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped";
  errors.invalid(`${field}.skipNodeOperations`, skipped, detail);
}
