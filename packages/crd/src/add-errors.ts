/** Limits the field errors of a CRD or custom resource: one request body can contain a million mistakes. */
import type { FieldError } from "@quorate/object";

/** Deviation: kube-apiserver reports all errors. */
export const CRD_ERRORS_MAX = 100;

/** Adds to `errors` as many of `more` as there is room for. */
export function addErrors(errors: FieldError[], more: readonly FieldError[]): void {
  for (let i = 0; i < more.length && errors.length < CRD_ERRORS_MAX; i++) errors.push(more[i]!);
}
