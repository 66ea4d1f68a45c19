/** Gives access to a TLS server's connections before Node verifies their clients. */

interface EarlySocket {
  prependOnceListener(event: "secure", listener: () => void): unknown;
}

/** What `onHandshake` needs of a TLS server. */
export interface KeylogServer<Socket> {
  on(event: "keylog", listener: (line: unknown, socket: Socket) => void): unknown;
}

/** Calls `begun` during each handshake, and its result when that has ended, before Node's own listener. */
export function onHandshake<Socket extends EarlySocket>(
  server: KeylogServer<Socket>,
  begun: (socket: Socket) => () => void,
): void {
  const seen = new WeakSet<Socket>();
  // No other event exposes a connection this early. Its key log line is a secret and is never read.
  server.on("keylog", (_line, socket) => {
    if (seen.has(socket)) return;
    seen.add(socket);
    socket.prependOnceListener("secure", begun(socket));
  });
}
