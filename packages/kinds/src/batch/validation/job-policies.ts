/** Validation of a Job's podFailurePolicy and successPolicy. */
import { omitted } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyOnPodConditionsPattern,
  SuccessPolicyRule,
} from "@quorate/schema/api/batch/v1";
import { countIndexes } from "./job-indexes.ts";

const RULES_MAX = 20;
const CONDITIONS_MAX = 20;
const EXIT_CODES_MAX = 255;
const INDEXES_BYTES_MAX = 64 * 1024;

/** A missing value's error lists the supported ones. */
function validateChoice(
  field: string,
  value: string,
  supported: readonly string[],
  errors: FieldErrors,
): void {
  if (value === "") errors.required(field, `valid values: [${supported.map((one) => `"${one}"`).join(" ")}]`);
  else if (!supported.includes(value)) errors.notSupported(field, value, supported);
}

/** Validates the podFailurePolicy, if there is one; `field` is its path. */
export function validateFailurePolicy(spec: JobSpec, field: string, errors: FieldErrors): void {
  const rules = spec.podFailurePolicy?.rules;
  if (!rules) return;
  if (rules.length > RULES_MAX) errors.tooMany(`${field}.rules`, rules.length, RULES_MAX);
  const { containers, initContainers = [] } = spec.template.spec;
  const names = new Set([...(containers ?? []), ...initContainers].map(({ name }) => name));
  rules.forEach(({ action, onExitCodes, onPodConditions = [] }, index) => {
    const at = `${field}.rules[${index}]`;
    validateChoice(`${at}.action`, action, ["Count", "FailIndex", "FailJob", "Ignore"], errors);
    if (action === "FailIndex" && spec.backoffLimitPerIndex === undefined) {
      errors.invalid(`${at}.action`, action, "requires the backoffLimitPerIndex to be set");
    }
    if (onExitCodes) validateExitCodes(onExitCodes, `${at}.onExitCodes`, names, errors);
    validatePatterns(onPodConditions, `${at}.onPodConditions`, errors);
    if (onExitCodes && onPodConditions.length > 0) {
      errors.invalid(at, omitted, "specifying both OnExitCodes and OnPodConditions is not supported");
    } else if (!onExitCodes && onPodConditions.length === 0) {
      errors.invalid(at, omitted, "specifying one of OnExitCodes and OnPodConditions is required");
    }
  });
}

function validateExitCodes(
  { operator, containerName, values }: PodFailurePolicyOnExitCodesRequirement,
  field: string,
  containers: ReadonlySet<string>,
  errors: FieldErrors,
): void {
  validateChoice(`${field}.operator`, operator, ["In", "NotIn"], errors);
  if (containerName !== undefined && !containers.has(containerName)) {
    const detail = "must be one of the container or initContainer names in the pod template";
    errors.invalid(`${field}.containerName`, containerName, detail);
  }
  const path = `${field}.values`;
  const codes = values ?? [];
  if (codes.length === 0) errors.invalid(path, values, "at least one value is required");
  else if (codes.length > EXIT_CODES_MAX) errors.tooMany(path, codes.length, EXIT_CODES_MAX);
  const seen = new Set<number>();
  codes.forEach((code, index) => {
    const at = `${path}[${index}]`;
    if (operator === "In" && code === 0) errors.invalid(at, code, "must not be 0 for the In operator");
    if (seen.has(code)) errors.duplicate(at, code);
    seen.add(code);
  });
  const isOrdered = codes.every((code, index) => index === 0 || codes[index - 1]! <= code);
  if (!isOrdered) errors.invalid(path, codes, "must be ordered");
}

function validatePatterns(
  patterns: readonly PodFailurePolicyOnPodConditionsPattern[],
  field: string,
  errors: FieldErrors,
): void {
  if (patterns.length > CONDITIONS_MAX) errors.tooMany(field, patterns.length, CONDITIONS_MAX);
  patterns.forEach(({ type, status }, index) => {
    errors.qualifiedName(`${field}[${index}].type`, type);
    validateChoice(`${field}[${index}].status`, status, ["False", "True", "Unknown"], errors);
  });
}

/** Validates the successPolicy of an indexed Job; `field` is its path. */
export function validateSuccessPolicy(spec: JobSpec, field: string, errors: FieldErrors): void {
  const rules = spec.successPolicy?.rules ?? [];
  const path = `${field}.rules`;
  if (rules.length === 0) {
    errors.required(path, "at least one rules must be specified when the successPolicy is specified");
  }
  if (rules.length > RULES_MAX) errors.tooMany(path, rules.length, RULES_MAX);
  rules.forEach((rule, index) => {
    // Missing completions have their own error.
    validateSuccessRule(rule, spec.completions ?? Number.POSITIVE_INFINITY, `${path}[${index}]`, errors);
  });
}

function validateSuccessRule(
  rule: SuccessPolicyRule,
  completions: number,
  at: string,
  errors: FieldErrors,
): void {
  const { succeededCount: count, succeededIndexes: indexes } = rule;
  if (count === undefined && indexes === undefined) {
    errors.required(at, "at least one of succeededCount or succeededIndexes must be specified");
  }
  const path = `${at}.succeededIndexes`;
  if (Buffer.byteLength(indexes ?? "") > INDEXES_BYTES_MAX) errors.tooLong(path, INDEXES_BYTES_MAX);
  const total = countIndexes(indexes ?? "", completions);
  if (typeof total === "string") errors.invalid(path, indexes, `error parsing succeededIndexes: ${total}`);
  if (count === undefined) return;
  errors.nonNegative(rule, "succeededCount", at);
  const notAbove = (limit: number, what: string) => {
    if (count <= limit) return;
    const detail = `must be less than or equal to ${limit} (the number of ${what})`;
    errors.invalid(`${at}.succeededCount`, count, detail);
  };
  notAbove(completions, "specified completions");
  if (indexes !== undefined) {
    notAbove(typeof total === "string" ? 0 : total, "indexes in the specified succeededIndexes field");
  }
}
