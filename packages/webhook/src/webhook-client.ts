/**
 * The HTTP client of webhooks: TokenReview, SubjectAccessReview, audit, admission and conversion. Connections
 * are kept alive; a response is bounded in time and size.
 */
import { CodedError, messageOf } from "@quorate/base";
import { goQuote, parseSentJson } from "@quorate/object";
import { countFailure, countRequest } from "./client-counts.ts";
import { type CredentialSettings, CredentialSource, type Credentials } from "./credential-source.ts";
import { decodeBody, isEncoded } from "./decode-body.ts";
import type { HttpPayload } from "./http/connection.ts";
import { ConnectionPool } from "./http/connection-pool.ts";
import { addressOf, findProxy, type ProxyAddress, parseProxy } from "./http/find-proxy.ts";
import { type Connect, connectByHttp } from "./http/http-proxy.ts";
import type { HttpResponse } from "./http/response-reader.ts";
import { TransportError } from "./http/transport-error.ts";
import { withRetryAfter } from "./retry-after.ts";

/** A server and the credentials for it: a cluster and a user of a kubeconfig, with their files read. */
export interface WebhookEndpoint extends CredentialSettings {
  readonly url: string;
  /** By default from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, except for a service. */
  readonly proxyUrl?: string;
  /** The Impersonate-* headers, as name and value. */
  readonly impersonation?: readonly (readonly [string, string])[];
  readonly serverName?: string;
  readonly skipsVerification?: boolean;
  /** `host:port` for the Host header and for messages, if the URL has an IP address instead. */
  readonly knownAs?: string;
}

/** The options of one request. */
export interface ExchangeOptions {
  readonly timeoutMs: number;
  /** The size limit of the response; 3 MiB by default. */
  readonly responseBytesMax?: number;
  /** Another path of the same server, with its query. */
  readonly path?: string;
  /** Returns a redirect instead of following it. */
  readonly returnsRedirects?: boolean;
  /** The W3C trace context header. */
  readonly traceparent?: string;
}

/** Bound: the default size limit of a response. */
const RESPONSE_BYTES_MAX = 3 << 20;
const REDIRECTS_MAX = 10;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const LINE_BREAKS = /[\r\n]/;

/** One endpoint; shared by all requests to it. */
export class WebhookClient {
  readonly #endpoint: WebhookEndpoint;
  readonly #pool: ConnectionPool;
  readonly #credentials: CredentialSource;
  /** The request line holds the whole URL: a proxy forwards it. */
  readonly #isForwarded: boolean;
  readonly #headers: string;
  readonly #host: string;
  /** `https://host:port`, as messages name the server. */
  readonly origin: string;
  /** Of the URL, with its query. */
  readonly path: string;

