/**
 * Validation of the status of a PodCertificateRequest: it is written once, as Issued, Denied or Failed, and
 * an issued certificate is for the requested key and lifetime. Who may write it is checked in admission.
 */

import type { FeatureGates } from "@quorate/base/feature-gates";
import { type FieldError, omitted, semanticEqual } from "@quorate/object";
import { type Certificate, decodePem, maybeParseCertificate } from "@quorate/pki";
import { FieldErrors } from "@quorate/schema";
import type { PodCertificateRequest, PodCertificateRequestStatus } from "@quorate/schema/api/certificates/v1";
import { validateConditions } from "../../generic/validation.ts";
import { LIFETIME_SECONDS_MIN, requestedKeyOf } from "./pod-certificate-request.ts";

const OUTCOMES = ["Issued", "Denied", "Failed"];
const CHAIN = "status.certificateChain";
const CHAIN_BYTES_MAX = 100 * 1024;
const CLOCK_SKEW_MS = 5 * 60_000;
const REFRESH_MARGIN_MS = 10 * 60_000;
const ATOMS = String.raw`[\w!#$%&'*+/=?^\x60{|}~-]+(?:\.[\w!#$%&'*+/=?^\x60{|}~-]+)*`;
/** The addr-spec of RFC 5322. */
const EMAIL_ADDRESS = new RegExp(
  String.raw`^(?:${ATOMS}|"(?:[^"\\]|\\.)+")@(?:${ATOMS}|\[[0-9a-fA-F.:]+\])$`,
);

type TimeField = "notBefore" | "notAfter" | "beginRefreshAt";

function outcomeOf({ conditions = [] }: PodCertificateRequestStatus): string | undefined {
  return OUTCOMES.find((type) => conditions.some((one) => one.type === type && one.status === "True"));
}

