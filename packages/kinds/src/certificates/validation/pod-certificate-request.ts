/** Validation of the spec of a PodCertificateRequest, which must prove that the kubelet holds the key. */
import { checkQualifiedName, type FieldError, omitted } from "@quorate/object";
import {
  type CertificateRequest,
  type PublicKey,
  parseCertificateRequest,
  parsePublicKey,
  provesPossession,
  verifySignature,
} from "@quorate/pki";
import { ANNOTATIONS_BYTES_MAX, FieldErrors } from "@quorate/schema";
import type { PodCertificateRequest, PodCertificateRequestSpec } from "@quorate/schema/api/certificates/v1";
import type { Gated } from "../../generic/validation.ts";
import { type BareKey, bareKeyOf } from "../conversion.ts";
import { validateSignerName } from "./signer-name.ts";

/** The shortest lifetime of a pod certificate. */
export const LIFETIME_SECONDS_MIN = 3600;
const DAY_SECONDS = 24 * 3600;
const UID_BYTES_MAX = 128;
const STUB_BYTES_MAX = 10 * 1024;
const STUB = "spec.stubPKCS10Request";
const PUBLIC_KEY = "spec.pkixPublicKey";
const IDENTITIES = [
  ["podName", "podUID"],
  ["serviceAccountName", "serviceAccountUID"],
  ["nodeName", "nodeUID"],
] as const;

/** The longest lifetime that may be requested from a signer: less for those of Kubernetes itself. */
export function lifetimeSecondsMax(signer: string): number {
  return /^([^/]*\.)?kubernetes\.io(\/|$)/.test(signer) ? DAY_SECONDS : 91 * DAY_SECONDS;
}

/** Annotations for a signer: domain-prefixed keys, and no larger than those of an object. */
export function validateUserAnnotations(
  annotations: Readonly<Record<string, string>>,
  field: string,
  errors: FieldErrors,
): void {
  let bytes = 0;
  for (const [key, value] of Object.entries(annotations)) {
    bytes += Buffer.byteLength(key) + Buffer.byteLength(value);
    if (key === "") errors.required(field);
    else errors.string(field, key.toLowerCase(), checkDomainPrefixedKey);
  }
  if (bytes > ANNOTATIONS_BYTES_MAX) errors.tooLong(field, ANNOTATIONS_BYTES_MAX);
}

function checkDomainPrefixedKey(key: string): string[] {
  const found = checkQualifiedName(key);
  return found.length > 0 || key.includes("/")
    ? found
    : ['must be a domain-prefixed key (such as "acme.io/foo")'];
}

/** Field errors of a new request. */
export function validatePodCertificateRequest(
  request: PodCertificateRequest,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors();
  const { spec } = request;
  const {
    signerName: signer,
    unverifiedUserAnnotations: annotations = {},
    maxExpirationSeconds: seconds,
  } = spec;
  validateSignerName(signer, "spec.signerName", errors);
  validateUserAnnotations(annotations, "spec.unverifiedUserAnnotations", errors);
  for (const [name, uid] of IDENTITIES) {
    errors.subdomain(`spec.${name}`, spec[name]);
    const bytes = Buffer.byteLength(spec[uid]);
    if (bytes === 0) errors.invalid(`spec.${uid}`, "", "must not be empty");
    if (bytes > UID_BYTES_MAX) errors.tooLong(`spec.${uid}`, UID_BYTES_MAX);
  }
  if (seconds === undefined) {
    errors.required("spec.maxExpirationSeconds", "must be set");
    return errors.list;
  }
  const max = lifetimeSecondsMax(signer);
  if (seconds < LIFETIME_SECONDS_MIN || seconds > max) {
    const detail = `must be in the range [${LIFETIME_SECONDS_MIN}, ${max}]`;
    errors.invalid("spec.maxExpirationSeconds", seconds, detail);
  }
  const bare = bareKeyOf(request);
  const given = [bare.pkixPublicKey, bare.proofOfPossession].filter(Boolean).length;
  if (!gates.hasChange("StubRequests") || (given === 2 && !spec.stubPKCS10Request)) {
    validateBareKey(bare, spec.podUID, errors);
  } else if (given === 0 && spec.stubPKCS10Request) validateStub(spec, errors);
  else {
    const detail = "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set";
    errors.invalid("spec", omitted, detail);
  }
  return errors.list;
}

