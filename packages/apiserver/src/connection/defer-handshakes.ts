/**
 * A server with many connections reads a new one's first bytes before TLS takes over, for two reasons.
 *
 * Node's TLS otherwise gives it a read buffer of 64 KiB for good; this way the buffer grows by need, in
 * pieces of 16 KiB, which is slower for large uploads.
 *
 * And a client that has given up in the accept queue costs no handshake. Those handshakes would keep the
 * queue longer than client-go's timeout of 10 s, so that every client gives up, and returns to its end.
 */
import type { Server } from "node:https";
import type { Socket } from "node:net";

/** Whether the client has closed its side, though what it sent before is still unread. */
function hasGivenUp(socket: Socket): boolean {
  return (
    socket.destroyed || (socket as { _readableState?: { ended?: boolean } })._readableState?.ended === true
  );
}

/** Call it before any other `connection` listener is added. `isCrowded` is asked for each connection. */
export function deferHandshakes(server: Server, isCrowded: () => boolean, handshakeTimeoutMs: number): void {
  const listeners = server.listeners("connection") as ((socket: Socket) => void)[];
  const startTls = (socket: Socket): void => {
    for (const listener of listeners) listener.call(server, socket);
  };
  server.removeAllListeners("connection");
  server.on("connection", (socket: Socket) => {
    if (!isCrowded()) return startTls(socket);
    const close = (): void => void socket.destroy();
    socket.on("error", close).setTimeout(handshakeTimeoutMs, close);
    socket.once("readable", () => {
      socket.setTimeout(0, close);
      // Node reads the end of a stream one turn after its bytes.
      setImmediate(() => setImmediate(() => (hasGivenUp(socket) ? close() : startTls(socket))));
    });
  });
}
