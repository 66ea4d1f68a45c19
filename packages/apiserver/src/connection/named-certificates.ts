/**
 * SNI certificates (--tls-sni-cert-key). As in kube-apiserver, an explicit name wins over one taken from a
 * certificate, an exact name over a wildcard, and an earlier certificate over a later one.
 */
import type { SecureContext } from "node:tls";

/** A certificate with its names, as PEM. */
export interface NamedCertificate {
  readonly cert: string;
  readonly key: string;
  /** `*.example.com` matches one leading label. */
  readonly names: readonly string[];
  /** The names were given explicitly, not taken from the certificate. */
  readonly isExplicit: boolean;
}

/** The contexts of all names. */
export class NamedCertificates {
  readonly #byName = new Map<string, SecureContext>();

  constructor(
    certificates: readonly NamedCertificate[],
    contextOf: (certificate: NamedCertificate) => SecureContext,
  ) {
    const found = certificates.map((certificate) => ({ ...certificate, context: contextOf(certificate) }));
    const inOrder = [...found.filter((one) => one.isExplicit), ...found.filter((one) => !one.isExplicit)];
    for (const { names, context } of inOrder) {
      for (const name of names) {
        const key = name.toLowerCase();
        if (!this.#byName.has(key)) this.#byName.set(key, context);
      }
    }
  }

  /** Undefined if the default serving certificate applies. */
  find(name: string): SecureContext | undefined {
    const wanted = name.toLowerCase();
    return this.#byName.get(wanted) ?? this.#byName.get(wanted.replace(/^[^.]*/, "*"));
  }
}
