/**
 * Node's TLS gives a connection a read buffer of 64 KiB for good, unless the first bytes have been read
 * before it takes over: then the buffer grows by need, in pieces of 16 KiB. That is slower for large uploads,
 * so only a server with many connections does it.
 */
import type { Server } from "node:https";
import type { Socket } from "node:net";

/** Call it before any other `connection` listener is added. `isCrowded` is asked for each connection. */
export function useSmallReadBuffers(
  server: Server,
  isCrowded: () => boolean,
  handshakeTimeoutMs: number,
): void {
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
      if (socket.readableLength > 0) startTls(socket);
      else close();
    });
  });
}
