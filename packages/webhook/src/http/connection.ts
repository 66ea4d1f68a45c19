/** One HTTP/1.1 connection, which carries one request at a time. */
import type { Socket } from "node:net";
import { guardStream } from "@quorate/base";
import { type HttpResponse, ResponseReader } from "./response-reader.ts";

/** The lifecycle callbacks of a connection. */
export interface ConnectionEvents {
  opened(connection: Connection): void;
  /** Instead of `opened`. */
  unreachable(error: unknown): void;
  /** Always called last; possibly twice. */
  closed(connection: Connection): void;
}

/** A request or its body. Other work runs between the chunks of a large one. */
export type HttpPayload = string | readonly (string | Buffer)[];

/** Receives the result of a request, once. */
export interface Outcome {
  readonly responded: (response: HttpResponse) => void;
  /** `isStale`: the connection was reused, and no byte of a response has arrived. */
  readonly failed: (error: unknown, isStale: boolean) => void;
}

/** Bound: time for a connection, and then for its TLS handshake; as in client-go. */
const CONNECT_MS = 30_000;
const HANDSHAKE_MS = 10_000;

/** Connects on construction. */
export class Connection {
  readonly #socket: Socket;
  readonly #watch: ConnectionEvents;
  #reader: ResponseReader | undefined;
  #outcome: Outcome | undefined;
  #isSettled = false;
  #isUsed = false;
  #hasUnsentChunks = false;
  isOpen = false;

  /** `ready`: the event with which the socket can be written to. */
  constructor(socket: Socket, ready: "connect" | "secureConnect", watch: ConnectionEvents) {
    this.#socket = socket;
    this.#watch = watch;
    socket.setNoDelay(true);
    const awaitHandshake = () => socket.setTimeout(HANDSHAKE_MS);
    socket.setTimeout(CONNECT_MS);
    if (ready === "secureConnect" && socket.connecting) socket.once("connect", awaitHandshake);
    else if (ready === "secureConnect") awaitHandshake();
    socket.once(ready, () => {
      this.isOpen = true;
      this.#isSettled = true;
      watch.opened(this);
    });
    guardStream(socket).on("data", (piece: Buffer) => this.#take(piece));
    socket.on("end", () => this.#end());
    socket.on("error", (error) => this.#fail(error));
    socket.on("timeout", () => {
      if (socket.connecting) this.#fail(Object.assign(new Error("i/o timeout"), { code: "ETIMEDOUT" }));
      else if (!this.isOpen) this.#fail(new Error("net/http: TLS handshake timeout"));
      this.destroy();
    });
    socket.on("close", () => {
      this.isOpen = false;
      this.#fail(new Error("EOF"));
      watch.closed(this);
    });
  }

  /** Sends a request; the connection must be open and idle. */
  carry(request: HttpPayload, bodyBytesMax: number, outcome: Outcome): void {
    this.#reader = new ResponseReader(bodyBytesMax);
    this.#outcome = outcome;
    this.#socket.setTimeout(0);
    this.#socket.ref();
    if (typeof request === "string") this.#socket.write(request);
    else this.#writeChunks(request, 0);
  }

  /** Waits for the next request, without keeping the process alive. */
  rest(idleMs: number): void {
    if (idleMs <= 0) {
      this.destroy();
      return;
    }
    this.#socket.setTimeout(idleMs);
    this.#socket.unref();
  }

  /** Closes the connection; the request in flight fails with `error`. */
  abort(error: Error): void {
    this.#fail(error);
    this.destroy();
  }

  /** Closes the connection without failing a request. */
  destroy(): void {
    this.isOpen = false;
    this.#isSettled = true;
    this.#outcome = undefined;
    this.#socket.destroy();
    this.#watch.closed(this);
  }

  #writeChunks(chunks: Exclude<HttpPayload, string>, at: number): void {
    this.#hasUnsentChunks = at + 1 < chunks.length;
    this.#socket.write(chunks[at]!, (error) => {
      if (!error && at + 1 < chunks.length) setImmediate(() => this.#writeChunks(chunks, at + 1));
    });
  }

  #take(piece: Buffer): void {
    // Unsolicited data.
    if (this.#reader === undefined || this.#outcome === undefined) {
      this.destroy();
      return;
    }
    try {
      const response = this.#reader.push(piece);
      if (response !== undefined) this.#complete(response);
    } catch (error) {
      this.abort(error as Error);
    }
  }

  #end(): void {
    if (this.#outcome === undefined || this.#reader === undefined) {
      // The server has closed an idle connection.
      if (this.isOpen) this.destroy();
      return;
    }
    try {
      this.#complete(this.#reader.end());
    } catch (error) {
      this.abort(error as Error);
    }
  }

  #complete(response: HttpResponse): void {
    const outcome = this.#outcome;
    this.#outcome = undefined;
    this.#isUsed = true;
    // Safety: after an early response, the next request would get between the chunks of this one.
    outcome?.responded(this.#hasUnsentChunks ? { ...response, isKeepAlive: false } : response);
  }

  #fail(error: unknown): void {
    if (!this.#isSettled) {
      this.#isSettled = true;
      this.#watch.unreachable(error);
      return;
    }
    const outcome = this.#outcome;
    this.#outcome = undefined;
    outcome?.failed(error, this.#isUsed && !this.#reader?.hasBegun);
  }
}
