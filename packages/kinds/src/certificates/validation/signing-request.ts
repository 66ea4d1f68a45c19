/** Validation of CertificateSigningRequests. The request is parsed on create only: the spec never changes. */

import { messageOf } from "@quorate/base";
import { type FieldError, goQuote } from "@quorate/object";
import { decodePem, isCaEntry, parsePemCertificateRequest, verifySignature } from "@quorate/pki";
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition as Condition,
} from "@quorate/schema/api/certificates/v1";
import { validateSignerName } from "./signer-name.ts";

const USAGES = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
  "decipher only",
  "digital signature",
  "email protection",
  "encipher only",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "key agreement",
  "key encipherment",
  "microsoft sgc",
  "netscape sgc",
  "ocsp signing",
  "s/mime",
  "server auth",
  "signing",
  "timestamping",
];
const CONDITION_STATUSES = ["False", "True", "Unknown"];
/** These conditions are always True, and can't be removed. */
const FINAL_TYPES = ["Approved", "Denied", "Failed"];
const EXPIRATION_SECONDS_MIN = 600;

/** Field errors of a new request, whose signature must prove that the requester holds the key. */
export function validateCertificateRequest({ spec }: CertificateSigningRequest): FieldError[] {
  const errors = new FieldErrors();
  const { request, usages = [], signerName, expirationSeconds: seconds } = spec;
  try {
    const parsed = parsePemCertificateRequest(Buffer.from(request ?? "", "base64"));
    verifySignature(parsed, parsed.publicKey);
  } catch (error) {
    errors.invalid("spec.request", request, messageOf(error));
  }
  if (usages.length === 0) errors.required("spec.usages");
  const seen = new Set<string>();
  usages.forEach((usage, index) => {
    if (!USAGES.includes(usage)) errors.notSupported(`spec.usages[${index}]`, usage, USAGES);
    if (seen.has(usage)) errors.duplicate(`spec.usages[${index}]`, usage);
    seen.add(usage);
  });
  validateRequestedSigner(signerName, errors);
  if (seconds !== undefined && seconds < EXPIRATION_SECONDS_MIN) {
    const text = "may not specify a duration less than 600 seconds (10 minutes)";
    errors.invalid("spec.expirationSeconds", seconds, text);
  }
  return errors.list;
}

function validateRequestedSigner(signer: string, errors: FieldErrors): void {
  const field = "spec.signerName";
  if (signer === "kubernetes.io/legacy-unknown") {
    errors.invalid(field, signer, "the legacy signerName is not allowed via this API version");
  } else validateSignerName(signer, field, errors);
}

/** Approvals change only through the approval subresource, certificates only through status. */
export function validateCertificateSubresource(
  { status: { conditions = [], certificate = "" } }: CertificateSigningRequest,
  { status: { conditions: old = [], certificate: oldCertificate = "" } }: CertificateSigningRequest,
  { subresource }: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  validateConditions(conditions, errors);
  if (certificate !== oldCertificate) validateIssued(certificate, errors);
  const countOf = (list: readonly Condition[], type: string) =>
    list.filter((one) => one.type === type).length;
  const growthOf = (type: string) => countOf(conditions, type) - countOf(old, type);
  for (const type of FINAL_TYPES.filter((one) => growthOf(one) < 0)) {
    errors.forbidden("status.conditions", `updates may not remove a condition of type "${type}"`);
  }
  for (const type of subresource === "approval" ? [] : ["Approved", "Denied"]) {
    if (growthOf(type) > 0)
      errors.forbidden("status.conditions", `updates may not add a condition of type "${type}"`);
  }
  if (oldCertificate !== "" && certificate !== oldCertificate) {
    errors.forbidden("status.certificate", "updates may not modify existing certificate content");
  }
  return errors.list;
}

/** The issued PEM contains only certificates. */
function validateIssued(certificate: string, errors: FieldErrors): void {
  if (certificate === "") return;
  try {
    const pem = Buffer.from(certificate, "base64").toString("latin1");
    const blocks = [...decodePem(pem)];
    if (blocks.length === 0) throw new Error("must contain at least one CERTIFICATE PEM block");
    for (const { type, hasHeaders, bytes } of blocks) {
      if (type !== "CERTIFICATE")
        throw new Error(`only CERTIFICATE PEM blocks are allowed, found ${goQuote(type)}`);
      if (hasHeaders) throw new Error("no PEM block headers are permitted");
      if (bytes.length === 0) throw new Error("found CERTIFICATE PEM block containing 0 certificates");
      isCaEntry(bytes, pem.length);
    }
  } catch (error) {
    errors.invalid("status.certificate", "<certificate data>", messageOf(error));
  }
}

function validateConditions(conditions: readonly Condition[], errors: FieldErrors): void {
  const types = new Set<string>();
  conditions.forEach((condition, index) => {
    const at = `status.conditions[${index}]`;
    const { type } = condition;
    if (type === "") errors.required(`${at}.type`);
    errors.oneOf(condition, "status", at, FINAL_TYPES.includes(type) ? ["True"] : CONDITION_STATUSES);
    if ((type === "Approved" && types.has("Denied")) || (type === "Denied" && types.has("Approved"))) {
      errors.invalid("status.conditions", type, "Approved and Denied conditions are mutually exclusive");
    }
    if (types.has(type)) errors.duplicate(`${at}.type`, type);
    types.add(type);
  });
}
