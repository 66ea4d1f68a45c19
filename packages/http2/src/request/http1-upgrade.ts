/**
 * An HTTP/1.1 upgrade request (RFC 9110, section 7.8). It is an ordinary request until a handler hijacks the
 * connection; if none does, the connection closes after the response.
 */
import type { IncomingMessage } from "node:http";
import { Http1Request } from "./http1-request.ts";
import { nodeHttp } from "./node-http.ts";
import type { SwitchedConnection } from "./request-stream.ts";

/** What Node gives with an `upgrade` event. */
export class Http1Upgrade extends Http1Request {
  readonly #request: IncomingMessage;
  readonly #head: Buffer;
  #isSwitched = false;

  /** `head`: bytes that the client has sent after the request. */
  constructor(request: IncomingMessage, head: Buffer) {
    const { socket } = request;
    const response = new nodeHttp.ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    super(request, response);
    this.#request = request;
    this.#head = head;
    // Node has released the socket, and no longer handles backpressure for the response.
    socket.on("error", () => socket.destroy());
    // A client may half-close the connection and still wait for the response.
    socket.allowHalfOpen = true;
    socket.on("drain", () => {
      if (!this.#isSwitched) response.emit("drain");
    });
    response.once("finish", () => socket.end());
  }

  get upgradesTo(): string {
    return (this.#request.headers.upgrade ?? "").toLowerCase();
  }

  /** There is no body: what follows belongs to the new protocol. */
  override get isBodyPending(): boolean {
    return false;
  }

  override get hasBody(): boolean {
    return false;
  }

  switchProtocol(): SwitchedConnection | undefined {
    if (this.#isSwitched || this.sink.headersSent || this.sink.destroyed) return undefined;
    this.#isSwitched = true;
    const { socket } = this.#request;
    this.sink.detachSocket(socket);
    return { request: this.#request, socket, head: this.#head };
  }

  override abort(): void {
    this.#request.socket.destroy();
  }
}

/** Protocols that a connection may be switched to. */
const PROTOCOLS: ReadonlySet<string> = new Set(["websocket", "spdy/3.1"]);

/** Whether to treat a request as an upgrade; other protocols are ignored, as the RFC allows. */
export function isUpgrade({ headers }: IncomingMessage): boolean {
  return PROTOCOLS.has((headers.upgrade ?? "").toLowerCase());
}
