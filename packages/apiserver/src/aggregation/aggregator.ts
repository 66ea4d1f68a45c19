/**
 * API aggregation: proxies requests for the groups of aggregated API servers on behalf of the user. Other
 * requests are not touched.
 */

import { messageOf } from "@quorate/base";
import { methodNotAllowed, resourceNotFound, serviceUnavailable } from "@quorate/object";
import { hostPort } from "@quorate/webhook";
import type { Exchange } from "../exchange.ts";
import type { Backend } from "../proxy/backend.ts";
import { forward } from "../proxy/forward.ts";
import type { ProxySettings } from "../proxy/proxy-settings.ts";
import type { RequestInfo } from "../request/request-info.ts";
import type { WatchTracker } from "../verbs/watch-tracker.ts";
import type { ApiServices } from "./api-services.ts";
import { identityHeaders } from "./identity-headers.ts";
import { rejectRedirect } from "./reject-redirect.ts";
import { type RemoteApi, requireAvailable } from "./remote-api.ts";
import type { RemoteClient } from "./remote-client.ts";

/** Its dependencies. */
export interface AggregatorOptions {
  readonly services: ApiServices;
  readonly client: RemoteClient;
  readonly watches: WatchTracker;
  readonly settings: ProxySettings;
}

/** Discovery is small, and many clients wait for it. */
const DISCOVERY_MS = 5_000;
/** Discovery and OpenAPI documents of one version. */
const DOCUMENT_PATH = /^(?:\/openapi\/v3)?\/apis\/([^/]+)\/([^/]+)\/?$/;

const DOT_SEGMENT = /\/\.\.?(?:\/|$)/;

/**
 * Path and query in a form that the backend can only read as they were authorized here. Throws a 404 for dot
 * segments, which it may resolve, and a 405 for a write under `/watch/`, authorized as a read.
 */
function forwardedTarget({ info, method, rawPath, query }: Exchange): string {
  if (DOT_SEGMENT.test(info.path)) throw resourceNotFound();
  if (info.verbByPath && info.verb === "watch" && method !== "GET") throw methodNotAllowed();
  // An escaped slash has separated segments here, so it must there, up to the subresource.
  const segments = info.path.split("/");
  let separators = segments.findLastIndex((segment) => segment !== "") - info.rest.length + 1;
  return rawPath.replace(/\/|%2f/gi, (sent) => (separators-- > 0 ? "/" : sent)) + query.forwarded();
}

/** Not OpenAPI, which a server may build on the first request for it. */
function isDiscovery({ isResource, path }: RequestInfo): boolean {
  return !isResource && !path.startsWith("/openapi/");
}

/** One instance per server. */
export class Aggregator {
  readonly services: ApiServices;
  readonly #options: AggregatorOptions;

  constructor(options: AggregatorOptions) {
    this.services = options.services;
    this.#options = options;
  }

  /** For this server's own requests. */
  get client(): RemoteClient {
    return this.#options.client;
  }

  /** The aggregated API that serves the request; undefined if this server does. */
  find(info: RequestInfo): RemoteApi | undefined {
    if (this.services.isEmpty || this.#findKnown(info) === undefined) return undefined;
    // Informers are woken up to 10 ms late, and the client may just have changed the APIService.
    this.services.pull();
    return this.#findKnown(info);
  }

  #findKnown({ isResource, group, version, path }: RequestInfo): RemoteApi | undefined {
    if (isResource) return this.services.find(group, version);
    const [, listed, listedVersion] = DOCUMENT_PATH.exec(path) ?? [];
    if (listed !== undefined) return this.services.find(listed, listedVersion!);
    return path === "/api" || path === "/api/v1" ? this.services.find("", "v1") : undefined;
  }

  /** Rejects with a 503 that says why if the server is unavailable. */
  async forward(exchange: Exchange, remote: RemoteApi): Promise<void> {
    const { user, info, request } = exchange;
    const target = forwardedTarget(exchange);
    requireAvailable(remote);
    const backend = await this.#backendOf(remote);
    const { refusesRedirects = true } = this.#options.settings;
    const isWatch = info.verb === "watch";
    // The cost of starting it falls on the aggregated API server.
    if (isWatch) exchange.ticket?.end(true);
    const done = isWatch ? this.#endWithServer(exchange) : undefined;
    try {
      await forward(exchange, backend, {
        path: target,
        headers: {
          ...identityHeaders(user!),
          host: hostPort(backend.address),
          ...(request.upgradesTo === undefined && {
            "x-forwarded-uri": exchange.rawPath,
            "x-forwarded-host": hostPort(backend.address),
            "x-forwarded-proto": "https",
          }),
        },
        responseTimeoutMs: isDiscovery(info) ? DISCOVERY_MS : undefined,
        rewrite: refusesRedirects ? rejectRedirect : undefined,
      });
    } finally {
      done?.();
    }
  }

  async #backendOf(remote: RemoteApi): Promise<Backend> {
    try {
      return await this.client.backendOf(remote);
    } catch (error) {
      throw serviceUnavailable(`service unavailable: APIService "${remote.name}": ${messageOf(error)}`);
    }
  }

  /** A watch ends cleanly when this server stops, so that its client resumes on another member. */
  #endWithServer(exchange: Exchange): () => void {
    const { watches } = this.#options;
    const watch = {
      requestBookmark: () => {},
      end: () => {
        if (!exchange.hasResponded || exchange.statusCode === 101) exchange.abort();
        else if (!exchange.isClosed) exchange.sink.end();
      },
    };
    watches.add(watch, Number.POSITIVE_INFINITY);
    return () => watches.remove(watch);
  }
}
