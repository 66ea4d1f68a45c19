/**
 * Tells who failed a TLS handshake, and why. Node destroys the socket of a client whose certificate it can't
 * verify, and then reports "socket hang up" without an address.
 */
import type { Server, TLSSocket } from "node:tls";
import { onHandshake } from "./on-handshake.ts";

/** The client of a connection; both are absent if it has closed the connection itself. */
export type RemoteEnd = Pick<TLSSocket, "remoteAddress" | "remotePort">;

/** Calls `failed` for each such connection of `server`, after closing it. */
export function onFailedHandshake(
  server: Server,
  failed: (remote: RemoteEnd, error: NodeJS.ErrnoException) => void,
): void {
  const remotes = new WeakMap<TLSSocket, RemoteEnd>();
  onHandshake(server, (socket: TLSSocket) => () => remotes.set(socket, remoteOf(socket)));
  server.on("tlsClientError", (error, socket) => {
    const remote = remotes.get(socket) ?? remoteOf(socket);
    const reason = socket.authorizationError;
    socket.destroy();
    failed(remote, reason ? new Error(`failed to verify certificate: ${reason}`) : error);
  });
}

function remoteOf({ remoteAddress, remotePort }: TLSSocket): RemoteEnd {
  return { remoteAddress, remotePort };
}
