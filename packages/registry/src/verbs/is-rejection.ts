/** Which errors justify a retry against a newer state of the object. */
import { hasCode } from "@quorate/base";
import { StatusError } from "@quorate/object";

/**
 * Whether the error rejects the object's state. A store failure does not: its write may have been applied.
 */
export function isRejection(error: unknown): error is StatusError {
  if (!(error instanceof StatusError)) return false;
  // Hooks and webhooks reject with a 500 too; that of the store has a Kv error as its cause.
  return error.status.code < 500 || (error.status.code === 500 && !hasCode(error.cause));
}
