/** How policies reject: as `pods "x" is forbidden: ...`, with the reason of the rule or the policy. */

import { lookupTable } from "@quorate/base";
import { StatusError, type StatusReason } from "@quorate/object";
import type { AdmissionRequest } from "../admission.ts";
import { deny } from "../rejection.ts";
import type { StoredBinding, StoredPolicy } from "./stored-policy.ts";

/** What a validating policy rejects a request with. */
export interface Denial {
  readonly policy: StoredPolicy<unknown>;
  /** Absent where the policy itself can't be used. */
  readonly binding: StoredBinding | undefined;
  readonly message: string;
  readonly reason: string;
}

const CODES: Readonly<Record<string, number>> = lookupTable({
  Forbidden: 403,
  Invalid: 422,
  RequestEntityTooLarge: 413,
  Unauthorized: 401,
});

/** The response to a request that a ValidatingAdmissionPolicy rejects. */
export function rejectionOf(
  request: AdmissionRequest,
  { policy, binding, message, reason }: Denial,
): StatusError {
  const by = binding === undefined ? "" : ` with binding '${binding.name}'`;
  const text = `ValidatingAdmissionPolicy '${policy.name}'${by} denied request: ${message}`;
  const { status } = deny(request, text);
  return new StatusError({
    ...status,
    reason: reason as StatusReason,
    code: CODES[reason] ?? 422,
    details: { ...status.details, causes: [{ message: text }] },
  });
}

/** What kept a mutating policy from doing its work. */
export interface MutationError {
  readonly policy: StoredPolicy<unknown>;
  readonly binding: StoredBinding | undefined;
  readonly message: string;
  /** "" where the policy could not be set up. */
  readonly reason: "" | "Invalid";
}

/** The response to a request that mutating policies should have changed. Compat: always a 403. */
export function mutationRejection(request: AdmissionRequest, errors: readonly MutationError[]): StatusError {
  const causes = errors.map(({ policy, binding, message }) => {
    const by = binding === undefined ? `"${policy.name}"` : `'${policy.name}' with binding '${binding.name}'`;
    return { message: `policy ${by} denied request: ${message}` };
  });
  const { status } = deny(request, "admission request denied by policy");
  return new StatusError({
    ...status,
    message: causes[0]!.message,
    reason: errors[0]!.reason || "Forbidden",
    details: { ...status.details, causes },
  });
}
