/** Validation of Jobs. */
import { checkDns1123Label, labelSelectorFrom } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Job, JobSpec } from "@quorate/schema/api/batch/v1";
import {
  JOB_DELEGATION,
  validateDelegation,
  validateDelegationUpdate,
} from "../../generic/workload/delegation.ts";
import {
  validateSelectorSyntax,
  validateSelectsTemplate,
  type WriteValidator,
} from "../../generic/workload/validation.ts";
import { generatedLabels } from "../strategy.ts";
import { validateJobSpec } from "./job-spec.ts";
import { validateTemplateUpdate } from "./suspended-job.ts";

const IMMUTABLE_FIELDS = [
  "completionMode",
  "podFailurePolicy",
  "backoffLimitPerIndex",
  "managedBy",
  "successPolicy",
] as const;

/** An update may change little more than parallelism, deadlines and suspend. */
export const validateJob: WriteValidator<Job> = (job, current, context) => {
  const errors = new FieldErrors(context.gates);
  const { spec } = job;
  if (spec.selector && !spec.manualSelector && !(current && context.gates.hasChange("JobUpdateOnly")))
    validateGeneratedSelector(job, current, errors);
  validateJobSpec(spec, "spec", errors, { context, current: current?.spec });
  if (!spec.selector) errors.required("spec.selector");
  if (validateSelectorSyntax(spec.selector, errors))
    validateSelectsTemplate(spec.selector, spec.template, errors);
  if (current) {
    validateCompletionsUpdate(spec, current.spec, errors);
    errors.immutable(spec.selector, current.spec.selector, "spec.selector");
    validateTemplateUpdate(spec.template, current, context, errors);
    for (const key of IMMUTABLE_FIELDS) errors.immutable(spec[key], current.spec[key], `spec.${key}`);
    validateSchedulingUpdate(spec, current.spec, errors);
    validateDelegationUpdate(job, current, errors, JOB_DELEGATION);
  }
  validateDelegation(job, current, errors);
  validatePodHostnames(job, errors);
  return errors.list;
};

/** The pod with the last index has the longest hostname. */
function validatePodHostnames({ metadata: { name = "" }, spec }: Job, errors: FieldErrors): void {
  const { completions = 0, completionMode } = spec;
  if (completionMode !== "Indexed" || completions <= 0) return;
  const longest = `${name}-${completions - 1}`;
  if (checkDns1123Label(longest).length === 0) return;
  errors.invalid("metadata.name", name, `will not able to create pod with invalid DNS label: ${longest}`);
}

/** The client may not contradict the generated labels, or select by others. */
function validateGeneratedSelector(job: Job, current: Job | undefined, errors: FieldErrors): void {
  const { selector, template } = job.spec;
  const { labels = {} } = template.metadata;
  const expected = generatedLabels(job);
  // Jobs from before 1.27 lack the labels with a prefix.
  const prefixed = Object.keys(expected).filter((key) => key.includes("/"));
  if (current && !prefixed.every((key) => current.spec.template.metadata.labels?.[key] !== undefined))
    for (const key of prefixed) delete expected[key];
  for (const [key, value] of Object.entries(expected)) {
    const field = `spec.template.metadata.labels[${key}]`;
    if (labels[key] === undefined) errors.required(field, `must be '${value}'`);
    else if (labels[key] !== value) errors.invalid(field, labels, `must be '${value}'`);
  }
  if (validateSelectorSyntax(selector, new FieldErrors()) && !labelSelectorFrom(selector).matches(expected)) {
    errors.invalid("spec.selector", selector, "`selector` not auto-generated");
  }
}

/** Only an elastic indexed Job, whose completions equal its parallelism, may change them. */
function validateCompletionsUpdate(spec: JobSpec, old: JobSpec, errors: FieldErrors): void {
  const { completions } = spec;
  if (spec.completionMode !== "Indexed") errors.immutable(completions, old.completions, "spec.completions");
  else if (completions !== undefined && completions !== old.completions && completions !== spec.parallelism) {
    errors.invalid("spec.completions", completions, "can only be modified in tandem with spec.parallelism");
  }
}

function validateSchedulingUpdate(spec: JobSpec, old: JobSpec, errors: FieldErrors): void {
  const [policy, before] = [spec.scheduling?.schedulingPolicy, old.scheduling?.schedulingPolicy];
  if (!policy || !before || !policy.basic === !before.basic) return;
  errors.invalid(
    "spec.scheduling.schedulingPolicy",
    null,
    "the basic/gang policy variant is immutable after creation; only schedulingPolicy.gang.minCount may be " +
      "updated",
  );
}
