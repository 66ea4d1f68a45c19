/**
 * Asks an API server as a command does: JSON, few connections, again where the server is busy for a moment.
 */
import { Agent, request } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { CodedError, messageOf } from "@quorate/base";
import { fieldOf, type JsonObject, stringIn } from "@quorate/object";
import type { WebhookEndpoint } from "@quorate/webhook";

/** What is asked for. */
export interface ApiQuestion {
  readonly method?: "GET" | "PATCH" | "POST" | "DELETE";
  /** With its query. */
  readonly path: string;
  readonly accept?: string;
  readonly body?: string;
  readonly contentType?: string;
  /** Beside those that every question has. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** An answer of whatever code. */
export interface ApiAnswer {
  readonly status: number;
  readonly body: JsonObject;
  /** The body as it came. */
  readonly text: string;
}

const TIMEOUT_MS = 60_000;
const TRIES_MAX = 8;
const FIRST_PAUSE_MS = 100;
/** Codes of a server that can't answer now. */
const BUSY: ReadonlySet<number> = new Set([429, 502, 503, 504]);

/** One server. */
export class ApiClient {
  readonly #endpoint: WebhookEndpoint;
  readonly #agent: Agent;

  constructor(endpoint: WebhookEndpoint, connections: number) {
    const { ca, cert, key, serverName: servername, skipsVerification } = endpoint;
    this.#endpoint = endpoint;
    this.#agent = new Agent({
      keepAlive: true,
      maxSockets: connections,
      ca,
      cert,
      key,
      servername,
      rejectUnauthorized: !skipsVerification,
    });
  }

  /** Rejects with API_UNREACHABLE where there is no answer after some tries, or with the signal's reason. */
  async ask(question: ApiQuestion, signal: AbortSignal): Promise<ApiAnswer> {
    for (let tries = 1; ; tries++) {
      signal.throwIfAborted();
      let problem: string;
      try {
        const answer = await this.#send(question);
        if (!BUSY.has(answer.status) || tries >= TRIES_MAX) return answer;
        problem = "";
      } catch (error) {
        problem = messageOf(error);
      }
      if (tries >= TRIES_MAX) {
        throw new CodedError("API_UNREACHABLE", `${this.#endpoint.url} does not answer: ${problem}`);
      }
      await delay(FIRST_PAUSE_MS * 2 ** tries);
    }
  }

  /** The body of a success; rejects with API_REFUSED and the server's words for any other. */
  async get(path: string, signal: AbortSignal, accept?: string): Promise<JsonObject> {
    const { status, body } = await this.ask({ path, accept }, signal);
    if (status === 200) return body;
    throw new CodedError("API_REFUSED", `GET ${path}: ${stringIn(body, "message") || `code ${status}`}`, {
      details: { status, continue: fieldOf(fieldOf(body, "metadata"), "continue") },
    });
  }

  close(): void {
    this.#agent.destroy();
  }

  #send({
    method = "GET",
    path,
    accept = "application/json",
    body,
    contentType,
    headers: more,
  }: ApiQuestion) {
    const { url, token } = this.#endpoint;
    const headers = {
      accept,
      "user-agent": "quorate",
      ...more,
      ...(token && { authorization: `Bearer ${token}` }),
      ...(body !== undefined && { "content-type": contentType, "content-length": Buffer.byteLength(body) }),
    };
    return new Promise<ApiAnswer>((resolve, reject) => {
      const options = { method, headers, agent: this.#agent, timeout: TIMEOUT_MS };
      const sent = request(new URL(path, url), options, (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("error", reject);
        response.on("end", () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ status: response.statusCode ?? 0, body: parsed(text), text });
        });
      });
      sent.on("timeout", () => sent.destroy(new Error(`no answer within ${TIMEOUT_MS / 1000} s`)));
      sent.on("error", reject);
      sent.end(body);
    });
  }
}

function parsed(text: string): JsonObject {
  try {
    return JSON.parse(text) as JsonObject;
  } catch {
    return { message: text.trim().slice(0, 200) };
  }
}
