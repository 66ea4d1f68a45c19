import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { buffer, text } from "node:stream/consumers";
import {
  ChannelSocket,
  MessageStream,
  openCommand,
  readStatus,
  requestUpgrade,
  SpdyConnection,
} from "@quorate/streams";
import anyTest, { type ExecutionContext, type TestFn } from "ava";
import { WebSocket } from "ws";
import { ApiClient } from "./support/api-client.ts";
import type { KeyPair } from "./support/certificates.ts";
import { type FakeKubelet, startFakeKubelet } from "./support/fake-kubelet.ts";
import { PODS } from "./support/objects.ts";
import { startTestServer, type TestServer } from "./support/test-server.ts";

interface Context {
  readonly started: TestServer;
  readonly admin: ApiClient;
  readonly kubelets: Readonly<Record<"old" | "new" | "dying", FakeKubelet>>;
}

const test = anyTest as TestFn<Context>;
const ALL = "stdin=true&stdout=true&stderr=true";

let close = async (): Promise<void> => {};
test.before(async (t) => {
  const other = await startTestServer();
  const client = await other.issue("CN=api-server");
  const started = await startTestServer({
    tls: { ...other.serving, clientCa: other.ca, kubelet: { ...client, ca: other.ca } },
    proxying: { reachesLoopbackKubelets: true },
  });
  const admin = new ApiClient(started.server.url, started.ca, started.admin);
  const kubelets = {
    old: await startFakeKubelet(started.serving, started.ca, ["spdy/3.1"]),
    new: await startFakeKubelet(started.serving, started.ca, ["spdy/3.1", "websocket"]),
    dying: await startFakeKubelet(started.serving, started.ca, ["spdy/3.1"]),
  };
  t.context = { started, admin, kubelets };
  for (const name of ["old", "new", "dying"] as const) {
    const node = { kind: "Node", apiVersion: "v1", metadata: { name } };
    t.is((await admin.post("/api/v1/nodes", node)).status, 201);
    const status = {
      addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
      daemonEndpoints: { kubeletEndpoint: { Port: kubelets[name].port } },
      ...(name === "new" && { declaredFeatures: ["ExtendWebSocketsToKubelet"] }),
    };
    t.is((await admin.patch(`/api/v1/nodes/${name}/status`, "merge", { status })).status, 200);
    t.is((await admin.post(PODS, podOn(name, name))).status, 201);
  }
  close = async () => {
    for (const kubelet of Object.values(kubelets)) kubelet.close();
    admin.close();
    await started.close();
    await other.close();
  };
});
test.after.always(() => close());

function podOn(name: string, nodeName: string, containers = ["main"]) {
  const spec = { nodeName, containers: containers.map((one) => ({ name: one, image: "i" })) };
  return { kind: "Pod", apiVersion: "v1", metadata: { name }, spec };
}

function openWebSocket({ started }: Context, path: string, protocol: string, who?: KeyPair): WebSocket {
  const url = `${started.server.url}${PODS}/${path}`.replace("https:", "wss:");
  const header = "sec-websocket-protocol";
  const socket = new WebSocket(url, {
    ca: started.ca,
    ...(who ?? started.admin),
    headers: { [header]: protocol },
  });
  // The library knows no names with a slash.
  socket.once("upgrade", (answer) => delete answer.headers[header]);
  return socket;
}

async function denialOf(socket: WebSocket): Promise<string> {
  socket.on("error", () => {});
  const [, answer] = (await once(socket, "unexpected-response")) as [unknown, IncomingMessage];
  return `${answer.statusCode} ${await text(answer)}`;
}

async function openSpdy({ started }: Context, path: string, protocol: string): Promise<SpdyConnection> {
  const { hostname, port } = new URL(started.server.url);
  const headers = { connection: "Upgrade", upgrade: "SPDY/3.1", "x-stream-protocol-version": protocol };
  const answer = await requestUpgrade({
    ...{ hostname, port, method: "POST", path: `${PODS}/${path}`, headers },
    ...{ ca: started.ca, ...started.admin },
  });
  if (!answer.isAgreed) throw new Error(`${answer.response.statusCode} ${await text(answer.response)}`);
  return new SpdyConnection(answer.socket, { isServer: false });
}

async function runOverWebSocket(t: ExecutionContext<Context>, pod: string, protocol: string): Promise<void> {
  const webSocket = openWebSocket(t.context, `${pod}/exec?${ALL}&command=say&command=a+b`, protocol);
  const socket = new ChannelSocket(webSocket, { protocol, readable: [1, 2, 3], channels: 5, isClient: true });
  const [stdin, stdout, stderr, error] = socket.channels;
  await once(webSocket, "open");
  const sent = "words ".repeat(100_000);
  stdin!.end(sent);
  const said = await Promise.all([text(stdout!), text(stderr!), text(error!)]);
  t.true(said[0] === sent.toUpperCase());
  t.is(said[1], "say|a b");
  t.is(readStatus(said[2])?.details?.causes[0]?.message, "3");
  await socket.closed;
}

