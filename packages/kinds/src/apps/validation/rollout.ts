/** What the selectors and update strategies of Deployments, StatefulSets and DaemonSets share. */
import type { FieldErrors } from "@quorate/schema";
import type { LabelSelector } from "@quorate/schema/api/meta/v1";
import { isEmptySelector } from "../../generic/validation.ts";
import { validateSelectorSyntax } from "../../generic/workload/validation.ts";

/** Whether a maxSurge or maxUnavailable counts as zero; a string that is no number or percentage does. */
export function isZeroAmount(amount: number | string = 0): boolean {
  if (typeof amount === "number") return amount === 0;
  return !/^([+-]?\d+|\d+%)$/.test(amount) || Number.parseInt(amount, 10) === 0;
}

/** Reports a selector without requirements. */
export function validateSelectorNotEmpty(
  selector: LabelSelector | null,
  kind: string,
  errors: FieldErrors,
): void {
  if (!selector || !isEmptySelector(selector)) return;
  errors.invalid("spec.selector", selector, `empty selector is invalid for ${kind}`);
}

/** The selector is set, valid and not empty. Returns whether it can be evaluated. */
export function validateRequiredSelector(
  selector: LabelSelector | null,
  kind: string,
  errors: FieldErrors,
): boolean {
  if (!selector) errors.required("spec.selector");
  const isValid = validateSelectorSyntax(selector, errors);
  validateSelectorNotEmpty(selector, kind, errors);
  return isValid;
}
