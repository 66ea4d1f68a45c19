/**
 * What others need to check service account tokens by themselves: the issuer's discovery document and its
 * public keys.
 */
import type { ServiceAccountTokens } from "@quorate/auth";
import type { Routes } from "./fixed-routes.ts";

const KEYS_PATH = "/openid/v1/jwks";
/** Others may keep the documents for an hour. */
const CACHING = "public, max-age=3600";

/**
 * Adds both, where the issuer's name is one that others can look up; `address` is host:port under which the
 * keys are found.
 */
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
