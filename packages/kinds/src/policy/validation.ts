/** Validation of PodDisruptionBudgets. */
import { type FieldError, fieldOf, type KubernetesObject } from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import { type StatusValidator, validateConditions, validateSelectorIn } from "../generic/validation.ts";

export function validateDisruptionBudget(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const min = fieldOf(spec, "minAvailable");
  const max = fieldOf(spec, "maxUnavailable");
  if (min !== undefined && max !== undefined) {
    errors.invalid("spec", spec, "minAvailable and maxUnavailable cannot be both set");
  }
  for (const [key, value] of [
    ["minAvailable", min],
    ["maxUnavailable", max],
  ] as const) {
    errors.intOrPercent(`spec.${key}`, value);
    errors.notMoreThan100Percent(`spec.${key}`, value);
  }
  validateSelectorIn(spec, "selector", "spec", errors);
  const policies = ["AlwaysAllow", "IfHealthyBudget"];
  errors.oneOf(spec, "unhealthyPodEvictionPolicy", "spec", policies, POINTER);
  return errors.list;
}

/** Validates the conditions; no count is negative. */
export const validateDisruptionBudgetStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  validateConditions(status ?? {}, "status", errors);
  for (const key of ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"]) {
    errors.nonNegative(status, key, "status");
  }
  return errors.list;
};
