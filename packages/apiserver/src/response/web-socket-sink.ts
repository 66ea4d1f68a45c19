/**
 * A response as messages of a WebSocket (RFC 6455): each write is one. Browsers, and Java clients, watch that
 * way. What the client sends is ignored.
 */
import type { Duplex } from "node:stream";
import type { ResponseSink } from "@quorate/http2";
import { badRequest } from "@quorate/object";
import { loadWs } from "@quorate/streams";
import type { ServerOptions, WebSocket, WebSocketServer } from "ws";
import type { Exchange } from "../exchange.ts";

/** Bound: the size of a client's message, which is ignored. */
const RECEIVED_BYTES_MAX = 64 * 1024;
const GOOD_END = 1000;
/** The token that browsers, which can't set headers, send as one of the protocols. */
export const TOKEN_PROTOCOL = "base64url.bearer.authorization.k8s.io.";

let server: WebSocketServer | undefined;
const SERVER_OPTIONS: ServerOptions = {
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  maxPayload: RECEIVED_BYTES_MAX,
  // The first subprotocol that is not a token: the response must name one that the client offered.
  handleProtocols: (protocols) => [...protocols].find((name) => !name.startsWith(TOKEN_PROTOCOL)) ?? false,
};

/** Whether the response is to be sent over a WebSocket. */
export function wantsWebSocket({ request }: Exchange): boolean {
  return request.upgradesTo === "websocket";
}

/** Switches the connection over; undefined where the client is gone or the handshake was rejected. */
export function openWebSocket(exchange: Exchange, isText: boolean): Promise<ResponseSink | undefined> {
  requireHandshake(exchange);
  const connection = exchange.switchProtocol();
  if (connection === undefined) return Promise.resolve(undefined);
  const { request, socket, head } = connection;
  return new Promise((resolve) => {
    const gone = () => resolve(undefined);
    socket.once("close", gone);
    server ??= new (loadWs().WebSocketServer)(SERVER_OPTIONS);
    server.handleUpgrade(request, socket, head, (webSocket) => {
      socket.off("close", gone);
      resolve(new WebSocketSink(webSocket, socket, isText));
    });
  });
}

/** Rejects what the library would reject itself, but with a Status that API clients understand. */
function requireHandshake({ headers, method }: Exchange): void {
  const version = headers["sec-websocket-version"];
  const isKey = /^[+/0-9A-Za-z]{22}==$/.test(headers["sec-websocket-key"] ?? "");
  if (method === "GET" && isKey && (version === "13" || version === "8")) return;
  throw badRequest(
    "bad WebSocket handshake: a GET with Sec-WebSocket-Version 13 and a Sec-WebSocket-Key is needed",
  );
}

class WebSocketSink implements ResponseSink {
  readonly keepsWrites = true;
  readonly #webSocket: WebSocket;
  readonly #socket: Duplex;
  readonly #isText: boolean;

  constructor(webSocket: WebSocket, socket: Duplex, isText: boolean) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#isText = isText;
    // A client that breaks the protocol has its connection closed by the library; there is no more to do.
    webSocket.on("error", () => {});
  }

  get destroyed(): boolean {
    return this.#webSocket.readyState !== this.#webSocket.OPEN;
  }

  get writableEnded(): boolean {
    return this.destroyed;
  }

  get writableNeedDrain(): boolean {
    return this.#socket.writableNeedDrain;
  }

  write(bytes: Buffer, written?: (error?: Error | null) => void): boolean {
    this.#webSocket.send(bytes, { binary: !this.#isText }, (error) => written?.(error));
    return !this.writableNeedDrain;
  }

  end(bytes?: Buffer): void {
    if (bytes !== undefined) this.write(bytes);
    this.#webSocket.close(GOOD_END);
  }

  on(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#socket.on(event, listener);
    else this.#webSocket.on(event, listener);
  }

  off(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#socket.off(event, listener);
    else this.#webSocket.off(event, listener);
  }
}
