/** Validation of Jobs. */

import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import {
  checkDns1123Label,
  type FieldError,
  fieldOf,
  hasField,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { validateLabelSelector } from "../../generic/validation.ts";
import { matches } from "../../generic/workload/validation.ts";
import { validateFailurePolicy, validateSuccessPolicy } from "./job-policies.ts";
import { validateTemplateUpdate } from "./suspended-job.ts";

const COUNTS = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
];
const PARALLELISM_MAX = 100_000;
const MANAGED_BY_MAX = 63;

export function validateJob(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateGeneratedSelector(object, errors);
  validatePodNames(object, errors);
  validateJobSpec(object.spec ?? {}, "spec", errors, true);
  return errors.list;
}

/** The last of the pods has the longest name. */
function validatePodNames({ metadata, spec }: KubernetesObject, errors: FieldErrors): void {
  const completions = numberIn(spec, "completions");
  if (stringIn(spec, "completionMode") !== "Indexed" || completions <= 0) return;
  const { name = "" } = metadata;
  const longest = `${name}-${completions - 1}`;
  if (checkDns1123Label(longest).length === 0) return;
  const text = `will not able to create pod with invalid DNS label: ${longest}`;
  errors.invalid("metadata.name", name, text);
}

/** The generated labels may not be contradicted. */
function validateGeneratedSelector(job: KubernetesObject, errors: FieldErrors): void {
  if (isTrueIn(job.spec, "manualSelector") || !hasField(job.spec, "selector")) return;
  const template = objectIn(objectIn(job.spec, "template"), "metadata");
  const labels = stringMapIn(template, "labels");
  const { uid = "", name = "" } = job.metadata;
  const expected: readonly (readonly [string, string])[] = [
    ["controller-uid", uid],
    ["job-name", name],
    ["batch.kubernetes.io/controller-uid", uid],
    ["batch.kubernetes.io/job-name", name],
  ];
  for (const [key, value] of expected) {
    const field = "spec.template.metadata.labels";
    if (labels[key] === undefined) errors.required(`${field}[${key}]`, `must be '${value}'`);
    else if (labels[key] !== value) errors.invalid(`${field}[${key}]`, labels, `must be '${value}'`);
  }
  const selector = objectIn(job.spec, "selector");
  if (!matches(selector, Object.fromEntries(expected))) {
    errors.invalid("spec.selector", selector, "`selector` not auto-generated");
  }
}

/** The spec of a job (`withSelector`) or of a cron job's template. */
export function validateJobSpec(
  spec: JsonObject,
  field: string,
  errors: FieldErrors,
  withSelector: boolean,
): void {
  for (const key of COUNTS) errors.nonNegative(spec, key, field);
  if (hasField(spec, "maxFailedIndexes") && !hasField(spec, "backoffLimitPerIndex")) {
    errors.required(`${field}.backoffLimitPerIndex`, "when maxFailedIndexes is specified");
  }
  if (hasField(spec, "managedBy")) {
    errors.domainPath(`${field}.managedBy`, stringIn(spec, "managedBy"));
    if (stringIn(spec, "managedBy").length > MANAGED_BY_MAX) {
      errors.tooLong(`${field}.managedBy`, MANAGED_BY_MAX);
    }
  }
  validateCompletionMode(spec, field, errors);
  if (hasField(spec, "podFailurePolicy")) validateFailurePolicy(spec, `${field}.podFailurePolicy`, errors);
  validatePodReplacement(spec, field, errors);
  const template = objectIn(spec, "template");
  validatePodTemplate(template as PodTemplateSpec, `${field}.template`, errors, {
    gates: DEFAULT_FEATURE_GATES,
  });
  validateJobRestart(spec, `${field}.template.spec.restartPolicy`, errors);
  if (!withSelector) return;
  if (!hasField(spec, "selector")) errors.required(`${field}.selector`);
  else {
    const selector = objectIn(spec, "selector");
    validateLabelSelector(selector, `${field}.selector`, errors);
    const labels = stringMapIn(objectIn(template, "metadata"), "labels");
    if (!matches(selector, labels)) {
      const path = `${field}.template.metadata.labels`;
      errors.invalid(path, labels, "`selector` does not match template `labels`");
    }
  }
}

