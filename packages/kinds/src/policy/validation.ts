/** Validation of PodDisruptionBudgets. */
import type { FieldError } from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import type { PodDisruptionBudget } from "@quorate/schema/api/policy/v1";
import { internalForm } from "../generic/internal-form.ts";
import {
  type Gated,
  hasInvalidSelectorValue,
  validateConditions,
  validateLabelSelector,
} from "../generic/validation.ts";

/** At most one of minAvailable and maxUnavailable is set. */
export function validateDisruptionBudget(
  { spec }: PodDisruptionBudget,
  current: PodDisruptionBudget | undefined,
): FieldError[] {
  const errors = new FieldErrors();
  const { minAvailable, selector, maxUnavailable, unhealthyPodEvictionPolicy } = spec;
  if (minAvailable !== undefined && maxUnavailable !== undefined) {
    const shown = internalForm({ minAvailable, selector, maxUnavailable, unhealthyPodEvictionPolicy });
    errors.invalid("spec", shown, "minAvailable and maxUnavailable cannot be both set");
  }
  for (const key of ["minAvailable", "maxUnavailable"] as const) {
    errors.intOrPercent(`spec.${key}`, spec[key]);
    errors.notMoreThan100Percent(`spec.${key}`, spec[key]);
  }
  validateLabelSelector(selector, "spec.selector", errors, hasInvalidSelectorValue(current?.spec.selector));
  errors.oneOf(spec, "unhealthyPodEvictionPolicy", "spec", ["AlwaysAllow", "IfHealthyBudget"], POINTER);
  return errors.list;
}

/** Validates the conditions; no count is negative. */
export function validateDisruptionBudgetStatus(
  { status }: PodDisruptionBudget,
  _current: unknown,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  validateConditions(status, "status", errors);
  for (const key of ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const) {
    errors.nonNegative(status, key, "status");
  }
  return errors.list;
}
