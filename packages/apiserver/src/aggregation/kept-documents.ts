/**
 * What other servers say of themselves, kept for a minute: an older document is given while a new one is
 * fetched, and a server that fails is asked again after a pause that grows.
 */
import { createHash } from "node:crypto";
import { type Clock, messageOf } from "@quorate/base";
import type { ReadAnswer } from "../proxy/read-answer.ts";
import type { RemoteApi } from "./remote-api.ts";
import type { RemoteClient, RemoteQuestion } from "./remote-client.ts";

const FRESH_MS = 60_000;
const FIRST_PAUSE_MS = 500;

/** Whom the questions go through. */
type Asker = Pick<RemoteClient, "ask">;

/** What is asked, and what is made of the answer. */
export interface DocumentKind<T> {
  readonly question: (remote: RemoteApi) => Omit<RemoteQuestion, "etag">;
  /** Throws where the answer is of no use. */
  readonly read: (answer: ReadAnswer, remote: RemoteApi) => T;
}

interface Kept<T> {
  readonly etag: string | undefined;
  /** Of the whole answer. */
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
      // Whoever does not wait for it must not end by it.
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

  /** What has not changed stays the same object, also where the server has no tags: others are made of it. */
  #taken(answer: ReadAnswer): Kept<T> {
    const kept = this.#kept;
    if (answer.status === 304 && kept !== undefined) return kept;
    const { etag } = answer.headers;
    const digest = createHash("sha256").update(`${answer.status} `).update(answer.bytes).digest("hex");
    return { etag, digest, document: kept?.digest === digest ? kept.document : this.#read(answer) };
  }
}

/** Documents of one kind, of all servers; forgotten with the APIService that they belong to. */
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

  /** Rejects where the server's last answer was none, or of no use. */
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
