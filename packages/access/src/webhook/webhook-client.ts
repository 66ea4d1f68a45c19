/**
 * Posts JSON to a server that others run: token and access reviews, audit events, admission. Connections are
 * kept and reused; an answer is bounded in time and size.
 */
import { CodedError } from "@quorate/base";
import type { HttpAnswer } from "./http/answer-reader.ts";
import { type Connect, ConnectionPool } from "./http/connection-pool.ts";

/** Where a webhook is and how we show who we are: a cluster and user of a kubeconfig, files read. */
export interface WebhookEndpoint {
  readonly url: string;
  /** PEM; the system's authorities where absent. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly token?: string;
  readonly username?: string;
  readonly password?: string;
  readonly serverName?: string;
  readonly skipsVerification?: boolean;
  /** `host:port` that the server and messages are told, where the URL has an address instead. */
  readonly knownAs?: string;
}

/** Of one exchange. */
export interface ExchangeOptions {
  readonly timeoutMs: number;
  /** Bytes of an answer; 3 MiB where absent. */
  readonly answerBytesMax?: number;
  /** Another path of the same server, with its query. */
  readonly path?: string;
  readonly method?: "GET" | "POST";
  /** Which trace it is part of. */
  readonly traceparent?: string;
}

/** Bound: bytes of an answer, unless the caller expects more. */
const ANSWER_BYTES_MAX = 3 << 20;
const HTTPS_PORT = 443;
const HTTP_PORT = 80;
const LINE_BREAKS = /[\r\n]/;

/** One endpoint; shared by all requests to it. */
export class WebhookClient {
  readonly #endpoint: WebhookEndpoint;
  readonly #pool: ConnectionPool;
  readonly #headers: string;
  /** `https://host:port`, as messages name the server. */
  readonly origin: string;
  /** Of the URL, with its query. */
  readonly path: string;

  /** `shares`: a client of the same server, whose connections it uses. `connect`: see PoolTarget. */
  constructor(endpoint: WebhookEndpoint, shares?: WebhookClient, connect?: Connect) {
    this.#endpoint = endpoint;
    const { protocol, hostname, port, host, pathname, search } = new URL(endpoint.url);
    const isSecure = protocol === "https:";
    const { ca, cert, key, serverName, skipsVerification } = endpoint;
    const target = {
      host: hostname.replace(/^\[|\]$/g, ""),
      port: port === "" ? (isSecure ? HTTPS_PORT : HTTP_PORT) : Number(port),
      connect,
      tls: isSecure ? { ca, cert, key, serverName, skipsVerification } : undefined,
    };
    this.#pool = shares === undefined ? new ConnectionPool(target) : shares.#pool;
    this.origin = `${protocol}//${endpoint.knownAs ?? host}`;
    this.path = pathname + search;
    this.#headers = headersOf(endpoint, endpoint.knownAs ?? host);
  }

  /** Connections that are open now. */
  get connections(): number {
    return this.#pool.size;
  }

  get isClosed(): boolean {
    return this.#pool.isClosed;
  }

  /** Whether the server can't be reached, so that attempts are shared. */
  get isSparing(): boolean {
    return this.#pool.isSparing;
  }

  /**
   * The parsed answer, which may have `answerBytesMax`. Rejects with CodedError `WEBHOOK_FAILED` that names
   * the URL, where there is none in time, none of success (`status` in the details, and `retryAfter` where
   * the server names a time), or no JSON.
   */
  async post(body: string, timeoutMs: number, answerBytesMax = ANSWER_BYTES_MAX): Promise<unknown> {
    const { url } = this.#endpoint;
    let answer: HttpAnswer;
    try {
      answer = await this.exchange(body, { timeoutMs, answerBytesMax });
    } catch (error) {
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": ${(error as Error).message}`, { cause: error });
    }
    const { status, headers } = answer;
    const text = answer.body.toString("utf8");
    if (status < 200 || status > 299) {
      const why = `the server answered ${status}: ${text.slice(0, 200)}`;
      const details = { status, retryAfter: headers.get("retry-after") };
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": ${why}`, { details });
    }
    if (text === "") return undefined;
    try {
      return JSON.parse(text);
    } catch (error) {
      throw new CodedError("WEBHOOK_FAILED", `Post "${url}": the answer is no JSON`, { cause: error });
    }
  }

  /** The answer as it is, whatever its status. Rejects with a TransportError where there is none. */
  exchange(body: string, options: ExchangeOptions): Promise<HttpAnswer> {
    const { timeoutMs, answerBytesMax = ANSWER_BYTES_MAX, path = this.path, method = "POST" } = options;
    const trace = options.traceparent === undefined ? "" : `traceparent: ${options.traceparent}\r\n`;
    const head = `${method} ${path} HTTP/1.1\r\n${this.#headers}${trace}`;
    const request = method === "GET" ? `${head}\r\n` : `${head}${contentHeaders(body)}\r\n${body}`;
    return this.#pool.exchange(request, { timeoutMs, bodyBytesMax: answerBytesMax });
  }

  close(): void {
    this.#pool.close();
  }
}

function contentHeaders(body: string): string {
  return `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n`;
}

/** What every request says. Throws CodedError `WEBHOOK_FAILED` for a credential that no header can carry. */
function headersOf({ token, username, password = "" }: WebhookEndpoint, host: string): string {
  const lines = [`host: ${host}`, "user-agent: kube-apiserver-admission", "accept: application/json, */*"];
  if (token) lines.push(`authorization: Bearer ${token}`);
  else if (username) {
    lines.push(`authorization: Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`);
  }
  if (lines.some((line) => LINE_BREAKS.test(line))) {
    throw new CodedError("WEBHOOK_FAILED", "the token has a line break in it: no header can carry it");
  }
  return `${lines.join("\r\n")}\r\n`;
}
