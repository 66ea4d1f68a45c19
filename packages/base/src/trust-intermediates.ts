/**
 * Go trusts every CA in a bundle, OpenSSL only the self-signed ones. Node has the option
 * `allowPartialTrustChain` for that (since 20.18), but its servers do not pass it on to their context.
 */

interface ServerInside {
  readonly _sharedCreds?: { readonly context: { setAllowPartialTrustChain?(): void } };
}

/** Holds for the context that a TLS server has now: call it again after `setSecureContext`. */
export function trustIntermediates(server: object): void {
  (server as ServerInside)._sharedCreds?.context.setAllowPartialTrustChain?.();
}
