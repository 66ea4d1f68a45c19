/** Validation that several API groups share: meta/v1 conditions and label selectors, IP addresses. */
import {
  checkCidr,
  checkIp,
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  forbidden,
  type KubernetesObject,
  parseCidr,
  parseIp,
  required,
} from "@quorate/object";
import { exceedsBytes, type FieldErrors, type StrategyContext } from "@quorate/schema";
import type { Condition, LabelSelector, LabelSelectorRequirement } from "@quorate/schema/api/meta/v1";

/** What validation needs of a request to know which rules apply. */
export type Gated = Pick<StrategyContext, "gates">;

const STATUSES = ["False", "True", "Unknown"];
const REASON = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";
const REASON_PATTERN = new RegExp(`^${REASON}$`);
const REASON_BYTES_MAX = 1024;
const MESSAGE_BYTES_MAX = 32 * 1024;

/** Each of `holder.conditions` has a type of its own, a status, a time and a reason. */
export function validateConditions(
  holder: { conditions?: Condition[] | null },
  field: string,
  errors: FieldErrors,
): void {
  const isRequired = errors.gates.hasChange("ConditionFieldsRequired");
  const types = new Set<string>();
  holder.conditions?.forEach((condition, index) => {
    const at = `${field}.conditions[${index}]`;
    const { type, observedGeneration = 0, reason = "", message = "" } = condition;
    if (types.has(type)) errors.duplicate(isRequired ? at : `${at}.type`, type);
    types.add(type);
    if (!type && isRequired) errors.required(`${at}.type`, "is required");
    else errors.string(`${at}.type`, type, checkQualifiedName);
    errors.oneOf(condition, "status", at, STATUSES, { pointer: !isRequired });
    if (observedGeneration < 0) {
      errors.invalid(`${at}.observedGeneration`, observedGeneration, "must be greater than or equal to zero");
    }
    if (!condition.lastTransitionTime) errors.required(`${at}.lastTransitionTime`);
    errors.requiredString(condition, "reason", at, checkConditionReason);
    if (Buffer.byteLength(reason) > REASON_BYTES_MAX) errors.tooLong(`${at}.reason`, REASON_BYTES_MAX);
    if (exceedsBytes(message, MESSAGE_BYTES_MAX)) errors.tooLong(`${at}.message`, MESSAGE_BYTES_MAX);
  });
}

/** The format of a condition's reason. */
export function checkConditionReason(reason: string): string[] {
  if (REASON_PATTERN.test(reason)) return [];
  const examples = ["MY_NAME", "MyName", "ReasonA,ReasonB", "ReasonA:ReasonB"];
  const shown = ["e.g. 'my_name'", ...examples.map((text) => `or '${text}'`)].join(",  ");
  return [
    "a condition reason must start with alphabetic character, optionally followed by a string of " +
      "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' " +
      `(${shown}, regex used for validation is '${REASON}')`,
  ];
}

/** `allowsAnyValue`: the values of matchExpressions need not be label values, as in old objects. */
export function validateLabelSelector(
  selector: LabelSelector | null | undefined,
  field: string,
  errors: FieldErrors,
  allowsAnyValue = false,
): void {
  if (selector?.matchLabels) errors.labels(selector.matchLabels, `${field}.matchLabels`);
  selector?.matchExpressions?.forEach((requirement, index) => {
    validateRequirement(requirement, `${field}.matchExpressions[${index}]`, errors, allowsAnyValue);
  });
}

function validateRequirement(
  { key = "", operator = "", values = [] }: LabelSelectorRequirement,
  field: string,
  errors: FieldErrors,
  allowsAnyValue: boolean,
): void {
  const counted = valueCountErrors(operator, values.length, field);
  if (counted !== undefined) errors.addAll(counted);
  else errors.invalid(`${field}.operator`, operator, "not a valid selector operator");
  errors.qualifiedName(`${field}.key`, key);
  if (allowsAnyValue) return;
  values.forEach((value, index) => {
    errors.string(`${field}.values[${index}]`, value, checkLabelValue);
  });
}

/** Whether a stored selector has a value that is no label value, which updates may then have too. */
export function hasInvalidSelectorValue(selector: LabelSelector | null | undefined): boolean {
  return (selector?.matchExpressions ?? []).some(({ values }) =>
    values?.some((value) => checkLabelValue(value).length > 0),
  );
}

/** Whether the selector has no requirements. */
export function isEmptySelector(selector: LabelSelector | null | undefined): boolean {
  return Object.keys(selector?.matchLabels ?? {}).length === 0 && !selector?.matchExpressions?.length;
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
export type StatusValidator<T = KubernetesObject> = (next: T, current: T, context: Gated) => FieldError[];

/**
 * The check of an IP address in a field that predates StrictIPCIDRValidation: without that gate, ambiguous
 * forms such as leading zeros are accepted. So are the `existing` values of the stored object.
 */
export function legacyIpCheck(context: Gated, existing?: readonly string[]): (text: string) => string[] {
  return legacyCheck(checkIp, parseIp, context, existing);
}

/** As `legacyIpCheck`, for a CIDR. */
export function legacyCidrCheck(context: Gated, existing?: readonly string[]): (text: string) => string[] {
  return legacyCheck(checkCidr, parseCidr, context, existing);
}

function legacyCheck(
  check: (text: string) => string[],
  parse: (text: string) => unknown,
  { gates }: Gated,
  existing: readonly string[] | undefined,
): (text: string) => string[] {
  let known: ReadonlySet<string> | undefined;
  return (text) => {
    const found = check(text);
    if (found.length === 0) return found;
    known ??= new Set(existing);
    return known.has(text) || (!gates.isEnabled("StrictIPCIDRValidation") && parse(text)) ? [] : found;
  };
}
