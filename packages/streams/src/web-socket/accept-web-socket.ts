/**
 * The server's end of a WebSocket that carries streams (RFC 6455).
 *
 * Bound: a client's message may have any length, and comes as pieces of PIECE_BYTES_MAX at most.
 */
import type { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { guardStream } from "@quorate/base";
import type { ServerOptions, WebSocket, WebSocketServer } from "ws";
import { listedIn, type UpgradeRequest } from "../upgrade.ts";
import { loadWs } from "./load-ws.cjs";
import { MessageCutter, PIECE_BYTES_MAX } from "./message-cutter.ts";

/** Bound: how long a client may take to read what was sent before the close, such as an exit status. */
const CLOSE_MS = 10 * 60_000;

/** The WebSockets whose latest `message` was a non-final chunk. */
const unfinished = new WeakSet<WebSocket>();
const agreed = new WeakMap<IncomingMessage, string>();
let server: WebSocketServer | undefined;

function createServer(): WebSocketServer {
  // The library's types lack `closeTimeout`.
  const options: ServerOptions & { readonly closeTimeout: number } = {
    closeTimeout: CLOSE_MS,
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: PIECE_BYTES_MAX,
    skipUTF8Validation: true,
  };
  const created = new (loadWs().WebSocketServer)(options);
  // The library rejects subprotocols with a slash, which tunnels use, so none are passed to it.
  return created.on("headers", (headers, request) => {
    const protocol = agreed.get(request);
    if (protocol !== undefined) headers.push(`Sec-WebSocket-Protocol: ${protocol}`);
  });
}

/** The WebSocket subprotocols that the client offers, in order of preference. */
export function offeredProtocols(request: Pick<IncomingMessage, "headers">): string[] {
  return listedIn(request.headers["sec-websocket-protocol"]);
}

/**
 * Responds with 101, and with `protocol` unless it is "". Resolves with the WebSocket; undefined if the
 * client disconnected or its handshake was rejected.
 */
export function acceptWebSocket(
  upgrade: UpgradeRequest<Duplex>,
  protocol: string,
): Promise<WebSocket | undefined> {
  const { request, socket, head } = upgrade;
  if (protocol !== "") agreed.set(request, protocol);
  delete request.headers["sec-websocket-protocol"];
  if (!socket.readable || !socket.writable) {
    socket.destroy();
    return Promise.resolve(undefined);
  }
  if (socket instanceof Socket) socket.setTimeout(0).setNoDelay();
  const cutter = new MessageCutter(socket, head);
  return new Promise((resolve) => {
    cutter.once("close", () => resolve(undefined));
    server ??= createServer();
    server.handleUpgrade(request, cutter, Buffer.alloc(0), (webSocket) => {
      // A client that breaks the protocol has its connection closed by the library; there is no more to do.
      guardStream(webSocket).on("error", () => {});
      webSocket.on("message", () => {
        if (cutter.takeEnd()) unfinished.delete(webSocket);
        else unfinished.add(webSocket);
      });
      resolve(webSocket);
    });
  });
}

/** For a listener of `message`: whether the peer's message ends with what it is given. */
export function endsMessage(webSocket: WebSocket): boolean {
  return !unfinished.has(webSocket);
}
