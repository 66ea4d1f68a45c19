/**
 * The API client of a simulated node. It fails over to the next address, so that a node outlives the member
 * that it was connected to.
 */
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { type KubernetesObject, stringIn } from "@quorate/object";

/** The API server addresses and the client's credentials, as PEM. */
export interface ApiAccess {
  readonly urls: readonly string[];
  readonly authority: string;
  readonly certificate: string;
  readonly key: string;
}

/** An error response of the API server. */
export class ApiError extends Error {
  override readonly name = "ApiError";
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

const JSON_TYPE = "application/json";
/** For status patches that preserve the fields of other writers. */
export const STRATEGIC_PATCH = "application/strategic-merge-patch+json";
/** Rounds over all addresses before a request is given up. */
const ROUNDS_MAX = 3;
const PAUSE_MS = 250;
/** The response timeout, after which a server counts as down. */
const RESPONSE_TIMEOUT_MS = 30_000;

/** Keeps its connections until `close`. */
export class ApiConnection {
  readonly #urls: readonly URL[];
  readonly #agent: Agent;
  #at = 0;
  #isClosed = false;

  constructor({ urls, authority, certificate, key }: ApiAccess) {
    this.#urls = urls.map((url) => new URL(url));
    this.#agent = new Agent({ keepAlive: true, ca: authority, cert: certificate, key });
  }

  /** The address in use. */
  get url(): URL {
    return this.#urls[this.#at]!;
  }

  /** Resolves with the response's object. Throws an ApiError for an error response. */
  async call(method: string, path: string, body?: unknown, type = JSON_TYPE): Promise<KubernetesObject> {
    const response = await this.open(method, path, body, type);
    const payload = await text(response);
    const code = response.statusCode ?? 0;
    if (code >= 200 && code < 300) return JSON.parse(payload) as KubernetesObject;
    throw new ApiError(code, messageIn(payload));
  }

  /** Resolves with a response of any status, before its body is read. */
  async open(method: string, path: string, body?: unknown, type = JSON_TYPE): Promise<IncomingMessage> {
    for (let tries = 1; ; tries++) {
      const url = this.#urls[this.#at]!;
      try {
        if (this.#isClosed) throw new Error("the node is stopping");
        return await this.#send(url, method, path, body, type);
      } catch (error) {
        if (this.#isClosed || tries >= ROUNDS_MAX * this.#urls.length) throw error;
        this.#at = (this.#at + 1) % this.#urls.length;
        if (tries % this.#urls.length === 0) await delay(PAUSE_MS, undefined, { ref: false });
      }
    }
  }

  /** Requests in flight fail. */
  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  #send(url: URL, method: string, path: string, body: unknown, type: string): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const sent = body === undefined ? undefined : JSON.stringify(body);
      const outgoing = request({
        agent: this.#agent,
        host: url.hostname.replace(/^\[|\]$/g, ""),
        port: url.port,
        method,
        path,
        headers: {
          accept: JSON_TYPE,
          "user-agent": "kubelet/quorate",
          ...(sent !== undefined && { "content-type": type, "content-length": Buffer.byteLength(sent) }),
        },
      });
      const late = setTimeout(
        () => outgoing.destroy(new Error("the API request timed out")),
        RESPONSE_TIMEOUT_MS,
      ).unref();
      outgoing.on("error", (error) => {
        clearTimeout(late);
        reject(error);
      });
      outgoing.on("response", (response) => {
        clearTimeout(late);
        resolve(response);
      });
      outgoing.end(sent);
    });
  }
}

function messageIn(payload: string): string {
  try {
    return stringIn(JSON.parse(payload), "message") || payload;
  } catch {
    return payload;
  }
}
