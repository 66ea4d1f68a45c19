/** Validation of Leases. */
import { type FieldError, hasField, type KubernetesObject } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";

export function validateLease(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = object;
  if (hasField(spec, "leaseDurationSeconds")) errors.positive(spec, "leaseDurationSeconds", "spec");
  if (hasField(spec, "leaseTransitions")) errors.nonNegative(spec, "leaseTransitions", "spec");
  return errors.list;
}
