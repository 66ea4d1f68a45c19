/**
 * A CA bundle, and whether a client's chain leads to it. TLS verifies with all CAs of a port at once; here
 * the CAs of users are distinguished from those of front proxies, which may assert any user.
 */
import type { X509Certificate } from "node:crypto";
import { decodePem, nodeCertificateOf } from "@quorate/pki";

/** A bundle of CAs. */
export class CaBundle {
  readonly #authorities: readonly X509Certificate[];

  /** `pem` may have several; blocks that are not certificates are ignored. */
  constructor(pem: string) {
    this.#authorities = [...decodePem(pem.replaceAll("\ufeff", ""))].flatMap(({ bytes }) => {
      try {
        return [nodeCertificateOf(bytes)];
      } catch {
        return [];
      }
    });
  }

  /**
   * Whether signatures lead from `chain[0]` through the following certificates to one of the CAs. `isValid`
   * evaluates each such path, from the leaf to the CA; only signatures and names are checked here.
   */
  verifies(
    chain: readonly X509Certificate[],
    isValid: (path: readonly X509Certificate[]) => boolean,
  ): boolean {
    const path: X509Certificate[] = [];
    for (const [index, certificate] of chain.entries()) {
      if (index > 0 && !(certificate.ca && hasSigned(certificate, chain[index - 1]!))) return false;
      path.push(certificate);
      const isTrusted = this.#authorities.some((ca) =>
        ca.raw.equals(certificate.raw) ? isValid(path) : hasSigned(ca, certificate) && isValid([...path, ca]),
      );
      if (isTrusted) return true;
    }
    return false;
  }
}

function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  } catch {
    // A client may send a key that OpenSSL can't load.
    return false;
  }
}
