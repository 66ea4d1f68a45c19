/**
 * The end of an HTTP/1.1 connection on which the client is still sending. Closing over bytes that nobody has
 * read resets the connection, and the client loses the answer that explains it: so what comes is thrown away
 * until the client has had its say.
 *
 * Bound: DISCARD_BYTES_MAX, and no longer than something comes.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { lookupTable } from "@quorate/base";
import { DISCARD_BYTES_MAX, LOOK_MS, QUIET_LOOKS_MAX } from "../unfinished-requests.ts";

const STATUS_OF: Readonly<Record<string, string>> = lookupTable({
  HPE_HEADER_OVERFLOW: "431 Request Header Fields Too Large",
  ERR_HTTP_REQUEST_TIMEOUT: "408 Request Timeout",
});

const ending = new WeakSet<Socket>();

/** Nothing that still comes on the connection is to be carried out. */
export function isEnding(socket: Socket): boolean {
  return ending.has(socket);
}

/** Ends the connection behind what was written to it. */
function endGently(socket: Socket): void {
  if (ending.has(socket)) return;
  ending.add(socket);
  socket.end();
  socket.resume();
  throwAway(socket, () => false);
}

/** Ends the connection where the client stops sending, or sends too much, before `isOver` says so. */
function throwAway(socket: Socket, isOver: () => boolean): void {
  let heard = socket.bytesRead;
  let quietLooks = 0;
  const bytesMax = heard + DISCARD_BYTES_MAX;
  const timer = setInterval(() => {
    const { bytesRead } = socket;
    quietLooks = bytesRead === heard ? quietLooks + 1 : 0;
    heard = bytesRead;
    const isDone = isOver();
    if (!isDone && (quietLooks === QUIET_LOOKS_MAX || bytesRead > bytesMax)) socket.destroy();
    if (isDone || socket.destroyed) clearInterval(timer);
  }, LOOK_MS).unref();
}

/**
 * Lets an answer arrive that may go out before its request's body has come, which many clients send to its
 * end all the same: the rest is thrown away. The connection goes on, unless the answer says that it ends.
 */
export function letArrive(request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request;
  // What Node ends a connection with that is not to be kept.
  socket.destroySoon = () => {
    delete (socket as Partial<Socket>).destroySoon;
    if (request.complete) socket.destroySoon();
    else endGently(socket);
  };
  response.once("finish", () => {
    if (request.complete) return;
    throwAway(socket, () => request.complete);
    // Node tells a request that has been answered nothing of its socket's end, but its reader has to know.
    const closed = () => request.destroy();
    socket.once("close", closed);
    request.once("close", () => socket.off("close", closed));
  });
}

/** Answers what can't be read as HTTP/1.1; a listener of Node's `clientError`. */
export function refuseClient(error: Error & { readonly code?: string }, socket: Socket): void {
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
