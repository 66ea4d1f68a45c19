/** The Kubernetes API client: JSON requests, with retries, backoff and failover between API servers. */
import type { IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, messageOf } from "@quorate/base";
import {
  fieldOf,
  type JsonObject,
  type KubernetesObject,
  objectJson,
  parseJson,
  stringIn,
} from "@quorate/object";
import type { WebhookEndpoint } from "@quorate/webhook";
import { ApiError } from "./api-error.ts";
import { type ApiRequest, ApiTransport, type TransportOptions } from "./api-transport.ts";

/** An API server and the credentials for it, like client-go's `rest.Config`. */
export interface ApiEndpoint extends WebhookEndpoint {
  /** In place of `url`: equivalent API servers, of which the next is tried when one fails. */
  readonly urls?: readonly string[];
}

/** The defaults are those of the commands. */
export interface ApiClientOptions extends Partial<TransportOptions> {
  /** The pause before each further round over all servers; empty: no retries. */
  readonly backoffMs?: readonly number[];
  /** No retries until a server has responded: a cluster that is down is reported at once. */
  readonly failsFast?: boolean;
}

/** A response of any status. */
export interface ApiResponse {
  readonly status: number;
  /** `{ message }` if the body is not JSON. */
  readonly body: JsonObject;
  readonly text: string;
}

/** For status patches that preserve the fields of other writers. */
export const STRATEGIC_PATCH = "application/strategic-merge-patch+json";
const DEFAULTS = {
  headers: { accept: "application/json", "user-agent": "quorate" },
  timeoutMs: 60_000,
  backoffMs: [200, 400, 800, 1_600, 3_200, 6_400, 12_800],
};
/** Statuses of a server that is overloaded or unavailable for the moment. */
const BUSY: ReadonlySet<number> = new Set([429, 502, 503, 504]);

/** Keeps its connections until `close`. */
export class ApiClient {
  readonly #urls: readonly URL[];
  readonly #transport: ApiTransport;
  readonly #backoffMs: readonly number[];
  #failsFast: boolean;
  #at = 0;
  #isClosed = false;

  constructor(endpoint: ApiEndpoint, options: ApiClientOptions = {}) {
    const settings = { ...DEFAULTS, ...options };
    this.#urls = (endpoint.urls ?? [endpoint.url]).map((url) => new URL(url));
    this.#transport = new ApiTransport(endpoint, settings);
    this.#backoffMs = settings.backoffMs;
    this.#failsFast = options.failsFast ?? false;
  }

  /** The server in use. */
  get url(): URL {
    return this.#urls[this.#at]!;
  }

  /** The client certificate in use as PEM, also an exec plugin's once it has run; "" without one. */
  get certificate(): string {
    return String(this.#transport.credentials.current.cert ?? "");
  }

  /** Resolves before the body is read. Rejects with an ApiError, or with the last connection error. */
  async open(method: string, path: string, object?: unknown, contentType?: string): Promise<IncomingMessage> {
    const body = object === undefined ? undefined : objectJson(object);
    const response = await this.#retry(() => this.#send({ method, path, body, contentType }));
    const { statusCode = 0 } = response;
    if (statusCode < 400) return response;
    const text = await readText(response);
    const status = findObject(text);
    throw new ApiError(statusCode, stringIn(status, "reason"), stringIn(status, "message") || text);
  }

  /** Like `open`, and resolves with the response's object. */
  async call(method: string, path: string, object?: unknown, type?: string): Promise<KubernetesObject> {
    return parseJson(await readText(await this.open(method, path, object, type))) as KubernetesObject;
  }

  /**
   * For commands: also retries while the server is busy, and resolves with any status. Rejects with
   * API_UNREACHABLE (the cause is the last error), or with the signal's reason.
   */
  async request(request: ApiRequest, signal?: AbortSignal): Promise<ApiResponse> {
    const attempt = async (isLast: boolean): Promise<ApiResponse> => {
      const response = await this.#send(request);
      const [status, text] = [response.statusCode ?? 0, await readText(response)];
      if (BUSY.has(status) && !isLast) throw new Error(`status ${status}`);
      return { status, text, body: findObject(text) ?? { message: text.trim().slice(0, 200) } };
    };
    return this.#retry(attempt, signal).catch((cause: unknown) => {
      signal?.throwIfAborted();
      const isDown = this.#failsFast && (cause as NodeJS.ErrnoException).code === "ECONNREFUSED";
      const why = isDown ? "connection refused (is the cluster started?)" : messageOf(cause);
      const servers = (this.#failsFast ? this.#urls : [this.url]).map(({ origin }) => origin).join(", ");
      throw new CodedError("API_UNREACHABLE", `${servers} can't be reached: ${why}`, { cause });
    });
  }

  /** Like `request`; rejects with API_REFUSED and the server's message unless the status is 200. */
  async get(path: string, signal?: AbortSignal, accept?: string): Promise<JsonObject> {
    const { status, body } = await this.request({ path, headers: accept ? { accept } : {} }, signal);
    if (status === 200) return body;
    throw new CodedError("API_REFUSED", `GET ${path}: ${stringIn(body, "message") || `code ${status}`}`, {
      details: { status, continue: fieldOf(fieldOf(body, "metadata"), "continue") },
    });
  }

  /** Requests in flight fail, and are not retried. */
  close(): void {
    this.#isClosed = true;
    this.#transport.close();
  }

  async #send(request: ApiRequest): Promise<IncomingMessage> {
    const response = await this.#transport.send(this.url, request);
    this.#failsFast = false;
    return response;
  }

  async #retry<T>(attempt: (isLast: boolean) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const servers = this.#urls.length;
    const triesMax = servers * (this.#backoffMs.length + 1);
    for (let tries = 1; ; tries++) {
      signal?.throwIfAborted();
      // An exec plugin that fails is not retried.
      await this.#transport.credentials.get();
      // A client that retries works in the background, where a late request would keep the process alive.
      if (this.#isClosed && triesMax > 1) throw new Error("the client is closed");
      try {
        return await attempt(tries >= triesMax);
      } catch (error) {
        if (this.#isClosed || tries >= (this.#failsFast ? servers : triesMax)) throw error;
      }
      this.#at = (this.#at + 1) % servers;
      if (tries % servers === 0) await delay(this.#backoffMs[tries / servers - 1]);
    }
  }
}

function findObject(text: string): JsonObject | undefined {
  try {
    return parseJson(text) as JsonObject;
  } catch {
    return undefined;
  }
}
