/** The 422 of an object that has failed validation. */
import { type FieldError, invalidObject, type KubernetesObject, type StatusError } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** Compat: an Event of events.k8s.io is reported as one of the core group. */
export function validationFailure(
  { group, kind }: ResourceTable,
  { metadata }: KubernetesObject,
  errors: readonly FieldError[],
): StatusError {
  return invalidObject({ group: group === "events.k8s.io" ? "" : group, kind }, metadata.name ?? "", errors);
}
