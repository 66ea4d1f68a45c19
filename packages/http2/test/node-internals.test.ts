/** Each test fails on a Node that no longer has the private member it names: see docs/node-internals.md. */
import { once } from "node:events";
import { createServer as createHttpServer, type ServerResponse } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { clientConnections } from "@quorate/base/connection-budget";
import test, { type ExecutionContext } from "ava";
import { noteHttp1Request, readInto } from "../src/index.ts";

async function dial(t: ExecutionContext, server: Server): Promise<Socket> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  t.teardown(() => {
    client.destroy();
    server.close();
  });
  return client;
}

test("kBuffer, kBufferCb, kBufferGen, _handle.useUserBuffer: a socket reads into our buffer", async (t) => {
  const server = createServer();
  const client = await dial(t, server);
  const [accepted] = await once(server, "connection");
  const room = Buffer.alloc(16);
  const { promise, resolve } = Promise.withResolvers<number>();
  t.true(readInto(accepted, { room: () => room, filled: resolve }));
  client.write("hello");
  t.is(room.toString("utf8", 0, await promise), "hello");
});

test.serial("parser, _httpMessage: an HTTP/1.1 connection is idle only between requests", async (t) => {
  let isIdle: (() => boolean) | undefined;
  clientConnections.established = (_socket, given) => {
    isIdle = given;
  };
  t.teardown(() => Reflect.deleteProperty(clientConnections, "established"));
  const server = createHttpServer();
  const client = await dial(t, server);
  client.write("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
  const response: ServerResponse = (await once(server, "request"))[1];
  noteHttp1Request(response.socket!);
  t.false(isIdle!());
  await once(response.end(), "close");
  t.true(isIdle!());
  client.write("GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: b\r\n\r\n");
  const [, upgraded] = await once(server, "upgrade");
  t.false(isIdle!());
  upgraded.destroy();
});

test("_parent: a TLS socket leads to the socket that was accepted", async (t) => {
  const server = createServer();
  await dial(t, server);
  const [accepted] = await once(server, "connection");
  const secured = new TLSSocket(accepted, { isServer: true });
  t.teardown(() => secured.destroy());
  t.is(Reflect.get(secured, "_parent"), accepted);
});
