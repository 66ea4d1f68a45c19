/**
 * Caches the discovery and OpenAPI documents of aggregated API servers for a minute. A stale document is
 * served while a new one is fetched, and a failing server is retried with backoff. Nothing is refreshed while
 * nobody asks, so a failure that is due, or a document that has been due for another minute, is served only
 * if the server is slow to replace it.
 */
import { createHash } from "node:crypto";
import { type Clock, messageOf } from "@quorate/base";
import type { BufferedResponse } from "../proxy/read-response.ts";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteClient, RemoteRequest } from "./remote-client.ts";

const FRESH_MS = 60_000;
const FIRST_PAUSE_MS = 500;
/** Bound: how long a server that hangs holds up every client's discovery, once there is a result. */
const REFRESH_WAIT_MS = 1_000;

/** The client that sends the requests. */
type Requester = Pick<RemoteClient, "send">;

/** The request for a document, and how its response is parsed. */
export interface DocumentKind<T> {
  readonly request: (remote: RemoteApi) => Omit<RemoteRequest, "etag">;
  /** Throws if the response is unusable. */
  readonly read: (response: BufferedResponse, remote: RemoteApi) => T;
}

interface Cached<T> {
  readonly etag: string | undefined;
  /** Of the whole response. */
  readonly digest: string;
  readonly document: T;
}

class CachedEntry<T> {
  readonly #send: (etag: string | undefined) => Promise<BufferedResponse>;
  readonly #read: (response: BufferedResponse) => T;
  readonly #clock: Clock;
  #cached: Cached<T> | undefined;
  /** Set while a fetch is in flight; resolves once callers are to wait for it no longer. */
  #refresh: Promise<void> | undefined;
  #dueAt = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  #failure: Error | undefined;

  constructor(
    clock: Clock,
    send: (etag: string | undefined) => Promise<BufferedResponse>,
    read: (response: BufferedResponse) => T,
  ) {
    this.#clock = clock;
    this.#send = send;
    this.#read = read;
  }

  async get(): Promise<T> {
    const overdueMs = this.#clock.now() - this.#dueAt;
    if (overdueMs >= 0) {
      this.#refresh ??= this.#startRefresh();
      if (overdueMs >= FRESH_MS || this.#failure !== undefined) await this.#refresh;
    }
    if (this.#failure !== undefined) throw this.#failure;
    return this.#cached!.document;
  }

  #startRefresh(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const hasResult = this.#cached !== undefined || this.#failure !== undefined;
    const timer = hasResult ? this.#clock.setTimer(REFRESH_WAIT_MS, resolve) : undefined;
    void this.#fetch().then(() => {
      timer?.cancel();
      this.#refresh = undefined;
      resolve();
    });
    return promise;
  }

  /** Never rejects: a failure is kept for the callers. */
  async #fetch(): Promise<void> {
    try {
      const response = await this.#send(this.#cached?.etag);
      this.#cached = this.#taken(response);
      this.#pauseMs = 0;
      this.#failure = undefined;
      this.#dueAt = this.#clock.now() + FRESH_MS;
    } catch (error) {
      this.#pauseMs = Math.min(Math.max(this.#pauseMs * 2, FIRST_PAUSE_MS), FRESH_MS);
      this.#dueAt = this.#clock.now() + this.#pauseMs;
      this.#failure = error instanceof Error ? error : new Error(messageOf(error));
    }
  }

  /**
   * An unchanged document keeps its identity even if the server sends no ETag: derived documents depend on
   * that.
   */
  #taken(response: BufferedResponse): Cached<T> {
    const cached = this.#cached;
    if (response.status === 304 && cached !== undefined) return cached;
    const { etag } = response.headers;
    const digest = createHash("sha256").update(`${response.status} `).update(response.bytes).digest("hex");
    return { etag, digest, document: cached?.digest === digest ? cached.document : this.#read(response) };
  }
}

/** Documents of one kind, of all servers; evicted with the APIService that they belong to. */
export class DocumentCache<T> {
  readonly #client: Requester;
  readonly #clock: Clock;
  readonly #kind: DocumentKind<T>;
  readonly #documents = new WeakMap<RemoteApi, CachedEntry<T>>();

  constructor(client: Requester, clock: Clock, kind: DocumentKind<T>) {
    this.#client = client;
    this.#clock = clock;
    this.#kind = kind;
  }

  /** Rejects if the server's last request failed or its response was unusable. */
  of(remote: RemoteApi): Promise<T> {
    let document = this.#documents.get(remote);
    if (document === undefined) {
      const { request, read } = this.#kind;
      document = new CachedEntry(
        this.#clock,
        (etag) => this.#client.send(remote, { ...request(remote), etag }),
        (response) => read(response, remote),
      );
      this.#documents.set(remote, document);
    }
    return document.get();
  }
}
