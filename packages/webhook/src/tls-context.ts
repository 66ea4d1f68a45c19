/** TLS contexts for outgoing connections. Without a CA bundle, Node's and the system's CAs are trusted. */
import * as tls from "node:tls";

let known: tls.SecureContext | undefined;

/** The context that trusts the system's CAs. */
export function systemContext(): tls.SecureContext {
  // Cached: creating it takes a tenth of a second.
  known ??= contextOf({});
  return known;
}

/** The CA bundle, and the client certificate for mTLS, as PEM. */
export interface ContextMaterial {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** A context with a client certificate or a custom CA bundle. */
export function contextOf({ ca, cert, key }: ContextMaterial): tls.SecureContext {
  return tls.createSecureContext({
    ca: ca ?? systemCas(),
    cert,
    key,
    // Compat: a caBundle may hold the server's own certificate without its issuer.
    allowPartialTrustChain: true,
  });
}

/** Undefined if this Node can't list them; it then uses its bundled CAs. */
function systemCas(): string[] | undefined {
  // Node 20 does not have it.
  const { getCACertificates: find } = tls as {
    readonly getCACertificates?: (type: "default" | "system") => readonly string[];
  };
  return find && [...new Set([...find("default"), ...find("system")])];
}
