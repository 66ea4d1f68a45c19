/**
 * Lingering close of a connection whose client is still sending. Bytes that are unread at the close, or come
 * after it, reset the connection, and the client loses the last response. So input is discarded until the
 * client has finished.
 *
 * Bound: DISCARD_BYTES_MAX, and only while data keeps arriving.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { lookupTable } from "@quorate/base";
import { CHECK_MS, DISCARD_BYTES_MAX, QUIET_CHECKS_MAX } from "../unfinished-requests.ts";

const STATUS_OF: Readonly<Record<string, string>> = lookupTable({
  HPE_HEADER_OVERFLOW: "431 Request Header Fields Too Large",
  ERR_HTTP_REQUEST_TIMEOUT: "408 Request Timeout",
});

/** Bound: how long a client may go on sending after the last response of an HTTP/2 connection. */
const READING_MS_MAX = 60_000;

const ending = new WeakSet<Socket>();

/** Whether the connection is closing: no further request on it may be processed. */
export function isEnding(socket: Socket): boolean {
  return ending.has(socket);
}

/** Ends the connection after what was written to it. */
function endGently(socket: Socket): void {
  if (ending.has(socket)) return;
  ending.add(socket);
  socket.end();
  socket.resume();
  throwAway(socket, () => false);
}

/**
 * Ends an HTTP/2 connection after what was written to it. A client on a slow link sends window updates for as
 * long as it reads what the kernel still holds.
 */
export function endAfterReading(socket: Socket): void {
  socket.end(() => {
    if (socket.destroyed) return;
    const timer = setTimeout(() => socket.destroy(), READING_MS_MAX).unref();
    socket.once("close", () => clearTimeout(timer));
    throwAway(socket, () => false);
  });
}

/** Ends the connection if the client stops sending, or sends too much, before `isOver` returns true. */
function throwAway(socket: Socket, isOver: () => boolean): void {
  let heard = socket.bytesRead;
  let quietChecks = 0;
  const bytesMax = heard + DISCARD_BYTES_MAX;
  const timer = setInterval(() => {
    const { bytesRead } = socket;
    quietChecks = bytesRead === heard ? quietChecks + 1 : 0;
    heard = bytesRead;
    const isDone = isOver();
    if (!isDone && (quietChecks === QUIET_CHECKS_MAX || bytesRead > bytesMax)) socket.destroy();
    if (isDone || socket.destroyed) clearInterval(timer);
  }, CHECK_MS).unref();
}

/**
 * Discards the rest of a request body after an early response, so that the response arrives: many clients
 * send the whole body regardless. The connection is kept alive unless the response closes it.
 */
export function discardRestOfBody(request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request;
  // Node calls this to close a connection without keep-alive.
  socket.destroySoon = () => {
    delete (socket as Partial<Socket>).destroySoon;
    if (request.complete) socket.destroySoon();
    else endGently(socket);
  };
  response.once("finish", () => {
    if (request.complete) return;
    throwAway(socket, () => request.complete);
    // Node does not notify a finished request when its socket closes, but the body's reader must know.
    const closed = () => request.destroy();
    socket.once("close", closed);
    request.once("close", () => socket.off("close", closed));
  });
}

/** Responds to malformed HTTP/1.1; a listener for Node's `clientError`. */
export function rejectClient(error: Error & { readonly code?: string }, socket: Socket): void {
  // The parser may complain more than once about what was sent.
  if (ending.has(socket)) return;
  if (!socket.writable || error.code === "ECONNRESET") {
    socket.destroy();
    return;
  }
  const status = STATUS_OF[error.code ?? ""] ?? "400 Bad Request";
  socket.removeAllListeners("data");
  socket.write(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
  endGently(socket);
}
