/** Validation of CertificateSigningRequests. The request is parsed on create only: the spec never changes. */

import { messageOf } from "@quorate/base";
import {
  type FieldError,
  goQuote,
  hasField,
  type KubernetesObject,
  numberIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { decodePem, isCaEntry, parsePemCertificateRequest, verifySignature } from "@quorate/pki";
import { FieldErrors } from "@quorate/schema";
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
const EXPIRATION_SECONDS_MIN = 600;

/** Field errors of a new request, whose signature must prove that the requester holds the key. */
export function validateCertificateRequest(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = object;
  const request = stringIn(spec, "request");
  try {
    const parsed = parsePemCertificateRequest(Buffer.from(request, "base64"));
    verifySignature(parsed, parsed.publicKey);
  } catch (error) {
    errors.invalid("spec.request", request, messageOf(error));
  }
  const usages = stringsIn(spec, "usages");
  if (usages.length === 0) errors.required("spec.usages");
  const seen = new Set<string>();
  usages.forEach((usage, index) => {
    if (!USAGES.includes(usage)) errors.notSupported(`spec.usages[${index}]`, usage, USAGES);
    if (seen.has(usage)) errors.duplicate(`spec.usages[${index}]`, usage);
    seen.add(usage);
  });
  validateRequestedSigner(stringIn(spec, "signerName"), errors);
  const seconds = numberIn(spec, "expirationSeconds");
  if (hasField(spec, "expirationSeconds") && seconds < EXPIRATION_SECONDS_MIN) {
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
  next: KubernetesObject,
  current: KubernetesObject,
  subresource: string,
): FieldError[] {
  const errors = new FieldErrors();
  const before = stringIn(current.status, "certificate");
  const now = stringIn(next.status, "certificate");
  if (subresource === "approval") {
    if (now !== before) errors.forbidden("status.certificate", "updates may not set certificate content");
  } else if (before !== "" && now !== before) {
    errors.forbidden("status.certificate", "updates may not modify existing certificate content");
  }
  if (now !== before) validateIssued(now, errors);
  for (const type of ["Approved", "Denied", "Failed"]) {
    const old = objectsIn(current.status, "conditions").filter((item) => item.type === type).length;
    const given = objectsIn(next.status, "conditions").filter((item) => item.type === type).length;
    if (given < old) {
      const text = `updates may not remove a condition of type "${type}"`;
      errors.forbidden("status.conditions", text);
    }
    if (given > old && subresource === "status" && type !== "Failed") {
      errors.forbidden("status.conditions", `updates may not add a condition of type "${type}"`);
    }
  }
  validateConditions(next, current, errors);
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

function validateConditions(request: KubernetesObject, current: KubernetesObject, errors: FieldErrors): void {
  const stored = new Map(objectsIn(current.status, "conditions").map(({ type, status }) => [type, status]));
  const types = new Set<string>();
  objectsIn(request.status, "conditions").forEach((condition, index) => {
    const at = `status.conditions[${index}]`;
    const type = stringIn(condition, "type");
    const status = stringIn(condition, "status");
    if (type === "") errors.required(`${at}.type`);
    if (status === "") errors.required(`${at}.status`);
    else if (["Approved", "Denied", "Failed"].includes(type) && status !== "True") {
      errors.notSupported(`${at}.status`, status, ["True"]);
    } else if (!CONDITION_STATUSES.includes(status) && stored.get(type) !== status) {
      errors.notSupported(`${at}.status`, status, CONDITION_STATUSES);
    }
    if (types.has(type)) errors.duplicate(`${at}.type`, type);
    types.add(type);
  });
  if (types.has("Approved") && types.has("Denied")) {
    errors.invalid("status.conditions", "Denied", "Approved and Denied conditions are mutually exclusive");
  }
}
