import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { WebSocket } from "ws";
import type { ApiClient, Json } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, PROTOBUF } from "./support/objects.ts";
import type { TestServer } from "./support/test-server.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();

function open(
  { ca, admin, server }: TestServer,
  path: string,
  headers = {},
  protocols: string[] = [],
): WebSocket {
  const url = `${server.url}${path}`.replace("https:", "wss:");
  return new WebSocket(url, protocols, { ca, ...admin, headers });
}

/** The status and body of a handshake that was answered with something else. */
async function denialOf(socket: WebSocket): Promise<{ status: number | undefined; json: Json }> {
  socket.on("error", () => {});
  const [, answer] = (await once(socket, "unexpected-response")) as [unknown, IncomingMessage];
  let text = "";
  for await (const chunk of answer) text += String(chunk);
  return { status: answer.statusCode, json: JSON.parse(text) };
}

const put = (admin: ApiClient, name: string) => admin.post(CONFIG_MAPS, configMap(name));

test("a watch over a WebSocket has a message for each event, and ends in good order", async (t) => {
  const { admin, started } = t.context;
  await put(admin, "ws-1");
  await put(admin, "ws-2");
  const socket = open(started, `${CONFIG_MAPS}?watch=true&timeoutSeconds=1`);
  const events: Json[] = [];
  socket.on("message", (data, isBinary) => {
    t.false(isBinary);
    events.push(JSON.parse(String(data)));
  });
  await once(socket, "open");
  socket.send("clients may say what they like");
  await put(admin, "ws-3");
  const [code] = await once(socket, "close");
  t.is(code, 1000);
  const names = events.map(({ type, object }) => `${type} ${object.metadata.name}`);
  for (const name of ["ws-1", "ws-2", "ws-3"]) t.true(names.includes(`ADDED ${name}`), name);
});

test("a watch in protobuf has binary messages, without a length before them", async (t) => {
  const { admin, started } = t.context;
  await put(admin, "binary");
  const socket = open(started, `${CONFIG_MAPS}?watch=true&timeoutSeconds=5`, { accept: PROTOBUF });
  const [data, isBinary] = (await once(socket, "message")) as [Buffer, boolean];
  t.true(isBinary);
  t.is(data.toString("latin1", 2, 7), "ADDED");
  socket.terminate();
});

test("what is rejected, or is no watch, is answered as ever", async (t) => {
  const { started } = t.context;
  const wrong = await denialOf(open(started, `${CONFIG_MAPS}?watch=true&resourceVersion=x`));
  t.is(wrong.status, 400);
  t.is(wrong.json.kind, "Status");
  const list = await denialOf(open(started, "/api/v1/namespaces"));
  t.is(list.status, 200);
  t.is(list.json.kind, "NamespaceList");
  t.is((await denialOf(open(started, "/api/v1/nope"))).status, 404);
});
