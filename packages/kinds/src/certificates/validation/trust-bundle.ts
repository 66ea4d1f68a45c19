/** Validation of ClusterTrustBundles: a bundle of a signer is named after it, and its entries are CAs. */
import { type FieldError, type KubernetesObject, stringIn } from "@quorate/object";
import { decodePem, isCaEntry, type PemBlock } from "@quorate/pki";
import { FieldErrors, type NameCheck, subdomainName } from "@quorate/schema";
import { validateSignerName } from "./signer-name.ts";

/** Bound: all certificates of a bundle together. */
const BUNDLE_BYTES_MAX = 1024 * 1024;
/** Bound: entries that are reported. */
const BAD_ENTRIES_MAX = 100;
const FIELD = "spec.trustBundle";
const OMITTED = "<value omitted>";

/** A name that begins with the signer's, whose slash is a colon; without a signer, one without a colon. */
export function trustBundleName(object: KubernetesObject): NameCheck {
  const signer = stringIn(object.spec, "signerName");
  return (name, isPrefix) => {
    if (signer === "") {
      if (name.includes(":")) return ['ClusterTrustBundle without signer name must not have ":" in its name'];
      return subdomainName(name, isPrefix);
    }
    const prefix = `${signer.replaceAll("/", ":")}:`;
    if (!name.startsWith(prefix)) {
      return [`ClusterTrustBundle for signerName ${signer} must be named with prefix ${prefix}`];
    }
    return subdomainName(name.slice(prefix.length), isPrefix);
  };
}

/** Field errors beyond the metadata. */
export function validateTrustBundle(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateSigner(object, errors);
  validateCertificates(stringIn(object.spec, "trustBundle"), errors);
  return errors.list;
}

/** Unchanged certificates are not parsed again. */
export function validateTrustBundleUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateSigner(next, errors);
  const bundle = stringIn(next.spec, "trustBundle");
  if (bundle !== stringIn(current.spec, "trustBundle")) validateCertificates(bundle, errors);
  const field = "spec.signerName";
  errors.immutable(stringIn(next.spec, "signerName"), stringIn(current.spec, "signerName"), field);
  return errors.list;
}

function validateSigner({ spec }: KubernetesObject, errors: FieldErrors): void {
  const signer = stringIn(spec, "signerName");
  if (signer !== "") validateSignerName(signer, "spec.signerName", errors);
}

function validateCertificates(bundle: string, errors: FieldErrors): void {
  if (Buffer.byteLength(bundle) > BUNDLE_BYTES_MAX) {
    errors.tooLong(FIELD, BUNDLE_BYTES_MAX);
    return;
  }
  const seen = new Map<string, number[]>();
  const before = errors.list.length;
  [...decodePem(bundle)].forEach((block, index) => {
    if (errors.list.length - before >= BAD_ENTRIES_MAX) return;
    const problem = problemOf(block, bundle.length);
    if (problem !== undefined) errors.invalid(FIELD, OMITTED, `entry ${index} ${problem}`);
    const entry = block.bytes.toString("latin1");
    if (seen.has(entry)) seen.get(entry)!.push(index);
    else seen.set(entry, [index]);
  });
  if (errors.list.length > before) return;
  if (seen.size === 0) errors.invalid(FIELD, OMITTED, "at least one trust anchor must be provided");
  for (const indices of seen.values()) {
    if (indices.length < 2) continue;
    errors.invalid(FIELD, OMITTED, `duplicate trust anchor (indices [${indices.join(" ")}])`);
  }
}

function problemOf(block: PemBlock, bundleBytes: number): string | undefined {
  const { type, hasHeaders } = block;
  if (type !== "CERTIFICATE") return `has bad block type: ${type}`;
  if (hasHeaders) return "has PEM block headers";
  try {
    return isCaEntry(block.bytes, bundleBytes) ? undefined : "does not have the CA bit set";
  } catch {
    return "does not parse as X.509";
  }
}