test("today's WebSocket protocol reaches kubelets as it is, and older ones translated", async (t) => {
  const { kubelets } = t.context;
  await runOverWebSocket(t, "new", "v5.channel.k8s.io");
  await runOverWebSocket(t, "old", "v5.channel.k8s.io");
  const asked = "/exec/default/old/main?command=say&command=a+b&input=1&output=1&error=1";
  t.true(kubelets.old.asked.includes(`spdy/3.1 POST ${asked}`));
  t.true(kubelets.new.asked.includes(`websocket GET ${asked.replace("/old/", "/new/")}`));
  t.deepEqual([...kubelets.old.clients], ["api-server"]);
});

test.serial("a translated command gets all input that its client sent before closing", async (t) => {
  const input = t.context.kubelets.old.nextInput();
  const webSocket = openWebSocket(t.context, `old/exec?${ALL}&command=tar`, "v5.channel.k8s.io");
  await once(webSocket, "open");
  webSocket.send(Buffer.concat([Buffer.of(0), Buffer.alloc(100_000, "a")]));
  webSocket.close();
  t.is((await input).length, 100_000);
});

test("a command over SPDY is joined with its kubelet", async (t) => {
  const connection = await openSpdy(t.context, `old/exec?${ALL}&command=say`, "v4.channel.k8s.io");
  const options = { stdin: true, stdout: true, stderr: true, tty: false };
  const { stdin, stdout, stderr, error } = await openCommand(connection, options);
  stdin!.end("words");
  t.deepEqual(await Promise.all([text(stdout!), text(stderr!)]), ["WORDS", "say"]);
  t.is(readStatus(await text(error))?.reason, "NonZeroExitCode");
  await connection.closed;
});

for (const pod of ["old", "new"]) {
  test(`ports are forwarded through a tunnel in a WebSocket (${pod} kubelet)`, async (t) => {
    const webSocket = openWebSocket(t.context, `${pod}/portforward`, "SPDY/3.1+portforward.k8s.io");
    await once(webSocket, "open");
    const connection = new SpdyConnection(new MessageStream(webSocket), { isServer: false });
    const headers = { port: "80", requestid: "1" };
    const error = await connection.open({ ...headers, streamtype: "error" });
    error.end();
    const data = await connection.open({ ...headers, streamtype: "data" });
    const sent = Buffer.alloc(3_000_000, "0123456789");
    data.end(sent);
    t.true(sent.equals(await buffer(data)));
    t.is(await text(error), "");
    connection.close();
    await connection.closed;
  });
}

test("a kubelet that ends a command's connection is told to the client", async (t) => {
  const { kubelets } = t.context;
  const protocol = "v5.channel.k8s.io";
  const webSocket = openWebSocket(t.context, "dying/exec?stdout=1&command=hang", protocol);
  const socket = new ChannelSocket(webSocket, { protocol, readable: [1, 2, 3], channels: 5, isClient: true });
  await once(webSocket, "open");
  await once(webSocket, "message");
  kubelets.dying.cut();
  t.regex(readStatus(await text(socket.channels[3]!))?.message ?? "", /Internal error occurred: /);
  await socket.closed;
});

test("who may read pods may not run commands in them, whatever the method", async (t) => {
  const { started } = t.context;
  const reader = await started.issue("CN=reader");
  const socket = openWebSocket(t.context, "new/exec?stdout=1&command=ls", "v5.channel.k8s.io", reader);
  t.regex(await denialOf(socket), /^403 .*"reason":"Forbidden"/);
});

test("what can't be connected says why", async (t) => {
  const { admin } = t.context;
  const message = async (method: "get" | "post", path: string) => {
    const answer =
      method === "get" ? await admin.get(`${PODS}/${path}`) : await admin.post(`${PODS}/${path}`, "");
    return `${answer.status} ${answer.json.message}`;
  };
  t.is(await message("post", "new/exec?command=ls&stdout=1"), "400 Upgrade request required");
  t.is(await message("get", "new/portforward"), "400 Upgrade request required");
  await admin.post(PODS, podOn("two", "new", ["a", "b"]));
  const choose = "400 a container name must be specified for pod two, choose one of: [a b]";
  t.is(await message("post", "two/exec?command=ls"), choose);
  t.is(await message("get", "two/log"), choose);
  t.is(await message("post", "new/attach?container=x"), "400 container x is not valid for pod new");
  await admin.post(PODS, podOn("lost", "nowhere"));
  t.is(await message("get", "lost/log"), '404 nodes "nowhere" not found');
  await admin.post("/api/v1/nodes", { kind: "Node", apiVersion: "v1", metadata: { name: "silent" } });
  await admin.post(PODS, podOn("quiet", "silent"));
  t.is(await message("get", "quiet/log"), "500 no preferred addresses found; known addresses: []");
  const status = {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: 1 } },
  };
  await admin.patch("/api/v1/nodes/silent/status", "merge", { status });
  const why = "dial tcp 127.0.0.1:1: connect: connection refused";
  t.is(
    await message("get", "quiet/log"),
    `500 Get "https://127.0.0.1:1/containerLogs/default/quiet/main": ${why}`,
  );
  const socket = openWebSocket(t.context, "quiet/exec?stdout=1&command=ls", "v5.channel.k8s.io");
  t.true((await denialOf(socket)).includes(`"message":"error dialing backend: ${why}"`));
});

