/** Which errors justify a retry against a newer state of the object. */
import { StatusError } from "@quorate/object";

/**
 * Whether the error rejects the object's state. A store failure does not: its write may have been applied.
 */
export function isRejection(error: unknown): error is StatusError {
  return error instanceof StatusError && error.status.code < 500;
}
