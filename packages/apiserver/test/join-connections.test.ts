// Runs in its own process: it mocks the timers.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { mock } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import test, { type ExecutionContext } from "ava";
import { Backend, type BackendSwitch } from "../src/proxy/backend.ts";
import { HALF_CLOSED_MS, joinConnections } from "../src/proxy/join-connections.ts";
import { passBytes } from "../src/proxy/pass-bytes.ts";

const head = Buffer.alloc(0);

async function listen(t: ExecutionContext): Promise<{ port: number; accepted: Promise<Socket> }> {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const accepted = once(server, "connection").then(([socket]) => socket as Socket);
  return { port: (server.address() as AddressInfo).port, accepted };
}

async function socketPair(t: ExecutionContext): Promise<[Socket, Socket]> {
  const { port, accepted } = await listen(t);
  const near = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
  t.teardown(() => void near.destroy());
  return [near, await accepted];
}

async function join(t: ExecutionContext) {
  const [client, toClient] = await socketPair(t);
  const [backend, toBackend] = await socketPair(t);
  const joined = joinConnections({ socket: toClient, head }, { socket: toBackend, head });
  return { client, toClient, backend, toBackend, joined };
}

test.serial("what was read from a backend reaches the client although the backend breaks", async (t) => {
  const { client, toClient, backend, toBackend, joined } = await join(t);
  toClient.cork();
  backend.write("the status");
  while (toClient.writableLength === 0) await nextTurn();
  backend.resetAndDestroy();
  await once(toBackend, "error");
  t.is(await text(client), "the status");
  await joined;
});

test.serial("what waits in a paused backend's buffer reaches a tunnel although it is reset", async (t) => {
  const [backend, toBackend] = await socketPair(t);
  const tunnel = new PassThrough();
  passBytes(toBackend, tunnel, () => {});
  toBackend.pause();
  backend.write("the status");
  while (toBackend.readableLength === 0) await nextTurn();
  backend.resetAndDestroy();
  await once(toBackend, "error");
  t.is(await text(tunnel), "the status");
});

test.serial("a half-closed connection lasts while the other side sends, and no longer", async (t) => {
  const { client, toClient, backend, joined } = await join(t);
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  backend.end();
  await once(client.resume(), "end");
  while (!toClient.writableFinished) await nextTurn();
  for (let count = 0; count < 3; count++) {
    client.write("more");
    await once(backend, "data");
    mock.timers.tick(HALF_CLOSED_MS);
    t.false(toClient.destroyed);
  }
  mock.timers.tick(HALF_CLOSED_MS);
  t.true(toClient.destroyed);
  await joined;
});

test.serial("an upgraded connection is read to its end after a write has failed", async (t) => {
  const { port, accepted } = await listen(t);
  const headers = { host: "a", connection: "Upgrade", upgrade: "SPDY/3.1" };
  const request = { method: "POST", path: "/", headers, hasBody: false };
  const upgraded = new Backend({ host: "127.0.0.1", port }).upgrade(request);
  const kubelet = await accepted;
  await once(kubelet, "data");
  kubelet.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n");
  const { socket } = (await upgraded) as BackendSwitch;
  socket.allowHalfOpen = true;
  kubelet.write("the status");
  kubelet.resetAndDestroy();
  socket.write("input");
  let heard = "";
  socket.on("data", (piece) => {
    heard += piece;
  });
  await once(socket, "end");
  t.is(heard, "the status");
  socket.write("more input");
  t.regex((await once(socket, "error"))[0].code, /EPIPE|ECONNRESET/);
});