test("a log is read with the client's options, and wrong ones are rejected", async (t) => {
  const { admin } = t.context;
  const log = async (query: string, pod = "new") => {
    const { status, text: body, headers } = await admin.get(`${PODS}/${pod}/log?${query}`);
    return status === 200 ? `${headers["content-type"]} ${body}` : `${status} ${JSON.parse(body).message}`;
  };
  const path = "/containerLogs/default/new/main";
  t.is(await log(""), `text/plain said to ${path}\n`);
  t.is(
    await log("tailLines=5&timestamps=true&previous=1&limitBytes=9&sinceTime=2026-01-02T03:04:05%2B01:00"),
    `text/plain said to ${path}?previous=true&timestamps=true&tailLines=5&limitBytes=9` +
      "&sinceTime=2026-01-02T02%3A04%3A05Z\n",
  );
  t.is(await log("tailLines=x"), '400 strconv.ParseInt: parsing "x": invalid syntax');
  t.is(
    await log("tailLines=-1"),
    '422 PodLogOptions "new" is invalid: tailLines: Invalid value: -1: must be greater than or equal to 0',
  );
  t.regex(await log("sinceSeconds=0"), /^422 .*sinceSeconds: Invalid value: 0: must be greater than 0$/);
  t.regex(await log("sinceTime=now"), /^400 parsing time "now"/);
  await admin.post(PODS, podOn("broken", "new"));
  t.is(await log("", "broken"), "500 Internal error occurred: no such luck");
  await admin.post(PODS, podOn("missing", "new"));
  t.is(await log("", "missing"), "404 the server could not find the requested resource ( pods/log missing)");
  // The kubelet closes a pooled connection just as it is used again.
  await admin.post(PODS, podOn("closing", "new"));
  for (let i = 0; i < 2; i++) t.regex(await log("", "closing"), /^text\/plain said to/);
});

test("a log that is followed comes as it is written, over a WebSocket too", async (t) => {
  const { admin } = t.context;
  const stream = admin.open("GET", `${PODS}/new/log?follow=true`);
  t.is(String((await once(stream, "data"))[0]), "first\n");
  stream.close();
  const socket = openWebSocket(t.context, "new/log?follow=true", "base64.binary.k8s.io");
  const said: string[] = [];
  socket.on("message", (message) => said.push(String(message)));
  while (said.length < 2) await once(socket, "message");
  t.deepEqual(said, ["", "Zmlyc3QK"]);
  socket.terminate();
});

test("nodes/proxy reaches the kubelet itself", async (t) => {
  const { admin, kubelets } = t.context;
  const { text: said } = await admin.get("/api/v1/nodes/new/proxy/metrics?x=1");
  t.is(said, "said to /metrics?x=1\n");
  const { port } = kubelets.new;
  t.is((await admin.get(`/api/v1/nodes/https:new:${port}/proxy/healthz`)).text, "said to /healthz\n");
});

test("a command and a followed log that a shutdown cuts short end with an error", async (t) => {
  const { kubelets } = t.context;
  const started = await startTestServer();
  t.teardown(() => started.close());
  const admin = new ApiClient(started.server.url, started.ca, started.admin);
  t.teardown(() => admin.close());
  const kubelet = await startFakeKubelet(started.serving, started.ca, ["spdy/3.1"]);
  t.teardown(() => kubelet.close());
  const status = {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: kubelet.port } },
  };
  await admin.post("/api/v1/nodes", { kind: "Node", apiVersion: "v1", metadata: { name: "n" }, status });
  await admin.post(PODS, podOn("p", "n"));
  const protocol = "v5.channel.k8s.io";
  const webSocket = openWebSocket({ started, admin, kubelets }, "p/exec?stdout=1&command=hang", protocol);
  const socket = new ChannelSocket(webSocket, { protocol, readable: [1, 2, 3], channels: 5, isClient: true });
  await once(webSocket, "open");
  const asked = get(`${started.server.url}${PODS}/p/log?follow=true`, { ca: started.ca, ...started.admin });
  const [log] = (await once(asked, "response")) as [IncomingMessage];
  await Promise.all([
    t.throwsAsync(text(log), { message: "aborted" }),
    started.server.stop({ graceMs: 1_000 }),
  ]);
  t.regex(readStatus(await text(socket.channels[3]!))?.message ?? "", /the API server is shutting down/);
});
