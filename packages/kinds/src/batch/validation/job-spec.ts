/** Validation of what a Job's spec and a CronJob's job template share. */
import { type FieldErrors, POINTER, type StrategyContext } from "@quorate/schema";
import type { JobSpec } from "@quorate/schema/api/batch/v1";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { internalForm } from "../../generic/internal-form.ts";
import { validateFailurePolicy, validateSuccessPolicy } from "./job-policies.ts";

const COUNTS = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
] as const;
const MANAGED_BY_BYTES_MAX = 63;
/** Bounds parallelism and maxFailedIndexes of an indexed Job, so that its index lists fit in the status. */
const INDEXED_MAX = 100_000;
/** Above this many completions, `PER_INDEX_MAX` bounds them for a Job with a backoff limit per index. */
export const MANY_COMPLETIONS = 100_000;
/** See `MANY_COMPLETIONS`. */
export const PER_INDEX_MAX = 10_000;

/** Validates everything but the selector. `current` is the spec that an update replaces. */
export function validateJobSpec(
  spec: JobSpec,
  field: string,
  errors: FieldErrors,
  { context, current }: { readonly context: StrategyContext; readonly current: JobSpec | undefined },
): void {
  for (const key of COUNTS) errors.nonNegative(spec, key, field);
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.required(`${field}.backoffLimitPerIndex`, "when maxFailedIndexes is specified");
  }
  if (spec.managedBy !== undefined) {
    errors.domainPath(`${field}.managedBy`, spec.managedBy);
    if (Buffer.byteLength(spec.managedBy) > MANAGED_BY_BYTES_MAX)
      errors.tooLong(`${field}.managedBy`, MANAGED_BY_BYTES_MAX);
  }
  validateCompletionMode(spec, field, errors);
  validateFailurePolicy(spec, `${field}.podFailurePolicy`, errors);
  if (spec.successPolicy && spec.completionMode === "Indexed") {
    validateSuccessPolicy(spec, `${field}.successPolicy`, errors);
  } else if (spec.successPolicy) {
    const rules = spec.successPolicy.rules?.map(({ succeededIndexes, succeededCount }) => ({
      succeededIndexes,
      succeededCount,
    }));
    errors.invalid(`${field}.successPolicy`, internalForm({ rules }), "requires indexed completion mode");
  }
  const replacements = spec.podFailurePolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"];
  errors.oneOf(spec, "podReplacementPolicy", field, replacements, POINTER);
  const hasBoth = (one?: JobSpec) => one?.scheduling && one.template.spec.schedulingGroup;
  if (hasBoth(spec) && !hasBoth(current) && context.gates.hasChange("WorkloadDelegation")) {
    const detail = "must not be set together with template.spec.schedulingGroup";
    errors.addAll([{ type: "Invalid", field: `${field}.scheduling`, detail }]);
  }
  validateScheduling(spec, `${field}.scheduling`, errors);
  validatePodTemplate(spec.template, `${field}.template`, errors, context, current?.template);
  validateRestartPolicy(spec, `${field}.template.spec.restartPolicy`, errors);
}

function validateCompletionMode(spec: JobSpec, field: string, errors: FieldErrors): void {
  errors.oneOf(spec, "completionMode", field, ["NonIndexed", "Indexed"], POINTER);
  const { completionMode = "NonIndexed" } = spec;
  if (completionMode === "Indexed") validateIndexed(spec, field, errors);
  if (completionMode !== "NonIndexed") return;
  for (const key of ["backoffLimitPerIndex", "maxFailedIndexes"] as const) {
    if (spec[key] !== undefined)
      errors.invalid(`${field}.${key}`, spec[key], "requires indexed completion mode");
  }
}

function validateIndexed(spec: JobSpec, field: string, errors: FieldErrors): void {
  const atMost = (key: "parallelism" | "maxFailedIndexes", max: number, text: string) => {
    const value = spec[key];
    if (value === undefined || value <= max) return;
    errors.invalid(`${field}.${key}`, value, `must be less than or equal to ${text}`);
  };
  const { completions } = spec;
  if (completions === undefined) errors.required(`${field}.completions`, "when completion mode is Indexed");
  atMost("parallelism", INDEXED_MAX, `${INDEXED_MAX} when completion mode is Indexed`);
  if (completions !== undefined) atMost("maxFailedIndexes", completions, "completions");
  atMost("maxFailedIndexes", INDEXED_MAX, `${INDEXED_MAX}`);
  if ((completions ?? 0) <= MANY_COMPLETIONS || spec.backoffLimitPerIndex === undefined) return;
  if (spec.maxFailedIndexes === undefined) {
    errors.required(
      `${field}.maxFailedIndexes`,
      `must be specified when completions is above ${MANY_COMPLETIONS}`,
    );
  }
  const when = `when completions are above ${MANY_COMPLETIONS} and used with backoff limit per index`;
  atMost("parallelism", PER_INDEX_MAX, `${PER_INDEX_MAX} ${when}`);
  atMost("maxFailedIndexes", PER_INDEX_MAX, `${PER_INDEX_MAX} ${when}`);
}

/** The rules that span fields; declarative validation checks the others. The default policy is basic. */
function validateScheduling(
  { scheduling, parallelism = 1 }: JobSpec,
  field: string,
  errors: FieldErrors,
): void {
  const { gang, basic } = scheduling?.schedulingPolicy ?? {};
  if (gang?.minCount !== undefined && gang.minCount > parallelism) {
    const detail = `must not be greater than parallelism (${parallelism})`;
    errors.invalid(`${field}.schedulingPolicy.gang.minCount`, gang.minCount, detail);
  }
  if (scheduling?.disruptionMode?.all && (basic || !gang)) {
    const detail = "the disruptionMode `all` is not supported with the Basic scheduling policy";
    errors.invalid(`${field}.disruptionMode`, "", detail);
  }
}

function validateRestartPolicy(spec: JobSpec, field: string, errors: FieldErrors): void {
  const { restartPolicy: policy = "" } = spec.template.spec;
  if (policy === "Always" || policy === "") errors.required(field, 'valid values: "OnFailure", "Never"');
  else if (policy !== "OnFailure" && policy !== "Never") {
    errors.notSupported(field, policy, ["OnFailure", "Never"]);
  } else if (spec.podFailurePolicy && policy !== "Never") {
    errors.invalid(field, policy, 'only "Never" is supported when podFailurePolicy is specified');
  }
}
