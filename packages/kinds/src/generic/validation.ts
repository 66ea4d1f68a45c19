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
import type { Findings } from "@quorate/schema";

const STATUSES = ["False", "True", "Unknown"];
const REASON = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const REASON_PATTERN = new RegExp(`^${REASON}$`);
const REASON_BYTES_MAX = 1024;
const MESSAGE_BYTES_MAX = 32 * 1024;

/** Each has a type of its own, a status, a time and a reason. */
export function validateConditions(holder: JsonObject, field: string, findings: Findings): void {
  const types = new Set<string>();
  objectsIn(holder, "conditions").forEach((condition, index) => {
    const at = `${field}.conditions[${index}]`;
    const type = stringIn(condition, "type");
    if (types.has(type)) findings.duplicate(at, type);
    types.add(type);
    if (type === "") findings.required(`${at}.type`, "is required");
    else findings.text(`${at}.type`, type, checkQualifiedName);
    findings.oneOf(condition, "status", at, STATUSES);
    const generation = numberIn(condition, "observedGeneration");
    if (generation < 0) {
      findings.invalid(`${at}.observedGeneration`, generation, "must be greater than or equal to zero");
    }
    if (!hasField(condition, "lastTransitionTime")) findings.required(`${at}.lastTransitionTime`);
    findings.requiredText(condition, "reason", at, checkReason);
    if (Buffer.byteLength(stringIn(condition, "reason")) > REASON_BYTES_MAX) {
      findings.tooLong(`${at}.reason`, REASON_BYTES_MAX);
    }
    if (Buffer.byteLength(stringIn(condition, "message")) > MESSAGE_BYTES_MAX) {
      findings.tooLong(`${at}.message`, MESSAGE_BYTES_MAX);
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

/** The findings that are not about a text of `kept`. */
export function withoutExistingValues(
  errors: readonly FieldError[],
  kept: ReadonlySet<string>,
): FieldError[] {
  return errors.filter(({ type, value }) => type !== "Invalid" || !kept.has(value as string));
}

/** Checks the selector in `holder[key]`, where there is one. */
export function validateSelectorIn(holder: JsonObject, key: string, field: string, findings: Findings): void {
  if (hasField(holder, key)) validateLabelSelector(objectIn(holder, key), `${field}.${key}`, findings);
}

export function validateLabelSelector(selector: JsonObject, field: string, findings: Findings): void {
  findings.labels(stringMapIn(selector, "matchLabels"), `${field}.matchLabels`);
  objectsIn(selector, "matchExpressions").forEach((expression, index) => {
    validateRequirement(expression, `${field}.matchExpressions[${index}]`, findings);
  });
}

function validateRequirement(expression: JsonObject, field: string, findings: Findings): void {
  const operator = stringIn(expression, "operator");
  const values = stringsIn(expression, "values");
  const counted = valueCountErrors(operator, values.length, field);
  if (counted !== undefined) findings.addAll(counted);
  else findings.invalid(`${field}.operator`, operator, "not a valid selector operator");
  findings.qualifiedName(`${field}.key`, stringIn(expression, "key"));
  values.forEach((value, index) => {
    findings.text(`${field}.values[${index}]`, value, checkLabelValue);
  });
}

/** Whether the selector asks for anything. */
export function isEmptySelector(selector: JsonObject): boolean {
  return (
    Object.keys(objectIn(selector, "matchLabels")).length === 0 &&
    objectsIn(selector, "matchExpressions").length === 0
  );
}

/** Whether the requirement at `field` has the values that its operator asks; undefined for an unknown one. */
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

/** Findings of a status that takes the place of another. */
export type StatusValidator = (next: KubernetesObject, current: KubernetesObject) => FieldError[];

/** Addresses that were there before are not looked at again. */
export function validateNewIps(
  ips: readonly (readonly [field: string, ip: string])[],
  before: JsonSet,
  findings: Findings,
): void {
  for (const [field, ip] of ips) if (!before.has(ip)) findings.text(field, ip, checkIp);
}