function validateCompletionMode(spec: JsonObject, field: string, errors: FieldErrors): void {
  const mode = stringIn(spec, "completionMode");
  const modes = ["NonIndexed", "Indexed"];
  errors.oneOf(spec, "completionMode", field, modes, POINTER);
  if (mode !== "Indexed") {
    const isPlain = !hasField(spec, "completionMode") || modes.includes(mode);
    for (const key of ["backoffLimitPerIndex", "maxFailedIndexes"]) {
      if (isPlain && hasField(spec, key)) {
        errors.invalid(`${field}.${key}`, numberIn(spec, key), "requires indexed completion mode");
      }
    }
    if (hasField(spec, "successPolicy")) {
      const policy = objectIn(spec, "successPolicy");
      errors.invalid(`${field}.successPolicy`, policy, "requires indexed completion mode");
    }
    return;
  }
  if (!hasField(spec, "completions")) {
    errors.required(`${field}.completions`, "when completion mode is Indexed");
  } else if (hasField(spec, "successPolicy")) {
    validateSuccessPolicy(spec, `${field}.successPolicy`, errors);
  }
  const parallelism = numberIn(spec, "parallelism");
  if (parallelism > PARALLELISM_MAX) {
    const text = `must be less than or equal to ${PARALLELISM_MAX} when completion mode is Indexed`;
    errors.invalid(`${field}.parallelism`, parallelism, text);
  }
  const failed = numberIn(spec, "maxFailedIndexes");
  if (hasField(spec, "completions") && failed > numberIn(spec, "completions")) {
    errors.invalid(`${field}.maxFailedIndexes`, failed, "must be less than or equal to completions");
  }
}

function validatePodReplacement(spec: JsonObject, field: string, errors: FieldErrors): void {
  const policy = stringIn(spec, "podReplacementPolicy");
  if (!hasField(spec, "podReplacementPolicy")) return;
  const path = `${field}.podReplacementPolicy`;
  if (hasField(spec, "podFailurePolicy")) {
    if (policy !== "Failed") errors.notSupported(path, policy, ["Failed"]);
  } else if (policy !== "Failed" && policy !== "TerminatingOrFailed") {
    errors.notSupported(path, policy, ["Failed", "TerminatingOrFailed"]);
  }
}

function validateJobRestart(spec: JsonObject, field: string, errors: FieldErrors): void {
  const policy = stringIn(objectIn(objectIn(spec, "template"), "spec"), "restartPolicy");
  if (policy === "Always" || policy === "") errors.required(field, 'valid values: "OnFailure", "Never"');
  else if (policy !== "OnFailure" && policy !== "Never") {
    errors.notSupported(field, policy, ["OnFailure", "Never"]);
  } else if (hasField(spec, "podFailurePolicy") && policy !== "Never") {
    errors.invalid(field, policy, 'only "Never" is supported when podFailurePolicy is specified');
  }
}

const JOB_FIXED = [
  "completionMode",
  "podFailurePolicy",
  "backoffLimitPerIndex",
  "managedBy",
  "successPolicy",
];

export function validateJobUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = next.spec ?? {};
  const old = current.spec ?? {};
  validateJobSpec(spec, "spec", errors, true);
  validateCompletionsUpdate(spec, old, errors);
  errors.immutable(fieldOf(spec, "selector"), fieldOf(old, "selector"), "spec.selector");
  validateTemplateUpdate(next, current, errors);
  for (const key of JOB_FIXED) errors.immutable(fieldOf(spec, key), fieldOf(old, key), `spec.${key}`);
  return errors.list;
}

function validateCompletionsUpdate(spec: JsonObject, old: JsonObject, errors: FieldErrors): void {
  const completions = fieldOf(spec, "completions");
  if (jsonEqual(completions, fieldOf(old, "completions"))) return;
  const path = "spec.completions";
  if (stringIn(spec, "completionMode") !== "Indexed") {
    errors.invalid(path, completions ?? null, "field is immutable");
  } else if (completions !== undefined && completions !== fieldOf(spec, "parallelism")) {
    errors.invalid(path, completions, "can only be modified in tandem with spec.parallelism");
  }
}
