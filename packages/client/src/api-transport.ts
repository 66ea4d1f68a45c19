/**
 * Sends single requests as the user of a kubeconfig, like client-go's transport: mTLS, bearer token or basic
 * authentication, exec plugins, impersonation and `proxy-url`, on keep-alive connections.
 */
import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { Agent, request } from "node:https";
import { connect } from "node:tls";
import type { WebhookEndpoint } from "@quorate/webhook";
import { CredentialSource } from "@quorate/webhook/credential-source";

/** One request. */
export interface ApiRequest {
  readonly method?: string;
  /** With its query. */
  readonly path: string;
  readonly body?: string;
  /** JSON by default. */
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** What applies to all requests of a client. */
export interface TransportOptions {
  /** Connections at most; unlimited by default. */
  readonly connections?: number;
  /** Default headers. */
  readonly headers: OutgoingHttpHeaders;
  /** Until the response begins, and between two of its chunks; 0: no timeout. */
  readonly timeoutMs: number;
  /** Until the TLS handshake of a new connection is done; by default `timeoutMs` alone applies. */
  readonly connectTimeoutMs?: number;
}

/** Keeps its connections until `close`. */
export class ApiTransport {
  readonly credentials: CredentialSource;
  readonly #endpoint: WebhookEndpoint;
  readonly #headers: OutgoingHttpHeaders;
  readonly #timeoutMs: number;
  readonly #connectTimeoutMs: number | undefined;
  readonly #agent: Agent;

  constructor(
    endpoint: WebhookEndpoint,
    { connections, headers, timeoutMs, connectTimeoutMs }: TransportOptions,
  ) {
    const { proxyUrl, impersonation = [] } = endpoint;
    const impersonate: Record<string, string[]> = {};
    for (const [name, value] of impersonation) impersonate[name] = [...(impersonate[name] ?? []), value];
    this.credentials = new CredentialSource(endpoint);
    this.#endpoint = endpoint;
    this.#headers = { ...headers, ...impersonate };
    this.#timeoutMs = timeoutMs;
    this.#connectTimeoutMs = connectTimeoutMs;
    this.#agent = new Agent({ keepAlive: true, maxSockets: connections });
    if (proxyUrl !== undefined) useProxy(this.#agent, proxyUrl);
  }

  /** Resolves with a response of any status, before its body is read. Await `credentials.get()` first. */
  send(server: URL, { method, path, body, contentType, headers }: ApiRequest): Promise<IncomingMessage> {
    const { ca, cert, key } = this.credentials.current;
    const { authorization } = this.credentials;
    const { serverName: servername, skipsVerification } = this.#endpoint;
    const tls = { ca, cert, key, servername, rejectUnauthorized: !skipsVerification };
    const all = {
      ...this.#headers,
      ...headers,
      ...(authorization && { authorization }),
      ...(body !== undefined && {
        "content-type": contentType ?? "application/json",
        "content-length": Buffer.byteLength(body),
      }),
    };
    const timeoutMs = this.#timeoutMs;
    const timedOut = () => new Error(`no response within ${timeoutMs / 1000} s`);
    let timer: NodeJS.Timeout | undefined;
    return new Promise<IncomingMessage>((resolve, reject) => {
      const sent = request(new URL(path, server), { ...tls, method, headers: all, agent: this.#agent });
      if (timeoutMs > 0) timer = setTimeout(() => sent.destroy(timedOut()), timeoutMs).unref();
      if (this.#connectTimeoutMs) limitHandshake(sent, this.#connectTimeoutMs);
      sent.on("response", (response) => {
        if (response.statusCode === 401) this.credentials.unauthorized();
        resolve(response.setTimeout(timeoutMs, () => response.destroy(timedOut())));
      });
      sent.on("error", reject).end(body);
    }).finally(() => clearTimeout(timer));
  }

  /** Requests in flight fail. */
  close(): void {
    this.#agent.destroy();
  }
}

function limitHandshake(sent: ClientRequest, timeoutMs: number): void {
  sent.once("socket", (socket) => {
    if (!socket.connecting) return;
    const giveUp = () => sent.destroy(new Error(`no connection within ${timeoutMs / 1000} s`));
    const timer = setTimeout(giveUp, timeoutMs).unref();
    socket.once("secureConnect", () => clearTimeout(timer));
  });
}

function useProxy(agent: Agent, proxyUrl: string): void {
  agent.createConnection = (options, done) => {
    const open = async () => {
      const { connectByHttp, parseProxy } = await import("@quorate/webhook");
      const { host, port, ca, cert, key, servername, rejectUnauthorized } = options;
      const socket = await connectByHttp(parseProxy(proxyUrl))(host!, Number(port));
      // The TLS socket reports errors; one without a listener here would end the process.
      socket.on("error", () => {});
      return connect({ host: host!, socket, ca, cert, key, servername, rejectUnauthorized });
    };
    open().then((socket) => done!(null, socket), done as (error: Error) => void);
    return undefined;
  };
}
