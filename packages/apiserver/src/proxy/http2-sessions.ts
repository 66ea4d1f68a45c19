/**
 * A pool of HTTP/2 connections to one server. Requests share a connection up to the server's stream limit; an
 * idle one is closed after a while, and a silent one is pinged.
 */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type ClientSessionRequestOptions,
  connect,
  type OutgoingHttpHeaders,
} from "node:http2";
import type { Duplex } from "node:stream";
import { HEADER_BYTES_MAX } from "./backend-address.ts";

/** Bound: bytes of a response that the server may send before the client has read them. */
const STREAM_WINDOW_BYTES = 256 * 1024;
/** A client that does not read must not hold up the others of its connection: only streams are bounded. */
const CONNECTION_WINDOW_BYTES = 2 ** 30;
/** The assumed stream limit until the server's SETTINGS arrive. */
const STREAMS_AT_FIRST = 100;
const HEADERS_MAX = 10_000;
const LOOK_MS = 5_000;
const IDLE_LOOKS_MAX = 90_000 / LOOK_MS;
/** Compat: as in client-go, a ping after 30 s of silence, with 15 s for its response. */
const PING_LOOKS = 30_000 / LOOK_MS;
const SILENT_LOOKS_MAX = PING_LOOKS + 15_000 / LOOK_MS;

/** One connection, with what is open on it. */
class Session {
  readonly connection: ClientHttp2Session;
  readonly #socket: Duplex & { readonly bytesRead?: number };
  #streams = 0;
  #streamsMax = STREAMS_AT_FIRST;
  #heard = 0;
  #idleLooks = 0;
  #silentLooks = 0;
  #isRetired: boolean;

  constructor(socket: Duplex, isRetired: boolean, gone: (session: Session) => void) {
    this.#socket = socket;
    this.#isRetired = isRetired;
    // Safety: before Node's own listener, which takes a reset after a GOAWAY for the good end of all streams.
    socket.on("error", (error) => this.connection.destroy(error));
    this.connection = connect("https://backend", {
      createConnection: () => socket,
      settings: {
        enablePush: false,
        initialWindowSize: STREAM_WINDOW_BYTES,
        maxHeaderListSize: HEADER_BYTES_MAX,
      },
      maxHeaderListPairs: HEADERS_MAX,
      maxSendHeaderBlockLength: HEADER_BYTES_MAX,
    });
    this.connection.once("connect", () => this.connection.setLocalWindowSize(CONNECTION_WINDOW_BYTES));
    this.connection.on("remoteSettings", ({ maxConcurrentStreams }) => {
      this.#streamsMax = maxConcurrentStreams ?? STREAMS_AT_FIRST;
    });
    const timer = setInterval(() => this.#look(), LOOK_MS).unref();
    const end = (): void => {
      clearInterval(timer);
      gone(this);
    };
    this.connection.on("goaway", end);
    this.connection.on("close", end);
    // Its streams report the error to their users.
    this.connection.on("error", end);
  }

  get hasRoom(): boolean {
    const { closed, destroyed } = this.connection;
    return !closed && !destroyed && this.#streams < this.#streamsMax;
  }

  request(headers: OutgoingHttpHeaders, options: ClientSessionRequestOptions): ClientHttp2Stream {
    const stream = this.connection.request(headers, options);
    this.#streams++;
    // Short requests, such as scrapes, come and go between two looks.
    this.#idleLooks = 0;
    stream.once("close", () => {
      if (--this.#streams === 0 && this.#isRetired) this.connection.close();
    });
    return stream;
  }

  /** Closes only after the last stream, since a closing connection can't be pinged. */
  retire(): void {
    this.#isRetired = true;
    if (this.#streams === 0) this.connection.close();
  }

  #look(): void {
    this.#idleLooks = this.#streams === 0 ? this.#idleLooks + 1 : 0;
    if (this.#idleLooks >= IDLE_LOOKS_MAX) {
      this.connection.close();
      return;
    }
    // Also without streams: requests that time out on a dead connection may all fall between two looks.
    const heard = this.#socket.bytesRead ?? 0;
    this.#silentLooks = heard === this.#heard ? this.#silentLooks + 1 : 0;
    this.#heard = heard;
    if (this.#silentLooks >= SILENT_LOOKS_MAX) {
      this.connection.destroy(new Error("the server stopped responding"));
    } else if (this.#silentLooks === PING_LOOKS && !this.connection.destroyed) {
      this.connection.ping((error) => {
        if (error === null) this.#silentLooks = 0;
      });
    }
  }
}

/** The connections to one server. */
export class Http2Sessions {
  readonly #sessions = new Set<Session>();
  #isRetired = false;

  /** A connection with a free stream; undefined where a new connection is needed. */
  free(): Session | undefined {
    for (const session of this.#sessions) if (session.hasRoom) return session;
    return undefined;
  }

  /** Adds a connection that speaks HTTP/2. */
  add(socket: Duplex): Session {
    const session = new Session(socket, this.#isRetired, (gone) => this.#sessions.delete(gone));
    this.#sessions.add(session);
    return session;
  }

  /** Each ends with its last request. */
  retire(): void {
    this.#isRetired = true;
    for (const session of [...this.#sessions]) session.retire();
  }

  close(): void {
    // Without an error its streams would look complete.
    for (const { connection } of [...this.#sessions]) connection.destroy(new Error("the client is closed"));
  }
}
