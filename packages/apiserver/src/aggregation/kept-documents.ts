/**
 * Caches the discovery and OpenAPI documents of aggregated API servers for a minute. A stale document is
 * served while a new one is fetched, and a failing server is retried with backoff.
 */
import { createHash } from "node:crypto";
import { type Clock, messageOf } from "@quorate/base";
import type { ReadAnswer } from "../proxy/read-answer.ts";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteClient, RemoteQuestion } from "./remote-client.ts";

const FRESH_MS = 60_000;
const FIRST_PAUSE_MS = 500;

/** The client that sends the requests. */
type Asker = Pick<RemoteClient, "ask">;

/** The request for a document, and how its response is parsed. */
export interface DocumentKind<T> {
  readonly question: (remote: RemoteApi) => Omit<RemoteQuestion, "etag">;
  /** Throws if the response is unusable. */
  readonly read: (answer: ReadAnswer, remote: RemoteApi) => T;
}

interface Kept<T> {
  readonly etag: string | undefined;
  /** Of the whole response. */
  readonly digest: string;
  readonly document: T;
}

class KeptDocument<T> {
  readonly #ask: (etag: string | undefined) => Promise<ReadAnswer>;
  readonly #read: (answer: ReadAnswer) => T;
  readonly #clock: Clock;
  #kept: Kept<T> | undefined;
  #pending: Promise<T> | undefined;
  #dueAt = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  #failure: Error | undefined;

  constructor(
    clock: Clock,
    ask: (etag: string | undefined) => Promise<ReadAnswer>,
    read: (answer: ReadAnswer) => T,
  ) {
    this.#clock = clock;
    this.#ask = ask;
    this.#read = read;
  }

  async get(): Promise<T> {
    if (this.#clock.now() >= this.#dueAt) {
      this.#pending ??= this.#fetch().finally(() => {
        this.#pending = undefined;
      });
      // Avoids an unhandled rejection when no caller waits for it.
      this.#pending.catch(() => {});
    }
    if (this.#failure !== undefined) throw this.#failure;
    return this.#kept?.document ?? this.#pending!;
  }

  async #fetch(): Promise<T> {
    try {
      const answer = await this.#ask(this.#kept?.etag);
      this.#kept = this.#taken(answer);
      this.#pauseMs = 0;
      this.#failure = undefined;
      this.#dueAt = this.#clock.now() + FRESH_MS;
      return this.#kept.document;
    } catch (error) {
      this.#pauseMs = Math.min(Math.max(this.#pauseMs * 2, FIRST_PAUSE_MS), FRESH_MS);
      this.#dueAt = this.#clock.now() + this.#pauseMs;
      this.#failure = error instanceof Error ? error : new Error(messageOf(error));
      throw error;
    }
  }

  /**
   * An unchanged document keeps its identity even if the server sends no ETag: derived documents depend on
   * that.
   */
  #taken(answer: ReadAnswer): Kept<T> {
    const kept = this.#kept;
    if (answer.status === 304 && kept !== undefined) return kept;
    const { etag } = answer.headers;
    const digest = createHash("sha256").update(`${answer.status} `).update(answer.bytes).digest("hex");
    return { etag, digest, document: kept?.digest === digest ? kept.document : this.#read(answer) };
  }
}

/** Documents of one kind, of all servers; evicted with the APIService that they belong to. */
export class KeptDocuments<T> {
  readonly #client: Asker;
  readonly #clock: Clock;
  readonly #kind: DocumentKind<T>;
  readonly #documents = new WeakMap<RemoteApi, KeptDocument<T>>();

  constructor(client: Asker, clock: Clock, kind: DocumentKind<T>) {
    this.#client = client;
    this.#clock = clock;
    this.#kind = kind;
  }

  /** Rejects if the server's last request failed or its response was unusable. */
  of(remote: RemoteApi): Promise<T> {
    let document = this.#documents.get(remote);
    if (document === undefined) {
      const { question, read } = this.#kind;
      document = new KeptDocument(
        this.#clock,
        (etag) => this.#client.ask(remote, { ...question(remote), etag }),
        (answer) => read(answer, remote),
      );
      this.#documents.set(remote, document);
    }
    return document.get();
  }
}
