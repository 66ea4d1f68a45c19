/** Fetches a document of an OIDC issuer: discovery, JWKS or distributed claims. Bounded in time and size. */
import { messageOf } from "@quorate/base";
import type { Connect } from "./http/http-proxy.ts";
import { WebhookClient } from "./webhook-client.ts";

/** How an issuer is reached. */
export interface DocumentRoute {
  /** The CA bundle that verifies it, as PEM; the system's by default. */
  readonly authority?: string | undefined;
  /** Through the egress proxy; by default directly or through HTTPS_PROXY. */
  readonly connect?: Connect | undefined;
}

/** Bound: the time and size of one response. */
const LIMITS = { timeoutMs: 30_000, responseBytesMax: 1 << 20, returnsRedirects: true };
const REDIRECTS_MAX = 10;

/**
 * The body at an https URL; rejects with an Error that names the URL. Unlike a webhook, an issuer may
 * redirect to any https server. Safety: the bearer token is sent only to the URL's host and its subdomains.
 */
export async function getDocument(url: string, route: DocumentRoute, token?: string): Promise<string> {
  let target = url;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const isOwn = `.${new URL(target).hostname}`.endsWith(`.${new URL(url).hostname}`);
    const { status, headers, body } = await get(target, route, isOwn ? token : undefined).catch((cause) => {
      throw new Error(`Get "${target}": ${messageOf(cause)}`, { cause });
    });
    if (status === 200) return body.toString();
    const location = headers.get("location");
    if (location === undefined || status < 300 || status > 399) {
      throw new Error(
        `Get "${target}": the server responded with ${status}: ${body.toString().slice(0, 200)}`,
      );
    }
    target = new URL(location, target).href;
  }
  throw new Error(`Get "${url}": stopped after ${REDIRECTS_MAX} redirects`);
}

/** On a connection of its own: documents are fetched every few minutes at most. */
async function get(url: string, { authority: ca, connect }: DocumentRoute, token: string | undefined) {
  const parsed = new URL(url);
  if (parsed.protocol !== "https:") throw new Error("it is not an https URL");
  const [username, password] = [parsed.username, parsed.password].map(decodeURIComponent);
  const endpoint = { url, ca, token, username, password };
  const client = new WebhookClient(endpoint, undefined, connect);
  return client.exchange(undefined, LIMITS).finally(() => client.close());
}
