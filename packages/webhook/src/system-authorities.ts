/** Whose certificates are believed where no authority was named: those of Node, and those of this machine. */
import * as tls from "node:tls";

let known: tls.SecureContext | undefined;

/** What connections to such servers are made with. */
export function systemContext(): tls.SecureContext {
  // Made once for all: that takes a tenth of a second.
  known ??= contextOf({});
  return known;
}

/** PEM texts: who vouches for a server, and what it is shown. */
export interface ContextMaterial {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** The same for servers that are shown a certificate, or have an authority of their own. */
export function contextOf({ ca, cert, key }: ContextMaterial): tls.SecureContext {
  return tls.createSecureContext({
    ca: ca ?? systemAuthorities(),
    cert,
    key,
    // Compat: a caBundle may hold the server's own certificate, signed by somebody who is not in it.
    allowPartialTrustChain: true,
  });
}

/** Undefined where this Node can't tell, and goes by its own. */
function systemAuthorities(): string[] | undefined {
  // Node 20 does not have it.
  const { getCACertificates: find } = tls as {
    readonly getCACertificates?: (type: "default" | "system") => readonly string[];
  };
  return find && [...new Set([...find("default"), ...find("system")])];
}
