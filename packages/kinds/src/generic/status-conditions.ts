/** The status validation of kinds whose only hand-written rules are those of their conditions. */
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Condition } from "@quorate/schema/api/meta/v1";
import { validateConditions } from "./validation.ts";

/** Validates `status.conditions`. */
export function validateStatusConditions({ status }: { status: { conditions?: Condition[] } }): FieldError[] {
  const errors = new FieldErrors();
  validateConditions(status, "status", errors);
  return errors.list;
}
