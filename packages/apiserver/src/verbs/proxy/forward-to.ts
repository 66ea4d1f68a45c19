/** Forwards a request for a proxy subresource to the server that it means. */

import { hostPort } from "../../proxy/backend-address.ts";
import { forward } from "../../proxy/forward.ts";
import { rewriteLinks } from "../../proxy/page-links.ts";
import type { ResourceRequest } from "../../resource-request.ts";
import { proxiedPath } from "./proxied-name.ts";

/** Where a request goes. */
export interface ProxyTarget {
  readonly scheme: "" | "http" | "https";
  readonly host: string;
  readonly port: number;
}

const ROOT_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD"]);

/**
 * Compat: certificates are not checked, as a pod can't have one for its address. Who asks for no path is sent
 * to `/`, so that relative links work.
 */
export async function forwardTo(
  request: ResourceRequest,
  { scheme, ...address }: ProxyTarget,
): Promise<void> {
  const { exchange, api } = request;
  const { prefix, path, query } = proxiedPath(request);
  if (path === "" && ROOT_METHODS.has(exchange.method) && exchange.request.upgradesTo === undefined) {
    exchange.answerEmpty(301, { location: `${prefix}/${query}` });
    return;
  }
  const tls = { skipsVerification: true };
  const backend = api.backends.of({ ...address, tls: scheme === "https" ? tls : undefined });
  const source = { prefix, hosts: [hostPort(address), exchange.headers.host] };
  await forward(exchange, backend, {
    path: `${path || "/"}${query}`,
    headers: { "x-forwarded-uri": `${prefix}${path}` },
    rewrite: (answer) => rewriteLinks(answer, source),
  });
}
