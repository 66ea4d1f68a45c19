/** Validation of ClusterTrustBundles: a bundle of a signer is named after it, and its entries are CAs. */
import type { FieldError } from "@quorate/object";
import { decodePem, isCaEntry, type PemBlock } from "@quorate/pki";
import { FieldErrors, type NameCheck, subdomainName } from "@quorate/schema";
import type { ClusterTrustBundle } from "@quorate/schema/api/certificates/v1";
import { validateSignerName } from "./signer-name.ts";

/** Bound: all certificates of a bundle together. */
const BUNDLE_BYTES_MAX = 1024 * 1024;
/** Bound: entries that are reported. */
const BAD_ENTRIES_MAX = 100;
const FIELD = "spec.trustBundle";
const OMITTED = "<value omitted>";

/** A name that begins with the signer's, whose slash is a colon; without a signer, one without a colon. */
export function trustBundleName({ spec }: ClusterTrustBundle): NameCheck {
  const { signerName: signer = "" } = spec;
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

/** The signer is immutable. Unchanged certificates are not parsed again. */
export function validateTrustBundle(
  { spec }: ClusterTrustBundle,
  current: ClusterTrustBundle | undefined,
): FieldError[] {
  const errors = new FieldErrors();
  const { signerName = "", trustBundle } = spec;
  if (signerName !== "") validateSignerName(signerName, "spec.signerName", errors);
  if (trustBundle !== current?.spec.trustBundle) validateCertificates(trustBundle, errors);
  if (current) errors.immutable(signerName, current.spec.signerName ?? "", "spec.signerName");
  return errors.list;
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
