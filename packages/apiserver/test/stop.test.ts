import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Agent, get } from "node:https";
import { type AddressInfo, connect, createServer } from "node:net";
import test from "ava";
import { throttledConnection } from "../src/connection/throttled-connection.ts";
import { ApiClient, responseOf } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

test("a stop lets a request end, ends watches, says GOAWAY and takes no new connection", async (t) => {
  const started = await startTestServer();
  const { server, ca, admin } = started;
  const client = new ApiClient(server.url, ca, admin);
  const watch = client.open("GET", `${CONFIG_MAPS}?watch=1`);
  await once(watch, "response");
  watch.resume();
  const body = Buffer.from(JSON.stringify(configMap("late")));
  const writing = client.session.request({
    ":method": "POST",
    ":path": CONFIG_MAPS,
    "content-type": "application/json",
  });
  const answer = responseOf(writing);
  writing.write(body.subarray(0, 10));
  await client.get("/readyz");
  const watchEnded = once(watch, "close");
  const goaway = once(client.session, "goaway");
  const stopped = server.stop({ graceMs: 5_000 });
  await goaway;
  await watchEnded;
  writing.end(body.subarray(10));
  t.is((await answer).status, 201);
  await stopped;
  t.is(await server.ended, undefined);
  const late = new ApiClient(server.url, ca, admin);
  await t.throwsAsync(() => late.get("/readyz"));
  await started.close();
});

test("a request that does not end in its grace is broken off", async (t) => {
  const started = await startTestServer();
  const { server, ca, admin } = started;
  const client = new ApiClient(server.url, ca, admin);
  const stream = client.session.request({ ":method": "POST", ":path": CONFIG_MAPS });
  const outcome = responseOf(stream).then(
    ({ status }) => status,
    () => "broken off",
  );
  stream.write("{");
  await client.get("/readyz");
  await server.stop({ graceMs: 50 });
  t.not(await outcome, 201);
  await started.close();
});

test("a port in use is an error of the start", async (t) => {
  const started = await startTestServer();
  const { port } = started.server;
  const error = await t.throwsAsync(() => startTestServer({ listen: { host: "127.0.0.1", port } }));
  t.is((error as NodeJS.ErrnoException).code, "EADDRINUSE");
  await started.close();
});

test("new requests can get a 429 while others drain, and watches end in steps", async (t) => {
  const started = await startTestServer({
    limits: { shutdownSendsRetryAfter: true, watchTerminationMs: 5_000 },
  });
  const { server, ca, admin } = started;
  const client = new ApiClient(server.url, ca, admin);
  const watches = Array.from({ length: 50 }, () => client.open("GET", `${CONFIG_MAPS}?watch=1`).resume());
  await Promise.all(watches.map((watch) => once(watch, "response")));
  const writing = client.session.request({
    ":method": "POST",
    ":path": CONFIG_MAPS,
    "content-type": "application/json",
  });
  const written = responseOf(writing);
  await client.get("/readyz");
  const ended = Promise.all(watches.map((watch) => once(watch, "close")));
  const stoppedAt = performance.now();
  const stopped = server.stop({ graceMs: 30_000 });
  await ended;
  t.true(performance.now() - stoppedAt > 190);
  const late = new ApiClient(server.url, ca, admin);
  const goaway = once(late.session, "goaway");
  t.like(await late.get(CONFIG_MAPS), { status: 429, headers: { "retry-after": "5" } });
  await goaway;
  const agent = new Agent({ ca, ...admin, keepAlive: true });
  const [response] = await once(get(`${server.url}${CONFIG_MAPS}`, { agent }), "response");
  t.like(response.resume(), { statusCode: 429, headers: { connection: "close" } });
  writing.end(JSON.stringify(configMap("late")));
  t.is((await written).status, 201);
  await stopped;
  await started.close();
});

test("a throttled connection passes all bytes in both directions, no faster than allowed", async (t) => {
  const server = createServer((socket) => {
    const throttled = throttledConnection(socket, 1_000_000);
    throttled.pipe(throttled);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const sent = randomBytes(400_000);
  const startedAt = performance.now();
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1").end(sent);
  t.true(Buffer.concat(await socket.toArray()).equals(sent));
  t.true(performance.now() - startedAt > 190);
});