/** Field errors of a write of the status at the time `nowMs`. */
export function validatePodCertificateStatus(
  { status }: PodCertificateRequest,
  current: PodCertificateRequest,
  nowMs: number,
  gates: FeatureGates,
): FieldError[] {
  const errors = new FieldErrors(gates);
  const stored = current.status;
  if (semanticEqual(status, stored)) return [];
  validateOutcomes(status, errors);
  validateConditions(status, "status", errors);
  if (errors.list.length > 0) return errors.list;
  const outcome = outcomeOf(status);
  const reject = (detail: string) => errors.invalid("status", omitted, detail);
  if (outcomeOf(stored)) reject("immutable after PodCertificateRequest is issued, denied, or failed");
  else if (!outcome) reject('status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  else if (outcome === "Issued") validateIssued(current, status, nowMs, errors);
  else if (!semanticEqual(status, { conditions: status.conditions })) {
    reject("non-condition status fields must be empty when denying or failing the PodCertificateRequest");
  }
  return errors.list;
}

function validateOutcomes(status: PodCertificateRequestStatus, errors: FieldErrors): void {
  let count = 0;
  status.conditions?.forEach((condition, index) => {
    const at = `status.conditions${errors.gates.hasChange("MorePreciseErrors") ? "" : "."}[${index}]`;
    const { type } = condition;
    if (!OUTCOMES.includes(type)) {
      errors.notSupported(`${at}.type`, type, OUTCOMES);
      return;
    }
    if (++count > 1) {
      const detail = 'There may be at most one condition with type "Issued", "Denied", or "Failed"';
      errors.invalid(`${at}.type`, type, detail);
    }
    if (condition.status !== "True") errors.notSupported(`${at}.status`, condition.status, ["True"]);
  });
}

function validateIssued(
  request: PodCertificateRequest,
  status: PodCertificateRequestStatus,
  nowMs: number,
  errors: FieldErrors,
): void {
  const { certificateChain: chain = "" } = status;
  if (Buffer.byteLength(chain) > CHAIN_BYTES_MAX) {
    errors.tooLong(CHAIN, CHAIN_BYTES_MAX);
    return;
  }
  const leaf = leafOf(chain);
  if (typeof leaf === "string") {
    errors.invalid(CHAIN, chain, leaf);
    return;
  }
  validateNames(leaf, errors);
  const key = requestedKeyOf(request, errors);
  if (!key) return;
  if (!key.der.equals(leaf.publicKey.der)) {
    errors.invalid(CHAIN, chain, "leaf certificate was not issued to the requested public key");
    return;
  }
  for (const [field, detail] of [
    ["notBefore", "consistent with the issued certificate"],
    ["notAfter", "consistent with the issued certificate"],
    ["beginRefreshAt", "in the range [notbefore+10min, notafter-10min]"],
  ] as const) {
    if (!status[field]) errors.required(`status.${field}`, `must be present and ${detail}`);
  }
  if (errors.list.length > 0) return;
  const problem = timeProblem(leaf, status, request.spec.maxExpirationSeconds ?? 0, nowMs);
  if (!problem) {
    errors.string(CHAIN, chain, checkIntermediates);
    return;
  }
  const [field, detail] = problem;
  const lifetimeNs = (leaf.notAfterMs - leaf.notBeforeMs) * 1e6;
  errors.invalid(`status.${field}`, field === "certificateChain" ? lifetimeNs : status[field], detail);
}

/** The first certificate, or what is wrong with it. */
function leafOf(chain: string): Certificate | string {
  const [block] = decodePem(chain);
  if (!block) return "issued certificate chain must contain at least one certificate";
  if (block.type !== "CERTIFICATE")
    return "issued certificate chain must consist entirely of CERTIFICATE PEM blocks";
  return maybeParseCertificate(block.bytes) ?? "leaf certificate does not parse as valid X.509";
}

function checkIntermediates(chain: string): string[] {
  for (const { type, bytes } of [...decodePem(chain)].slice(1)) {
    // Compat: the spelling is kube-apiserver's.
    if (type !== "CERTIFICATE")
      return ["issued certificate chain must consist entirely of CERTFICATE PEM blocks"];
    if (!maybeParseCertificate(bytes)) return ["intermediate certificate does not parse as valid X.509"];
  }
  return [];
}

function validateNames({ dnsNames, emailAddresses }: Certificate, errors: FieldErrors): void {
  for (const name of dnsNames) {
    if (name === "") errors.invalid(CHAIN, name, "leaf certificate should not contain empty DNSName");
    if (name.includes(".."))
      errors.invalid(CHAIN, name, "leaf certificate's DNSName should not contain '..'");
    if (name.startsWith(".") || name.endsWith(".")) {
      errors.invalid(CHAIN, name, "leaf certificate's DNSName should not start or end with '.'");
    }
  }
  for (const address of emailAddresses.filter((one) => !EMAIL_ADDRESS.test(one))) {
    errors.invalid(CHAIN, address, "leaf certificate should not contain invalid EmailAddress");
  }
}

function timeProblem(
  { notBeforeMs, notAfterMs }: Certificate,
  status: PodCertificateRequestStatus,
  secondsMax: number,
  nowMs: number,
): readonly [field: TimeField | "certificateChain", detail: string] | undefined {
  const timeOf = (field: TimeField) => Date.parse(status[field] ?? "");
  const seconds = (notAfterMs - notBeforeMs) / 1000;
  if (timeOf("notBefore") !== notBeforeMs) {
    return ["notBefore", "must be set to the NotBefore time encoded in the leaf certificate"];
  }
  if (Math.abs(notBeforeMs - nowMs) >= CLOCK_SKEW_MS) {
    return ["notBefore", "must be set to within 5 minutes of kube-apiserver's current time"];
  }
  if (timeOf("notAfter") !== notAfterMs) {
    return ["notAfter", "must be set to the NotAfter time encoded in the leaf certificate"];
  }
  if (seconds < LIFETIME_SECONDS_MIN)
    return ["certificateChain", "leaf certificate lifetime must be >= 1 hour"];
  if (seconds > secondsMax) {
    return [
      "certificateChain",
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${secondsMax})`,
    ];
  }
  if (timeOf("beginRefreshAt") < notBeforeMs + REFRESH_MARGIN_MS) {
    return ["beginRefreshAt", "must be at least 10 minutes after status.notBefore"];
  }
  if (timeOf("beginRefreshAt") > notAfterMs - REFRESH_MARGIN_MS) {
    return ["beginRefreshAt", "must be at least 10 minutes before status.notAfter"];
  }
  return undefined;
}
