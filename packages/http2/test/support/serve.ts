/** An HTTP/2 server on loopback, without TLS. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { ExecutionContext } from "ava";
import { H2Connection, type H2ConnectionOptions, type H2Stream, type HeaderField } from "../../src/index.ts";

type Handler = (stream: H2Stream, fields: readonly HeaderField[]) => void;

export const BOUNDS: Omit<H2ConnectionOptions, "request" | "closed"> = {
  concurrentStreamsMax: 100,
  streamWindowBytes: 64 * 1024,
  connectionWindowBytes: 1024 * 1024,
  headerBytesMax: 64 * 1024,
  queuedBytesMax: 16 * 1024 * 1024,
  resets: { burst: 100, rate: 100 },
  idleTimeoutMs: 0,
  keepAliveIntervalMs: 0,
  keepAliveTimeoutMs: 0,
};

/** A server that hands its streams to `handler`; ends with the test. */
export async function serve(
  t: ExecutionContext,
  handler: Handler,
  bounds: Partial<H2ConnectionOptions> = {},
): Promise<number> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    new H2Connection(socket, { ...BOUNDS, request: handler, closed: () => {}, ...bounds });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}
