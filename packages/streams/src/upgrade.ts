/**
 * The server side of an HTTP/1.1 protocol upgrade (RFC 9110, section 7.8). The response is written here,
 * since Node has released the connection by then.
 */
import { type IncomingHttpHeaders, type IncomingMessage, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { SPDY_PROTOCOL } from "./spdy/frame.ts";

/** What Node gives with an `upgrade` event. */
export interface UpgradeRequest<Connection extends Duplex = Socket> {
  readonly request: IncomingMessage;
  readonly socket: Connection;
  /** Bytes that the client has sent after the request. */
  readonly head: Buffer;
}

/** The protocols that may run on SPDY streams, as the client lists them. */
export const PROTOCOL_VERSION_HEADER = "x-stream-protocol-version";
const ACCEPTED_VERSIONS_HEADER = "X-Accepted-Stream-Protocol-Versions";
/** A client that does not read its error response is disconnected. */
const LINGER_MS = 10_000;

/** Whether the client requests a WebSocket upgrade. */
export function isWebSocketUpgrade(headers: IncomingHttpHeaders): boolean {
  return (headers.upgrade ?? "").toLowerCase() === "websocket";
}

/** The items of a header that is a list. */
export function listedIn(header: string | readonly string[] | undefined): string[] {
  const text = typeof header === "string" ? header : (header ?? []).join(",");
  return text
    .split(",")
    .map((item) => item.trim())
    .filter((item) => item !== "");
}

/** Responds with a plain text error and ends the connection. */
export function rejectUpgrade(
  { socket }: UpgradeRequest<Duplex>,
  status: number,
  text: string,
  headers: readonly string[] = [],
): void {
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}`,
    "Content-Type: text/plain; charset=utf-8",
    `Content-Length: ${Buffer.byteLength(text)}`,
    "Connection: close",
    ...headers,
  ];
  socket.on("error", () => socket.destroy());
  socket.end(`${lines.join("\r\n")}\r\n\r\n${text}`);
  socket.resume();
  const timer = setTimeout(() => socket.destroy(), LINGER_MS).unref();
  socket.once("close", () => clearTimeout(timer));
}

/**
 * Upgrades to SPDY and negotiates the first subprotocol that both sides support. Returns that subprotocol;
 * the connection then belongs to a SPDY server. Undefined if the client was rejected.
 */
export function acceptSpdy(upgrade: UpgradeRequest, known: readonly string[]): string | undefined {
  const { request, socket, head } = upgrade;
  if (!(request.headers.upgrade ?? "").toLowerCase().includes(SPDY_PROTOCOL.toLowerCase())) {
    rejectUpgrade(upgrade, 400, `unable to upgrade: the protocol must be ${SPDY_PROTOCOL} or websocket`);
    return undefined;
  }
  const wanted = listedIn(request.headers[PROTOCOL_VERSION_HEADER]);
  if (wanted.length === 0) {
    rejectUpgrade(upgrade, 400, "unable to upgrade: header X-Stream-Protocol-Version names no protocol");
    return undefined;
  }
  const protocol = wanted.find((name) => known.includes(name));
  if (protocol === undefined) {
    const sides = `client supports [${wanted.join(" ")}], server accepts [${known.join(" ")}]`;
    const accepted = known.map((name) => `${ACCEPTED_VERSIONS_HEADER}: ${name}`);
    rejectUpgrade(upgrade, 403, `unable to upgrade: unable to negotiate protocol: ${sides}`, accepted);
    return undefined;
  }
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${SPDY_PROTOCOL}\r\n` +
      `X-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
  );
  if (head.length > 0) socket.unshift(head);
  return protocol;
}
