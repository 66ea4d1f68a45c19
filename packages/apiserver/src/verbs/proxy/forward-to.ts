/** Forwards a request for a proxy subresource to its backend. */

import type { JsonObject } from "@quorate/object";
import { hostPort } from "@quorate/webhook";
import type { Exchange } from "../../exchange.ts";
import { forward } from "../../proxy/forward.ts";
import { rewriteLinks } from "../../proxy/page-links.ts";
import type { ResourceRequest } from "../../resource-request.ts";
import { type ProxiedPath, proxiedPath } from "./proxied-path.ts";

/** Where a request goes. */
export interface ProxyTarget {
  readonly scheme: "" | "http" | "https";
  readonly host: string;
  readonly port: number;
}

const ROOT_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD"]);

/** Redirects a GET without a path to `/`, so that relative links work; false for all other requests. */
export function redirectToRoot(exchange: Exchange, { prefix, path, query }: ProxiedPath): boolean {
  if (path !== "" || !ROOT_METHODS.has(exchange.method) || exchange.request.upgradesTo !== undefined)
    return false;
  exchange.respondEmpty(301, { location: `${prefix}/${query}` });
  return true;
}

/** `options` are the admitted ones. Compat: certificates are not checked, as no pod has one for its IP. */
export async function forwardTo(
  request: ResourceRequest,
  options: JsonObject,
  { scheme, ...address }: ProxyTarget,
): Promise<void> {
  const { exchange, api } = request;
  const url = proxiedPath(request, options);
  if (redirectToRoot(exchange, url)) return;
  const { prefix, path, query } = url;
  const tls = { skipsVerification: true };
  const backend = api.backends.of({ ...address, tls: scheme === "https" ? tls : undefined });
  const source = { prefix, hosts: [hostPort(address), exchange.headers.host] };
  await forward(exchange, backend, {
    path: `${path || "/"}${query}`,
    headers: { "x-forwarded-uri": `${prefix}${path}` },
    rewrite: (response) => rewriteLinks(response, source),
  });
}
