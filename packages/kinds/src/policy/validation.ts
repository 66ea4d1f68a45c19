/** Validation of PodDisruptionBudgets. */
import { type FieldError, fieldOf, type KubernetesObject } from "@quorate/object";
import { Findings, POINTER } from "@quorate/schema";
import { type StatusValidator, validateConditions, validateSelectorIn } from "../generic/validation.ts";

export function validateDisruptionBudget(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const spec = object.spec ?? {};
  const min = fieldOf(spec, "minAvailable");
  const max = fieldOf(spec, "maxUnavailable");
  if (min !== undefined && max !== undefined) {
    findings.invalid("spec", spec, "minAvailable and maxUnavailable cannot be both set");
  }
  for (const [key, value] of [
    ["minAvailable", min],
    ["maxUnavailable", max],
  ] as const) {
    findings.intOrPercent(`spec.${key}`, value);
    findings.notMoreThan100Percent(`spec.${key}`, value);
  }
  validateSelectorIn(spec, "selector", "spec", findings);
  const policies = ["AlwaysAllow", "IfHealthyBudget"];
  findings.oneOf(spec, "unhealthyPodEvictionPolicy", "spec", policies, POINTER);
  return findings.list;
}

/** Validates the conditions; no count is negative. */
export const validateDisruptionBudgetStatus: StatusValidator = ({ status }) => {
  const findings = new Findings();
  validateConditions(status ?? {}, "status", findings);
  for (const key of ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"]) {
    findings.nonNegative(status, key, "status");
  }
  return findings.list;
};
