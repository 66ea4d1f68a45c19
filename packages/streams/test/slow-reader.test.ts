// Runs in its own process: it mocks the timers.
import { once } from "node:events";
import { mock } from "node:test";
import test from "ava";
import { WebSocket } from "ws";
import { acceptWebSocket, closeWebSocket } from "../src/index.ts";
import { upgradeServer } from "./support/upgrade-server.ts";

test.serial("a client that reads slowly gets all that was sent before the close", async (t) => {
  const accepted = Promise.withResolvers<WebSocket | undefined>();
  const port = await upgradeServer(t, (upgrade) => accepted.resolve(acceptWebSocket(upgrade, "")));
  const client = new WebSocket(`ws://127.0.0.1:${port}/`);
  await once(client, "open");
  const server = (await accepted.promise)!;
  let last = "";
  client.on("message", (message: Buffer) => {
    last = message.toString("latin1", 0, 10);
  });
  client.pause();
  // More than the kernel's buffers take.
  server.send(Buffer.alloc(16 << 20));
  server.send("the status");
  mock.timers.enable({ apis: ["setTimeout"] });
  closeWebSocket(server);
  for (let second = 0; second < 120; second++) mock.timers.tick(1_000);
  mock.timers.reset();
  client.resume();
  const [code] = await once(client, "close");
  t.deepEqual([last, code], ["the status", 1000]);
});

test.serial("a closing WebSocket stays open while its client pings, and no longer", async (t) => {
  const accepted = Promise.withResolvers<WebSocket | undefined>();
  const port = await upgradeServer(t, (upgrade) => accepted.resolve(acceptWebSocket(upgrade, "")));
  const client = new WebSocket(`ws://127.0.0.1:${port}/`);
  t.teardown(() => client.terminate());
  await once(client, "open");
  const server = (await accepted.promise)!;
  const closed = once(server, "close").then(() => "closed");
  client.pause();
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  closeWebSocket(server);
  for (let count = 0; count < 12; count++) {
    mock.timers.tick(5_000);
    client.ping();
    t.is(await Promise.race([closed, once(server, "ping").then(() => "open")]), "open");
  }
  mock.timers.tick(10_000);
  await closed;
});
