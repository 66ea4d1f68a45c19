/** Validation that several API groups share: meta/v1 conditions and label selectors, IP addresses. */
import {
  checkIp,
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  forbidden,
  hasField,
  type JsonObject,
  type JsonSet,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  required,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";

const STATUSES = ["False", "True", "Unknown"];
const REASON = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const REASON_PATTERN = new RegExp(`^${REASON}$`);
const REASON_BYTES_MAX = 1024;
const MESSAGE_BYTES_MAX = 32 * 1024;

/** Each has a type of its own, a status, a time and a reason. */
export function validateConditions(holder: JsonObject, field: string, errors: FieldErrors): void {
  const types = new Set<string>();
  objectsIn(holder, "conditions").forEach((condition, index) => {
    const at = `${field}.conditions[${index}]`;
    const type = stringIn(condition, "type");
    if (types.has(type)) errors.duplicate(at, type);
    types.add(type);
    if (type === "") errors.required(`${at}.type`, "is required");
    else errors.string(`${at}.type`, type, checkQualifiedName);
    errors.oneOf(condition, "status", at, STATUSES);
    const generation = numberIn(condition, "observedGeneration");
    if (generation < 0) {
      errors.invalid(`${at}.observedGeneration`, generation, "must be greater than or equal to zero");
    }
    if (!hasField(condition, "lastTransitionTime")) errors.required(`${at}.lastTransitionTime`);
    errors.requiredString(condition, "reason", at, checkReason);
    if (Buffer.byteLength(stringIn(condition, "reason")) > REASON_BYTES_MAX) {
      errors.tooLong(`${at}.reason`, REASON_BYTES_MAX);
    }
    if (Buffer.byteLength(stringIn(condition, "message")) > MESSAGE_BYTES_MAX) {
      errors.tooLong(`${at}.message`, MESSAGE_BYTES_MAX);
    }
  });
}

function checkReason(reason: string): string[] {
  if (REASON_PATTERN.test(reason)) return [];
  const examples = ["MY_NAME", "MyName", "ReasonA,ReasonB", "ReasonA:ReasonB"];
  const shown = ["e.g. 'my_name'", ...examples.map((text) => `or '${text}'`)].join(",  ");
  return [
    "a condition reason must start with alphabetic character, optionally followed by a string of " +
      "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' " +
      `(${shown}, regex used for validation is '${REASON}')`,
  ];
}

/**
 * Drops the errors about values in `kept`. An update may keep addresses and CIDRs that the object already
 * has: an older server may have accepted them under laxer rules.
 */
export function withoutExistingValues(
  errors: readonly FieldError[],
  kept: ReadonlySet<string>,
): FieldError[] {
  return errors.filter(({ type, value }) => type !== "Invalid" || !kept.has(value as string));
}

/** Checks the selector in `holder[key]`, where there is one. */
export function validateSelectorIn(
  holder: JsonObject,
  key: string,
  field: string,
  errors: FieldErrors,
): void {
  if (hasField(holder, key)) validateLabelSelector(objectIn(holder, key), `${field}.${key}`, errors);
}

export function validateLabelSelector(selector: JsonObject, field: string, errors: FieldErrors): void {
  errors.labels(stringMapIn(selector, "matchLabels"), `${field}.matchLabels`);
  objectsIn(selector, "matchExpressions").forEach((expression, index) => {
    validateRequirement(expression, `${field}.matchExpressions[${index}]`, errors);
  });
}

function validateRequirement(expression: JsonObject, field: string, errors: FieldErrors): void {
  const operator = stringIn(expression, "operator");
  const values = stringsIn(expression, "values");
  const counted = valueCountErrors(operator, values.length, field);
  if (counted !== undefined) errors.addAll(counted);
  else errors.invalid(`${field}.operator`, operator, "not a valid selector operator");
  errors.qualifiedName(`${field}.key`, stringIn(expression, "key"));
  values.forEach((value, index) => {
    errors.string(`${field}.values[${index}]`, value, checkLabelValue);
  });
}

/** Whether the selector has no requirements. */
export function isEmptySelector(selector: JsonObject): boolean {
  return (
    Object.keys(objectIn(selector, "matchLabels")).length === 0 &&
    objectsIn(selector, "matchExpressions").length === 0
  );
}

/**
 * Checks that the requirement has the number of values its operator needs; undefined for an unknown operator.
 */
export function valueCountErrors(operator: string, count: number, field: string): FieldError[] | undefined {
  const at = `${field}.values`;
  if (operator === "In" || operator === "NotIn") {
    return count > 0 ? [] : [required(at, "must be specified when `operator` is 'In' or 'NotIn'")];
  }
  if (operator !== "Exists" && operator !== "DoesNotExist") return undefined;
  return count === 0
    ? []
    : [forbidden(at, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")];
}

/** Returns the field errors of a status update. */
export type StatusValidator = (next: KubernetesObject, current: KubernetesObject) => FieldError[];

/** Addresses that were already present are not validated again. */
export function validateNewIps(
  ips: readonly (readonly [field: string, ip: string])[],
  before: JsonSet,
  errors: FieldErrors,
): void {
  for (const [field, ip] of ips) if (!before.has(ip)) errors.string(field, ip, checkIp);
}
