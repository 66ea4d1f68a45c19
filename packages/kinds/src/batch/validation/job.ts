/** Validation of Jobs. */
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
import { Findings, POINTER } from "@quorate/schema";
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
  const findings = new Findings();
  validateGeneratedSelector(object, findings);
  validatePodNames(object, findings);
  validateJobSpec(object.spec ?? {}, "spec", findings, true);
  return findings.list;
}

/** The last of the pods has the longest name. */
function validatePodNames({ metadata, spec }: KubernetesObject, findings: Findings): void {
  const completions = numberIn(spec, "completions");
  if (stringIn(spec, "completionMode") !== "Indexed" || completions <= 0) return;
  const { name = "" } = metadata;
  const longest = `${name}-${completions - 1}`;
  if (checkDns1123Label(longest).length === 0) return;
  const text = `will not able to create pod with invalid DNS label: ${longest}`;
  findings.invalid("metadata.name", name, text);
}

/** The labels that the server makes may not be contradicted. */
function validateGeneratedSelector(job: KubernetesObject, findings: Findings): void {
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
    if (labels[key] === undefined) findings.required(`${field}[${key}]`, `must be '${value}'`);
    else if (labels[key] !== value) findings.invalid(`${field}[${key}]`, labels, `must be '${value}'`);
  }
  const selector = objectIn(job.spec, "selector");
  if (!matches(selector, Object.fromEntries(expected))) {
    findings.invalid("spec.selector", selector, "`selector` not auto-generated");
  }
}

/** The spec of a job (`withSelector`) or of a cron job's template. */
export function validateJobSpec(
  spec: JsonObject,
  field: string,
  findings: Findings,
  withSelector: boolean,
): void {
  for (const key of COUNTS) findings.nonNegative(spec, key, field);
  if (hasField(spec, "maxFailedIndexes") && !hasField(spec, "backoffLimitPerIndex")) {
    findings.required(`${field}.backoffLimitPerIndex`, "when maxFailedIndexes is specified");
  }
  if (hasField(spec, "managedBy")) {
    findings.domainPath(`${field}.managedBy`, stringIn(spec, "managedBy"));
    if (stringIn(spec, "managedBy").length > MANAGED_BY_MAX) {
      findings.tooLong(`${field}.managedBy`, MANAGED_BY_MAX);
    }
  }
  validateCompletionMode(spec, field, findings);
  if (hasField(spec, "podFailurePolicy")) validateFailurePolicy(spec, `${field}.podFailurePolicy`, findings);
  validatePodReplacement(spec, field, findings);
  const template = objectIn(spec, "template");
  validatePodTemplate(template, `${field}.template`, findings);
  validateJobRestart(spec, `${field}.template.spec.restartPolicy`, findings);
  if (!withSelector) return;
  if (!hasField(spec, "selector")) findings.required(`${field}.selector`);
  else {
    const selector = objectIn(spec, "selector");
    validateLabelSelector(selector, `${field}.selector`, findings);
    const labels = stringMapIn(objectIn(template, "metadata"), "labels");
    if (!matches(selector, labels)) {
      const path = `${field}.template.metadata.labels`;
      findings.invalid(path, labels, "`selector` does not match template `labels`");
    }
  }
}

function validateCompletionMode(spec: JsonObject, field: string, findings: Findings): void {
  const mode = stringIn(spec, "completionMode");
  const modes = ["NonIndexed", "Indexed"];
  findings.oneOf(spec, "completionMode", field, modes, POINTER);
  if (mode !== "Indexed") {
    const isPlain = !hasField(spec, "completionMode") || modes.includes(mode);
    for (const key of ["backoffLimitPerIndex", "maxFailedIndexes"]) {
      if (isPlain && hasField(spec, key)) {
        findings.invalid(`${field}.${key}`, numberIn(spec, key), "requires indexed completion mode");
      }
    }
    if (hasField(spec, "successPolicy")) {
      const policy = objectIn(spec, "successPolicy");
      findings.invalid(`${field}.successPolicy`, policy, "requires indexed completion mode");
    }
    return;
  }
  if (!hasField(spec, "completions")) {
    findings.required(`${field}.completions`, "when completion mode is Indexed");
  } else if (hasField(spec, "successPolicy")) {
    validateSuccessPolicy(spec, `${field}.successPolicy`, findings);
  }
  const parallelism = numberIn(spec, "parallelism");
  if (parallelism > PARALLELISM_MAX) {
    const text = `must be less than or equal to ${PARALLELISM_MAX} when completion mode is Indexed`;
    findings.invalid(`${field}.parallelism`, parallelism, text);
  }
  const failed = numberIn(spec, "maxFailedIndexes");
  if (hasField(spec, "completions") && failed > numberIn(spec, "completions")) {
    findings.invalid(`${field}.maxFailedIndexes`, failed, "must be less than or equal to completions");
  }
}

function validatePodReplacement(spec: JsonObject, field: string, findings: Findings): void {
  const policy = stringIn(spec, "podReplacementPolicy");
  if (!hasField(spec, "podReplacementPolicy")) return;
  const path = `${field}.podReplacementPolicy`;
  if (hasField(spec, "podFailurePolicy")) {
    if (policy !== "Failed") findings.notSupported(path, policy, ["Failed"]);
  } else if (policy !== "Failed" && policy !== "TerminatingOrFailed") {
    findings.notSupported(path, policy, ["Failed", "TerminatingOrFailed"]);
  }
}

function validateJobRestart(spec: JsonObject, field: string, findings: Findings): void {
  const policy = stringIn(objectIn(objectIn(spec, "template"), "spec"), "restartPolicy");
  if (policy === "Always" || policy === "") findings.required(field, 'valid values: "OnFailure", "Never"');
  else if (policy !== "OnFailure" && policy !== "Never") {
    findings.notSupported(field, policy, ["OnFailure", "Never"]);
  } else if (hasField(spec, "podFailurePolicy") && policy !== "Never") {
    findings.invalid(field, policy, 'only "Never" is supported when podFailurePolicy is specified');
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
  const findings = new Findings();
  const spec = next.spec ?? {};
  const old = current.spec ?? {};
  validateJobSpec(spec, "spec", findings, true);
  validateCompletionsUpdate(spec, old, findings);
  findings.immutable(fieldOf(spec, "selector"), fieldOf(old, "selector"), "spec.selector");
  validateTemplateUpdate(next, current, findings);
  for (const key of JOB_FIXED) findings.immutable(fieldOf(spec, key), fieldOf(old, key), `spec.${key}`);
  return findings.list;
}

function validateCompletionsUpdate(spec: JsonObject, old: JsonObject, findings: Findings): void {
  const completions = fieldOf(spec, "completions");
  if (jsonEqual(completions, fieldOf(old, "completions"))) return;
  const path = "spec.completions";
  if (stringIn(spec, "completionMode") !== "Indexed") {
    findings.invalid(path, completions ?? null, "field is immutable");
  } else if (completions !== undefined && completions !== fieldOf(spec, "parallelism")) {
    findings.invalid(path, completions, "can only be modified in tandem with spec.parallelism");
  }
}
