/** Findings about definitions and their objects are bounded: a body can hold a million faults. */
import type { FieldError } from "@quorate/object";

/** Deviation: the reference tells of all. */
export const FINDINGS_MAX = 100;

/** Adds to `errors` as many of `more` as there is room for. */
export function addFindings(errors: FieldError[], more: readonly FieldError[]): void {
  for (let i = 0; i < more.length && errors.length < FINDINGS_MAX; i++) errors.push(more[i]!);
}