/** The spec is immutable and not validated again. */
export function validatePodCertificateRequestUpdate(
  next: PodCertificateRequest,
  current: PodCertificateRequest,
): FieldError[] {
  const errors = new FieldErrors();
  errors.immutable({ ...next.spec, ...bareKeyOf(next) }, { ...current.spec, ...bareKeyOf(current) }, "spec");
  return errors.list;
}

/** The key that a certificate is requested for; undefined, with an error, if it can't be parsed. */
export function requestedKeyOf(request: PodCertificateRequest, errors: FieldErrors): PublicKey | undefined {
  const { spec } = request;
  return spec.stubPKCS10Request
    ? stubRequestOf(spec, errors)?.publicKey
    : publicKeyOf(bareKeyOf(request), errors);
}

function publicKeyOf({ pkixPublicKey = "" }: BareKey, errors: FieldErrors): PublicKey | undefined {
  try {
    return parsePublicKey(Buffer.from(pkixPublicKey, "base64"));
  } catch {
    errors.invalid(PUBLIC_KEY, pkixPublicKey, "must be a valid PKIX-serialized public key");
    return undefined;
  }
}

/** The proof is a signature of the pod's UID. */
function validateBareKey(bare: BareKey, podUid: string, errors: FieldErrors): void {
  for (const name of ["pkixPublicKey", "proofOfPossession"] as const) {
    if (Buffer.byteLength(bare[name] ?? "", "base64") <= STUB_BYTES_MAX) continue;
    errors.tooLong(`spec.${name}`, STUB_BYTES_MAX);
    return;
  }
  const key = publicKeyOf(bare, errors);
  if (!key || !validateKeyType(key, PUBLIC_KEY, errors)) return;
  if (provesPossession(key, Buffer.from(podUid), Buffer.from(bare.proofOfPossession ?? "", "base64"))) return;
  errors.invalid("spec.proofOfPossession", omitted, "could not verify proof-of-possession signature");
}

function stubRequestOf(spec: PodCertificateRequestSpec, errors: FieldErrors): CertificateRequest | undefined {
  try {
    return parseCertificateRequest(Buffer.from(spec.stubPKCS10Request ?? "", "base64"));
  } catch {
    errors.invalid(STUB, omitted, "must be a valid PKCS#10 CSR");
    return undefined;
  }
}

function validateStub(spec: PodCertificateRequestSpec, errors: FieldErrors): void {
  const bytes = Buffer.byteLength(spec.stubPKCS10Request ?? "", "base64");
  if (bytes > STUB_BYTES_MAX) {
    errors.tooLong(STUB, STUB_BYTES_MAX);
    return;
  }
  const request = stubRequestOf(spec, errors);
  if (!request || !validateKeyType(request.publicKey, STUB, errors)) return;
  try {
    verifySignature(request, request.publicKey);
  } catch {
    errors.invalid(STUB, omitted, "invalid signature");
  }
}

function validateKeyType({ type, bits }: PublicKey, field: string, errors: FieldErrors): boolean {
  const modulusBits = Math.ceil(bits / 8) * 8;
  if (type === "unknown") {
    errors.invalid(field, omitted, "unknown public key type; supported types are Ed25519, ECDSA, and RSA");
  } else if (type === "ecdsa" && bits < 256) {
    errors.invalid(field, `curve P-${bits}`, "elliptic public keys must use curve P256, P384, or P521");
  } else if (type === "rsa" && modulusBits !== 3072 && modulusBits !== 4096) {
    errors.invalid(field, `${modulusBits}-bit modulus`, "RSA keys must have modulus size 3072 or 4096");
  } else return true;
  return false;
}
