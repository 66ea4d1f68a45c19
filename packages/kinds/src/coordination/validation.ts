/** Validation of Leases. */
import { type FieldError, hasField, type KubernetesObject } from "@quorate/object";
import { Findings } from "@quorate/schema";

export function validateLease(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const { spec } = object;
  if (hasField(spec, "leaseDurationSeconds")) findings.positive(spec, "leaseDurationSeconds", "spec");
  if (hasField(spec, "leaseTransitions")) findings.nonNegative(spec, "leaseTransitions", "spec");
  return findings.list;
}
