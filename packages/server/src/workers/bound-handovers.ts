/**
 * Bounds the connections that wait in the member's process for an API worker. `node:cluster` accepts every
 * connection there and queues it without a limit, so a burst, or a worker that is busy, would take the
 * store's file descriptors. It has no option for that: its listening handle is found as it begins to listen.
 */
import { subscribe } from "node:diagnostics_channel";
import type { Server } from "node:net";
import { clientConnections } from "@quorate/base/connection-budget";

interface AcceptedHandle {
  close(closed?: () => void): void;
}

interface ListeningHandle {
  onconnection(error: number, accepted?: AcceptedHandle): void;
}

let isSubscribed = false;

/** Holds for the ports that workers listen on from now on. */
export function boundHandovers(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  subscribe("tracing:net.server.listen:asyncEnd", (message) => {
    const { server } = message as { server: Server & { _handle: ListeningHandle | null } };
    const handle = server._handle;
    server.once("listening", () =>
      queueMicrotask(() => {
        // `node:cluster` takes the handle from its server; every other server keeps its own.
        if (handle && server._handle === null) countAccepted(handle);
      }),
    );
  });
}

function countAccepted(handle: ListeningHandle): void {
  const distribute = handle.onconnection;
  handle.onconnection = (error, accepted) => {
    if (accepted) {
      if (!clientConnections.acquire()) return accepted.close();
      // This process closes its copy when a worker has taken the connection.
      const { close } = accepted;
      accepted.close = (closed) => {
        accepted.close = close;
        clientConnections.release();
        accepted.close(closed);
      };
    }
    distribute.call(handle, error, accepted);
  };
}
