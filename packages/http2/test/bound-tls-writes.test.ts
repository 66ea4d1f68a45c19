import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { get, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { connect, type TLSSocket } from "node:tls";
import test, { type ExecutionContext } from "ava";
import { boundTlsWrites } from "../src/index.ts";

/** A response over TLS with a pre-shared key, and the size of each write that reaches TLS. */
async function exchange(t: ExecutionContext, bytesMax: number) {
  const psk = randomBytes(32);
  const tls = { ciphers: "PSK+HIGH", maxVersion: "TLSv1.2" } as const;
  const server = createServer({ ...tls, pskCallback: () => psk }).listen(0, "127.0.0.1");
  const writes: number[] = [];
  server.prependListener("secureConnection", (socket: TLSSocket) => {
    const { _write: write, _writev: writev } = socket;
    socket._write = (chunk, encoding, done) => {
      writes.push(chunk.length);
      write.call(socket, chunk, encoding, done);
    };
    socket._writev = (parts, done) => {
      writes.push(parts.reduce((sum, { chunk }) => sum + chunk.length, 0));
      writev!.call(socket, parts, done);
    };
    boundTlsWrites(socket, { keptBytes: 0, bytesMax });
  });
  await once(server, "listening");
  const client = connect({
    ...tls,
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    pskCallback: () => ({ psk, identity: "test" }),
    checkServerIdentity: () => undefined,
  });
  t.teardown(() => {
    client.destroy();
    server.close();
  });
  const request = get({ createConnection: () => client }).on("error", () => {});
  const response: ServerResponse = (await once(server, "request"))[1];
  const body = async () => buffer((await once(request, "response"))[0] as IncomingMessage);
  return { response, writes, body };
}

test("past the budget a response goes out in single records, and arrives whole", async (t) => {
  const { response, writes, body } = await exchange(t, 0);
  const parts = [randomBytes(250_000), "é".repeat(20_000), randomBytes(10), randomBytes(16_000)];
  for (const part of parts) response.write(part);
  response.end();
  t.true((await body()).equals(Buffer.concat(parts.map((part) => Buffer.from(part)))));
  t.is(Math.max(...writes), 16_000);
  t.true(writes.length <= 21, `${writes.length} writes`);
});

test("within the budget a response is one write", async (t) => {
  const { response, writes, body } = await exchange(t, 1_000_000);
  response.end(randomBytes(250_000));
  t.is((await body()).length, 250_000);
  t.is(writes.length, 1);
});

test("a write in records calls back when its connection is destroyed", async (t) => {
  const { response, writes } = await exchange(t, 0);
  const socket = response.socket!;
  const written = new Promise((resolve) => socket.write(randomBytes(500_000), resolve));
  socket.destroy();
  t.true((await written) instanceof Error);
  t.true(writes.length <= 2);
});
