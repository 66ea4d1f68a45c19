/** Validation of a TokenRequest's spec. */

import type { FeatureGates } from "@quorate/base/feature-gates";
import { checkDns1123Subdomain, type FieldError, invalid, notSupported } from "@quorate/object";
import type { BoundObjectReference, TokenRequestSpec } from "@quorate/schema/api/authentication/v1";

const SECONDS_MIN = 600;
const SECONDS_MAX = 2 ** 32;
const API_GROUPS = "admissionReviewAPIGroups";

/** Attestations go with a binding to a webhook configuration, and only with that. */
export function tokenRequestErrors(spec: TokenRequestSpec, gates: FeatureGates): FieldError[] {
  const { audiences, attestations, boundObjectRef } = spec;
  const seconds = spec.expirationSeconds ?? 0;
  const isForWebhook = gates.hasChange("WebhookBoundTokens") && isWebhookConfiguration(boundObjectRef ?? {});
  if (attestations && !isForWebhook) {
    const why = "attestations may only be specified with a webhook bound object reference";
    return [invalid("spec.attestations", attestations, why)];
  }
  const errors: FieldError[] = [];
  const rejectSeconds = (what: string) =>
    errors.push(invalid("spec.expirationSeconds", seconds, `may not specify a duration ${what}`));
  if (seconds < SECONDS_MIN) rejectSeconds("less than 10 minutes");
  if (seconds > SECONDS_MAX) rejectSeconds("larger than 2^32 seconds");
  if (!isForWebhook) return errors;
  if (audiences?.length !== 1) {
    errors.push(invalid("spec.audiences", audiences, "must be length 1 when bound to a webhook config"));
  }
  return [...errors, ...attestationErrors(attestations)];
}

function isWebhookConfiguration({ apiVersion, kind }: BoundObjectReference): boolean {
  const isKind = kind === "ValidatingWebhookConfiguration" || kind === "MutatingWebhookConfiguration";
  return isKind && apiVersion === "admissionregistration.k8s.io/v1";
}

function attestationErrors(attestations: TokenRequestSpec["attestations"]): FieldError[] {
  const [first, ...others] = Object.entries(attestations ?? {});
  if (!first || others.length > 0) {
    const why = `webhook bound requests require exactly one ${API_GROUPS} attestation`;
    return [invalid("spec.attestations", attestations ?? null, why)];
  }
  const [key, groups] = first;
  const field = `spec.attestations[${key}]`;
  if (key !== API_GROUPS) return [notSupported(field, key, [API_GROUPS])];
  if (groups?.length !== 1) return [invalid(field, groups, "must specify a single value")];
  const [group = ""] = groups;
  if (group === "") return [invalid(`${field}[0]`, group, "may not be an empty string")];
  const found = group === "*" ? [] : checkDns1123Subdomain(group);
  return found.map((why) => invalid(`${field}[0]`, group, `must specify a valid API Group: ${why}`));
}
