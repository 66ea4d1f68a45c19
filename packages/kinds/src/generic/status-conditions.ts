/** The status validation of kinds whose only hand-written rules are those of their conditions. */
import type { FieldError } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { Condition } from "@quorate/schema/api/meta/v1";
import { type Gated, validateConditions } from "./validation.ts";

/** Validates `status.conditions`. */
export function validateStatusConditions(
  { status }: { status: { conditions?: Condition[] } },
  _current: unknown,
  context: Gated,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  validateConditions(status, "status", errors);
  return errors.list;
}
