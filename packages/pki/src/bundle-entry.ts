/** Checks the certificates of a PEM bundle within a bounded time. */
import { parseCertificate } from "./certificate.ts";
import { nodeCertificateOf } from "./node-certificate.ts";

/** Bound: asn1js takes five to fifteen times as long as OpenSSL, and validation blocks the event loop. */
const EXACT_BUNDLE_BYTES_MAX = 128 * 1024;

/**
 * Whether an entry of a bundle of `bundleBytes` is a CA. Throws an Error if it is no certificate.
 *
 * Deviation: a large bundle is parsed by OpenSSL, which accepts some malformed extensions that Go refuses.
 */
export function isCaEntry(der: Buffer, bundleBytes: number): boolean {
  if (bundleBytes <= EXACT_BUNDLE_BYTES_MAX) return parseCertificate(der).isCa;
  try {
    const { raw, ca } = nodeCertificateOf(der);
    if (raw.equals(der)) return ca;
  } catch {
    // OpenSSL's message names its source files, not the fault.
  }
  throw new Error("x509: malformed certificate");
}
