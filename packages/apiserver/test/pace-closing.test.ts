import { once } from "node:events";
import { type AddressInfo, connect, createServer, Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import test from "ava";
import { paceClosing } from "../src/connection/pace-closing.ts";

const CONNECTIONS = 100;

/** The most sockets of the server that close in one turn, after `leave` was called for every connection. */
async function mostInATurn(leave: (client: Socket, accepted: Socket) => void): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const pairs: [Socket, Socket][] = [];
  let closed = 0;
  while (pairs.length < CONNECTIONS) {
    const client = connect((server.address() as AddressInfo).port, "127.0.0.1").resume();
    const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
    paceClosing(accepted.resume());
    accepted.on("error", () => {}).on("close", () => closed++);
    pairs.push([client, accepted]);
  }
  for (const pair of pairs) leave(...pair);
  let most = 0;
  while (closed < CONNECTIONS) {
    const before = closed;
    await nextTurn();
    most = Math.max(most, closed - before);
  }
  server.close();
  return most;
}

// The first 32 begin while the sockets are polled, and the next 32 at the end of that turn.
test.serial("connections that their clients end together are closed over several turns", async (t) => {
  t.true((await mostInATurn((client) => client.end())) <= 64);
});

test.serial("so are connections that are reset together", async (t) => {
  t.true((await mostInATurn((client) => client.resetAndDestroy())) <= 64);
});

test.serial("connections that the server closes do not wait", async (t) => {
  t.is(await mostInATurn((_client, accepted) => accepted.destroy()), CONNECTIONS);
});

test("a TLS socket closes by the methods of a plain one", (t) => {
  t.is(TLSSocket.prototype._final, Socket.prototype._final);
  t.is(TLSSocket.prototype._destroy, Socket.prototype._destroy);
});
