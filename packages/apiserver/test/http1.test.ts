import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request as httpsRequest, type RequestOptions } from "node:https";
import { connect } from "node:net";
import { text as readText } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import type { Json } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap } from "./support/objects.ts";
import type { TestServer } from "./support/test-server.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();

function send(started: TestServer, method: string, path: string, body?: unknown): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const { ca, admin, server } = started;
    const headers = body === undefined ? {} : { "content-type": "application/json" };
    const request = httpsRequest(`${server.url}${path}`, { method, ca, ...admin, headers, agent: false });
    request.on("response", resolve);
    request.on("error", reject);
    request.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function textOf(answer: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of answer) text += String(chunk);
  return text;
}

test("the API speaks HTTP/1.1 too", async (t) => {
  const { started } = t.context;
  const created = await send(started, "POST", CONFIG_MAPS, configMap("one"));
  t.is(created.statusCode, 201);
  t.is(created.httpVersion, "1.1");
  const made = JSON.parse(await textOf(created)) as Json;
  const read = await send(started, "GET", `${CONFIG_MAPS}/one`);
  t.deepEqual(JSON.parse(await textOf(read)), made);
  const absent = await send(started, "DELETE", `${CONFIG_MAPS}/none`);
  t.is(absent.statusCode, 404);
  absent.resume();
});

test("a watch over HTTP/1.1 is a chunked body", async (t) => {
  const { started } = t.context;
  await send(started, "POST", CONFIG_MAPS, configMap("watched"));
  const path = `${CONFIG_MAPS}?watch=1&fieldSelector=metadata.name%3Dwatched&timeoutSeconds=1`;
  const answer = await send(started, "GET", path);
  t.is(answer.headers["transfer-encoding"], "chunked");
  t.is(answer.headers["content-type"], "application/json");
  const text = await textOf(answer);
  t.is(JSON.parse(text.split("\n")[0]!).type, "ADDED");
});

test("who speaks plain HTTP with the port is told that it is an HTTPS server", async (t) => {
  const socket = connect(t.context.started.server.port, "127.0.0.1");
  socket.write("GET /version HTTP/1.1\r\nHost: x\r\n\r\n");
  let text = "";
  for await (const chunk of socket) text += String(chunk);
  t.regex(text, /^HTTP\/1\.0 400 .*\r\n\r\nClient sent an HTTP request to an HTTPS server\.\n$/);
});

test("a request line may have the whole URL", async (t) => {
  const { ca, admin, server } = t.context.started;
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const path = `${server.url}/api/v1/namespaces?limit=1`;
    const request = httpsRequest(server.url, { path, ca, ...admin, agent: false });
    request.on("response", resolve);
    request.on("error", reject);
    request.end();
  });
  t.is(answer.statusCode, 200);
  t.is((JSON.parse(await textOf(answer)) as Json).items.length, 1);
});

/** An answer with its text, and whether its request came on a connection that was there already. */
function ask(
  { server, ca, admin }: TestServer,
  options: RequestOptions & { path: string },
  body?: Buffer,
): Promise<{ status: number; text: string; isReused: boolean; wasInvited: boolean }> {
  const { port } = new URL(server.url);
  return new Promise((resolve, reject) => {
    const isWaiting = options.headers !== undefined && "expect" in options.headers;
    let wasInvited = false;
    const request = httpsRequest({ host: "127.0.0.1", port, ca, ...admin, ...options });
    request.on("continue", () => {
      wasInvited = true;
      request.end(body);
    });
    request.on("response", (answer) => {
      const { reusedSocket: isReused } = request;
      // Node's client uses a connection again only where the request is out before the next one.
      const isOut = isWaiting || request.writableFinished || once(request, "finish");
      Promise.all([textOf(answer), isOut]).then(
        ([text]) => resolve({ status: answer.statusCode!, text, isReused, wasInvited }),
        reject,
      );
    });
    request.on("error", reject);
    if (isWaiting) request.flushHeaders();
    else request.end(body);
  });
}

test("a rejection before the body has come is read, and the connection goes on", async (t) => {
  const { started } = t.context;
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const path = "/api/v1/namespaces/default/nosuch";
  const headers = { "content-type": "application/json" };
  const first = await ask(started, { agent, method: "POST", path, headers }, Buffer.alloc(1_000_000, "x"));
  t.is(first.status, 404);
  const large = Buffer.alloc(4_000_000, "x");
  const second = await ask(started, { agent, method: "POST", path: CONFIG_MAPS, headers }, large);
  t.like(second, { status: 413, isReused: true });
  t.like(await ask(started, { agent, path: "/livez" }), { status: 200, text: "ok", isReused: true });
  agent.destroy();
});

test("a client that waits to be told to go on is told once its body is wanted", async (t) => {
  const { started } = t.context;
  const headers = { "content-type": "application/json", expect: "100-Continue" };
  const body = Buffer.from(JSON.stringify(configMap("waited")));
  const agent = new Agent();
  const created = await ask(started, { agent, method: "POST", path: CONFIG_MAPS, headers }, body);
  t.like(created, { status: 201, wasInvited: true });
  const path = "/api/v1/namespaces/default/nosuch";
  t.like(await ask(started, { agent, method: "POST", path, headers }, body), {
    status: 404,
    wasInvited: false,
  });
});

test("headers are read as UTF-8, over either protocol", async (t) => {
  const { started, admin } = t.context;
  const path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
  // Both clients write a byte for each character.
  const user = Buffer.from("müller 🚀").toString("latin1");
  const headers = { "content-type": "application/json", "impersonate-user": user };
  const answers = [
    JSON.parse((await ask(started, { method: "POST", path, headers, agent: false }, Buffer.from("{}"))).text),
    (await admin.request("POST", path, "{}", headers)).json,
  ];
  for (const { status } of answers) t.is(status.userInfo.username, "müller 🚀");
});

test("a request in several TLS records is served while large responses wait for their client", async (t) => {
  const { started } = t.context;
  const { ca, admin, server } = started;
  await textOf(await send(started, "POST", CONFIG_MAPS, configMap("large", { a: "x".repeat(900_000) })));
  const socket = connectTls({ ca, ...admin, host: "127.0.0.1", port: Number(new URL(server.url).port) });
  socket.write(`GET ${CONFIG_MAPS}/large HTTP/1.1\r\nHost: a\r\n\r\n`.repeat(12));
  await once(socket, "readable");
  const body = JSON.stringify(configMap("late", { a: "x".repeat(20_000) }));
  const headers = "Host: a\r\nConnection: close\r\nContent-Type: application/json";
  socket.write(`POST ${CONFIG_MAPS} HTTP/1.1\r\n${headers}\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  const statuses = [...(await readText(socket)).matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, code]) => code);
  t.deepEqual(statuses, [...Array(12).fill("200"), "201"]);
});
