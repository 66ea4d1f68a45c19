/** Validation that the kinds with a pod template share. */
import { type FieldError, labelSelectorFrom } from "@quorate/object";
import type { FieldErrors, StrategyContext } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import type { LabelSelector } from "@quorate/schema/api/meta/v1";
import { validateLabelSelector } from "../validation.ts";

/** Returns the field errors of a create or, if `current` is given, of an update. */
export type WriteValidator<T> = (object: T, current: T | undefined, context: StrategyContext) => FieldError[];

/** Validates the selector at spec.selector, if there is one. Returns whether it can be evaluated. */
export function validateSelectorSyntax(
  selector: LabelSelector | null | undefined,
  errors: FieldErrors,
): boolean {
  const before = errors.list.length;
  if (selector) validateLabelSelector(selector, "spec.selector", errors);
  return errors.list.length === before;
}

/** Checks that a valid selector selects the template at spec.template. An absent one selects nothing. */
export function validateSelectsTemplate(
  selector: LabelSelector | null | undefined,
  { metadata }: PodTemplateSpec,
  errors: FieldErrors,
): void {
  if (labelSelectorFrom(selector).matches(metadata.labels ?? {})) return;
  const detail = "`selector` does not match template `labels`";
  errors.invalid("spec.template.metadata.labels", metadata.labels ?? null, detail);
}

/** The pods of a long-running workload have restartPolicy Always and no deadline. */
export function validateAlwaysRestarts({ spec }: PodTemplateSpec, kind: string, errors: FieldErrors): void {
  const field = "spec.template.spec";
  const { restartPolicy = "" } = spec;
  if (restartPolicy !== "Always") errors.notSupported(`${field}.restartPolicy`, restartPolicy, ["Always"]);
  if (spec.activeDeadlineSeconds !== undefined) {
    errors.forbidden(`${field}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`);
  }
}
