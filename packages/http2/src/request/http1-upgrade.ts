/**
 * A request over HTTP/1.1 whose client wants to speak another protocol on the connection from now on (RFC
 * 9110, section 7.8). It is a request like any other until somebody takes the connection; where nobody does,
 * its answer is the last of the connection.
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

  /** `head`: bytes that the client has sent behind the request. */
  constructor(request: IncomingMessage, head: Buffer) {
    const { socket } = request;
    const response = new nodeHttp.ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    super(request, response);
    this.#request = request;
    this.#head = head;
    // Node has let go of the socket, and of what it did for a response that has to wait for its client.
    socket.on("error", () => socket.destroy());
    // A client may have said all that it has to say, and still wait for what it is told.
    socket.allowHalfOpen = true;
    socket.on("drain", () => {
      if (!this.#isSwitched) response.emit("drain");
    });
    response.once("finish", () => socket.end());
  }

  get upgradesTo(): string {
    return (this.#request.headers.upgrade ?? "").toLowerCase();
  }

  /** There is none: what comes next is of the other protocol. */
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

/** Whether an `upgrade` is to be made of a request; any other protocol is ignored, as it may be. */
export function isUpgrade({ headers }: IncomingMessage): boolean {
  return PROTOCOLS.has((headers.upgrade ?? "").toLowerCase());
}
