/**
 * Service account issuer discovery: the OIDC discovery document and the JWKS, with which other services
 * verify service account tokens.
 */
import type { ServiceAccountTokens } from "@quorate/auth";
import type { Routes } from "./fixed-routes.ts";

const KEYS_PATH = "/openid/v1/jwks";
/** Clients may cache the documents for an hour. */
const CACHING = "public, max-age=3600";

/** Adds both routes if the issuer is a resolvable URL; `address` is the host:port that serves the keys. */
export function addOpenId(router: Routes, tokens: ServiceAccountTokens, address: () => string): void {
  if (!tokens.isDiscoverable) return;
  router.get("/.well-known/openid-configuration", (ctx) => {
    ctx.set({ "content-type": "application/json", "cache-control": CACHING });
    ctx.body = JSON.stringify(tokens.discovery(`https://${address()}${KEYS_PATH}`));
  });
  router.get(KEYS_PATH, (ctx) => {
    ctx.set({ "content-type": "application/jwk-set+json", "cache-control": CACHING });
    ctx.body = JSON.stringify(tokens.keySet());
  });
}
