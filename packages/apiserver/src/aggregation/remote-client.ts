/** Reaches the servers behind APIServices, and asks them questions of our own. */

import type { UserInfo } from "@quorate/auth";
import type { Random } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";
import { hostPort } from "@quorate/webhook";
import type { Backend } from "../proxy/backend.ts";
import type { BackendPool } from "../proxy/backend-pool.ts";
import type { ProxySettings } from "../proxy/proxy-settings.ts";
import { type ReadAnswer, readAnswer } from "../proxy/read-answer.ts";
import { identityHeaders } from "./identity-headers.ts";
import type { RemoteApi } from "./remote-api.ts";
import { ServiceResolver } from "./service-resolver.ts";

/** What we show to other servers, as PEM. */
export interface ProxyClient {
  readonly cert: string;
  readonly key: string;
}

/** What it stands on. */
export interface RemoteClientOptions {
  readonly stores: ObjectStores;
  readonly random: Random;
  readonly backends: BackendPool;
  readonly settings: ProxySettings;
  /** Asked for with every connection, as it is renewed. */
  readonly proxyClient: () => ProxyClient | undefined;
}

/** One question. */
export interface RemoteQuestion {
  /** GET where absent. */
  readonly method?: "GET" | "DELETE";
  readonly path: string;
  readonly user: UserInfo;
  /** JSON where absent. */
  readonly accept?: string;
  /** Of an answer that is known; where it still stands the status is 304. */
  readonly etag?: string;
  readonly limitMs: number;
}

/** Bound: answers are read whole. */
const ANSWER_BYTES_MAX = 64 << 20;

/** Holds nothing but what it was given. */
export class RemoteClient {
  readonly #options: RemoteClientOptions;
  readonly #addresses: ServiceResolver;

  constructor(options: RemoteClientOptions) {
    const { stores, random, settings } = options;
    this.#options = options;
    this.#addresses = new ServiceResolver(stores, random, settings.toEndpoints === true);
  }

  /** Rejects with the reason where there is no way to it. */
  async backendOf({ service, tls }: RemoteApi): Promise<Backend> {
    const { backends, proxyClient } = this.#options;
    return backends.of({ ...(await this.#addresses.of(service)), tls: { ...tls, ...proxyClient() } });
  }

  /** Rejects where there is no answer in time. */
  async ask(remote: RemoteApi, question: RemoteQuestion): Promise<ReadAnswer> {
    const { method = "GET", path, user, accept = "application/json", etag, limitMs } = question;
    const backend = await this.backendOf(remote);
    const headers = {
      host: hostPort(backend.address),
      accept,
      ...(etag !== undefined && { "if-none-match": etag }),
      ...identityHeaders(user),
    };
    const request = { method, path, headers, hasBody: false };
    return readAnswer(backend, request, { limitMs, bytesMax: ANSWER_BYTES_MAX });
  }
}
