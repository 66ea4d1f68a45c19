/**
 * Go believes every authority of a bundle, OpenSSL only those that have signed themselves. Node has the
 * option `allowPartialTrustChain` for that (since 20.18), but its servers do not pass it on to their context.
 */
import type { SecureContext, Server } from "node:tls";

/** Holds for the context that `server` has now: call it again after `setSecureContext`. */
export function trustIntermediates(server: Server): void {
  (server as { _sharedCreds?: SecureContext })._sharedCreds?.context.setAllowPartialTrustChain?.();
}
