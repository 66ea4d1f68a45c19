/** Connects to aggregated API servers, and sends this server's own requests to them. */

import type { UserInfo } from "@quorate/auth";
import type { Random } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";
import { hostPort } from "@quorate/webhook";
import type { Backend } from "../proxy/backend.ts";
import type { BackendPool } from "../proxy/backend-pool.ts";
import type { ProxySettings } from "../proxy/proxy-settings.ts";
import { type BufferedResponse, readResponse } from "../proxy/read-response.ts";
import { identityHeaders } from "./identity-headers.ts";
import type { RemoteApi } from "./remote-api.ts";
import { ServiceResolver } from "./service-resolver.ts";

/** The front-proxy client certificate and key, as PEM. */
export interface ProxyClient {
  readonly cert: string;
  readonly key: string;
}

/** Its dependencies. */
export interface RemoteClientOptions {
  readonly stores: ObjectStores;
  readonly random: Random;
  readonly backends: BackendPool;
  readonly settings: ProxySettings;
  /** Read for every connection, since it is rotated. */
  readonly proxyClient: () => ProxyClient | undefined;
}

/** One request. */
export interface RemoteRequest {
  /** GET where absent. */
  readonly method?: "GET" | "DELETE";
  readonly path: string;
  readonly user: UserInfo;
  /** JSON where absent. */
  readonly accept?: string;
  /** The ETag of a cached response; the status is 304 if that is still current. */
  readonly etag?: string;
  readonly limitMs: number;
}

/** Bound: responses are buffered whole. */
const RESPONSE_BYTES_MAX = 64 << 20;

/** Stateless apart from its dependencies. */
export class RemoteClient {
  readonly #options: RemoteClientOptions;
  readonly #addresses: ServiceResolver;

  constructor(options: RemoteClientOptions) {
    const { stores, random, settings } = options;
    this.#options = options;
    this.#addresses = new ServiceResolver(stores, random, settings.toEndpoints === true);
  }

  /** Rejects with the reason if the server can't be resolved. */
  async backendOf({ service, tls }: RemoteApi): Promise<Backend> {
    const { backends, proxyClient } = this.#options;
    return backends.of({ ...(await this.#addresses.of(service)), tls: { ...tls, ...proxyClient() } });
  }

  /** Rejects if there is no response in time. */
  async send(remote: RemoteApi, options: RemoteRequest): Promise<BufferedResponse> {
    const { method = "GET", path, user, accept = "application/json", etag, limitMs } = options;
    const backend = await this.backendOf(remote);
    const headers = {
      host: hostPort(backend.address),
      accept,
      ...(etag !== undefined && { "if-none-match": etag }),
      ...identityHeaders(user),
    };
    const request = { method, path, headers, hasBody: false };
    return readResponse(backend, request, { limitMs, bytesMax: RESPONSE_BYTES_MAX });
  }
}
