/**
 * Go's rules for a client's certificate chain. OpenSSL also demands a key usage that allows signatures, a
 * Netscape type of "client", and RSA keys of 2048 bits; kube-apiserver does not, and its signers issue
 * certificates without them.
 */
import { type Certificate, parseCertificate } from "./certificate.ts";
import { Oid } from "./oid.ts";
import { isUsableKey } from "./signature.ts";

const MAY_BE_CRITICAL: ReadonlySet<string> = new Set([
  Oid.basicConstraints,
  Oid.keyUsage,
  Oid.extendedKeyUsage,
  Oid.subjectAltName,
  Oid.certificatePolicies,
  Oid.crlDistributionPoints,
]);
/** Safety: these are not evaluated here, so a chain with one of them is good only if OpenSSL accepts it. */
const CONSTRAINTS: readonly string[] = [Oid.nameConstraints, Oid.policyConstraints];

function allowsClients({ extendedKeyUsages: usages }: Certificate): boolean {
  return usages.length === 0 || usages.includes(Oid.clientAuth) || usages.includes(Oid.anyExtendedKeyUsage);
}

function isGoodAt(certificate: Certificate, index: number, isLast: boolean, nowMs: number): boolean {
  const { extensions, algorithm } = certificate;
  if (nowMs < certificate.notBeforeMs || nowMs > certificate.notAfterMs) return false;
  if (!allowsClients(certificate) || !isUsableKey(certificate.publicKey)) return false;
  for (const [id, { isCritical }] of extensions) {
    if (CONSTRAINTS.includes(id) || (isCritical && !MAY_BE_CRITICAL.has(id))) return false;
  }
  if (!isLast && (algorithm === undefined || algorithm.hash === "sha1")) return false;
  if (index === 0) return true;
  const isCa = certificate.isCa || (isLast && certificate.version < 3);
  return isCa && index - 1 <= certificate.pathLengthMax;
}

/**
 * Whether a chain may authenticate a client. `chain` is DER, from the leaf to a trusted certificate; the
 * caller has verified that each was issued and signed by the next.
 */
export function isValidClientChain(chain: readonly Buffer[], nowMs: number): boolean {
  return chain.every((der, index) => {
    try {
      return isGoodAt(parseCertificate(der), index, index === chain.length - 1, nowMs);
    } catch {
      return false;
    }
  });
}
