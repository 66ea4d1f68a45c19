/** Validation of a Workload in v1alpha1, which has no validation tags. Paths are those of that version. */
import { checkPathSegment, type FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { PodGroupSchedulingPolicy, Workload } from "@quorate/schema/api/scheduling/v1beta1";

const GROUPS_MAX = 8;

/** The pod groups are immutable, and so is the controller once it is set. */
export function validateFirstWorkload({ spec }: Workload, current: Workload | undefined): FieldError[] {
  const errors = new FieldErrors();
  const { controllerRef, podGroupTemplates: groups = [] } = spec;
  if (controllerRef) {
    if (controllerRef.apiGroup) errors.subdomain("spec.controllerRef.apiGroup", controllerRef.apiGroup);
    for (const key of ["kind", "name"] as const) {
      errors.requiredString(controllerRef, key, "spec.controllerRef", checkPathSegment);
    }
  }
  if (!groups?.length) errors.required("spec.podGroups", "must have at least one item");
  else if (groups.length > GROUPS_MAX) errors.tooMany("spec.podGroups", groups.length, GROUPS_MAX);
  else {
    groups.forEach(({ name, schedulingPolicy }, index) => {
      const at = `spec.podGroups[${index}]`;
      errors.label(`${at}.name`, name);
      if (groups.findIndex((one) => one.name === name) < index) errors.duplicate(`${at}.name`, name);
      validatePolicy(schedulingPolicy, `${at}.policy`, errors);
    });
  }
  if (current?.spec.controllerRef)
    errors.immutable(controllerRef, current.spec.controllerRef, "controllerRef");
  if (current) errors.immutable(spec.podGroupTemplates, current.spec.podGroupTemplates, "podGroups");
  return errors.list;
}

function validatePolicy({ basic, gang }: PodGroupSchedulingPolicy, field: string, errors: FieldErrors): void {
  const oneOf = "exactly one of `basic`, `gang` is required";
  if (basic && gang) errors.invalid(field, "{`basic`, `gang`}", `${oneOf}, but multiple fields are set`);
  else if (!basic && !gang) errors.required(field, oneOf);
  else if (gang && gang.minCount <= 0) {
    errors.invalid(`${field}.gang.minCount`, gang.minCount, "must be greater than zero");
  }
}