  /** `shares`: a client of the same server, whose connections it uses. `connect`: see PoolTarget. */
  constructor(endpoint: WebhookEndpoint, shares?: WebhookClient, connect?: Connect) {
    this.#endpoint = endpoint;
    const url = new URL(endpoint.url);
    const { ca, cert, key, serverName, skipsVerification, knownAs = url.host } = endpoint;
    const proxy = connect ? undefined : proxyOf(endpoint, url);
    const tls = url.protocol === "https:" ? { ca, cert, key, serverName, skipsVerification } : undefined;
    const forwarder = tls === undefined ? proxy : undefined;
    const target = forwarder ?? {
      ...addressOf(url),
      connect: connect ?? (proxy && connectByHttp(proxy)),
      tls,
    };
    this.#pool = shares === undefined ? new ConnectionPool(target) : shares.#pool;
    this.#credentials = shares === undefined ? new CredentialSource(endpoint) : shares.#credentials;
    this.#isForwarded = forwarder !== undefined;
    this.#host = knownAs;
    this.origin = `${url.protocol}//${knownAs}`;
    this.path = url.pathname + url.search;
    this.#headers = headerLines([
      ["host", knownAs],
      ["user-agent", "kube-apiserver-admission"],
      ["accept", "application/json, */*"],
      ["accept-encoding", "gzip"],
      ["proxy-authorization", forwarder?.authorization],
      ...(endpoint.impersonation ?? []),
    ]);
    // An invalid token is rejected now, not on each call.
    this.#authorization();
  }

  /** Connections that are open now. */
  get connections(): number {
    return this.#pool.size;
  }

  get isClosed(): boolean {
    return this.#pool.isClosed;
  }

  /** Whether the server is unreachable, so that dials are rate-limited and shared. */
  get isUnreachable(): boolean {
    return this.#pool.isUnreachable;
  }

  /**
   * The parsed response; Retry-After is honoured within the timeout. Rejects with CodedError `WEBHOOK_FAILED`
   * that names the URL on a timeout, an error status (`status` and `retryAfter` in the details), or a body
   * that is not JSON.
   */
  async post(body: string, timeoutMs: number): Promise<unknown> {
    const { url } = this.#endpoint;
    let response: HttpResponse;
    try {
      response = await withRetryAfter(timeoutMs, (timeoutMs) => this.exchange(body, { timeoutMs }));
    } catch (error) {
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": ${(error as Error).message}`, { cause: error });
    }
    const { status, headers } = response;
    const text = response.body.toString("utf8");
    if (status < 200 || status > 299) {
      const why = `the server responded with ${status}: ${text.slice(0, 200)}`;
      const details = { status, retryAfter: headers.get("retry-after") };
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": ${why}`, { details });
    }
    if (text === "") return undefined;
    try {
      return parseSentJson(text);
    } catch (error) {
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": the response is not JSON`, { cause: error });
    }
  }

  /**
   * The response, whatever its status: redirects within the server are followed, gzip and YAML are decoded.
   * Rejects with a TransportError where there is none. Without a body the request is a GET.
   */
  async exchange(body: HttpPayload | undefined, options: ExchangeOptions): Promise<HttpResponse> {
    const { timeoutMs, responseBytesMax: bodyBytesMax = RESPONSE_BYTES_MAX, traceparent } = options;
    const endsAt = performance.now() + timeoutMs;
    const pending = this.#credentials.get();
    const credentials = pending instanceof Promise ? await inTime(pending, timeoutMs) : pending;
    if (!this.#isForwarded) this.#pool.useCertificates(credentials);
    const trace = traceparent === undefined ? "" : `traceparent: ${traceparent}\r\n`;
    const headers = this.#headers + this.#authorization() + trace;
    let [path, isPost] = [options.path ?? this.path, body !== undefined];
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const head = `${this.#isForwarded ? this.origin : ""}${path} HTTP/1.1\r\n${headers}`;
      const request = isPost ? postRequest(head, body!) : `GET ${head}\r\n`;
      const leftMs = Math.max(1, endsAt - performance.now());
      const method = isPost ? "POST" : "GET";
      let response: HttpResponse;
      try {
        response = await this.#pool.exchange(request, { timeoutMs: leftMs, bodyBytesMax });
      } catch (error) {
        countFailure(this.#host, method, error);
        throw error;
      }
      countRequest(this.#host, method, response.status);
      if (response.status === 401) this.#credentials.unauthorized();
      const isRedirect = REDIRECTS.has(response.status) && !options.returnsRedirects;
      const location = isRedirect ? response.headers.get("location") : undefined;
      if (location === undefined) return isEncoded(response) ? decodeBody(response, bodyBytesMax) : response;
      path = this.#pathOf(location, path);
      isPost &&= response.status >= 307;
    }
    throw new TransportError("exchange", `stopped after ${REDIRECTS_MAX} redirects`);
  }

  #pathOf(location: string, from: string): string {
    const base = new URL(this.origin + from);
    const url = URL.parse(location, base.href);
    // Deviation: a webhook may not delegate its decision to another server.
    if (url?.origin === base.origin) return url.pathname + url.search;
    throw new TransportError("exchange", `it redirects to another server: ${goQuote(location)}`);
  }

  #authorization(): string {
    return headerLines([["authorization", this.#credentials.authorization]]);
  }

  /** Connections end with the last request on them. */
  retire(): void {
    this.#pool.retire();
  }

  close(): void {
    this.#pool.close();
  }
}

function postRequest(head: string, body: HttpPayload): HttpPayload {
  const isText = typeof body === "string";
  const bytes = isText ? Buffer.byteLength(body) : body.reduce((sum, one) => sum + Buffer.byteLength(one), 0);
  const start = `POST ${head}content-type: application/json\r\ncontent-length: ${bytes}\r\n\r\n`;
  return isText ? start + body : [start, ...body];
}

/** Leaves out those without a value. Throws CodedError `WEBHOOK_FAILED` for what no header can carry. */
function headerLines(headers: readonly (readonly [string, string | undefined])[]): string {
  let lines = "";
  for (const [name, value] of headers) {
    if (!value) continue;
    if (LINE_BREAKS.test(value)) {
      const what = name === "authorization" ? "the token" : name;
      throw new CodedError("WEBHOOK_FAILED", `${what} has a line break in it: no header can carry it`);
    }
    lines += `${name}: ${value}\r\n`;
  }
  return lines;
}

/** Throws CodedError `WEBHOOK_FAILED` for a proxy that can't be used. */
function proxyOf({ proxyUrl, knownAs }: WebhookEndpoint, url: URL): ProxyAddress | undefined {
  try {
    if (proxyUrl !== undefined) return parseProxy(proxyUrl);
    // Deviation: a service is in the cluster's network, which the egress selector alone leads to.
    return knownAs === undefined ? findProxy(url) : undefined;
  } catch (error) {
    throw new CodedError("WEBHOOK_FAILED", `${url.origin} can't be reached: ${messageOf(error)}`);
  }
}

function inTime(credentials: Promise<Credentials>, timeoutMs: number): Promise<Credentials> {
  return new Promise((resolve, reject) => {
    const late = () =>
      reject(new TransportError("timeout", "getting credentials: context deadline exceeded"));
    const timer = setTimeout(late, timeoutMs);
    credentials
      .then(resolve, (error: unknown) => reject(new TransportError("connect", messageOf(error))))
      .finally(() => clearTimeout(timer));
  });
}
