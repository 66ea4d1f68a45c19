/** Validation of ControllerRevisions. */
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { ControllerRevision } from "@quorate/schema/api/apps/v1";

/** The data is a JSON object, and immutable. */
export function validateControllerRevision(
  { revision, data }: ControllerRevision,
  current: ControllerRevision | undefined,
): FieldError[] {
  const errors = new FieldErrors();
  if (revision < 0) errors.invalid("revision", revision, "must be greater than or equal to 0");
  if (current) errors.immutable(data, current.data, "data");
  else if (data === null) errors.required("data", "data is mandatory");
  else if (typeof data !== "object" || Array.isArray(data)) {
    errors.required("data", "data must be a valid JSON object");
  }
  return errors.list;
}
