import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { buffer, text } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { WebSocket } from "ws";
import {
  acceptForward,
  ChannelSocket,
  MessageStream,
  requestUpgrade,
  SpdyConnection,
  type SpdyStream,
} from "../src/index.ts";
import { upgradeServer } from "./support/upgrade-server.ts";

/** Echoes all that it hears once the client has ended. */
async function forwarder(t: ExecutionContext) {
  const echo = createServer({ allowHalfOpen: true }, async (socket) => socket.end(await buffer(socket)));
  echo.listen(0, "127.0.0.1");
  await once(echo, "listening");
  t.teardown(() => echo.close());
  const known = (echo.address() as AddressInfo).port;
  const port = await upgradeServer(t, (upgrade) =>
    acceptForward(upgrade, {
      name: "pod p",
      async connect(wanted) {
        if (wanted !== 80) throw new Error(`nobody listens on ${wanted}`);
        const socket = connect({ port: known, host: "127.0.0.1", allowHalfOpen: true });
        await once(socket, "connect");
        return socket;
      },
    }),
  );
  return port;
}

async function pair(connection: SpdyConnection, port: string, id: string): Promise<[SpdyStream, SpdyStream]> {
  const headers = { port, requestid: id };
  const error = await connection.open({ ...headers, streamtype: "error" });
  error.end();
  return [await connection.open({ ...headers, streamtype: "data" }), error];
}

async function checkConnection(t: ExecutionContext, connection: SpdyConnection): Promise<void> {
  const sent = Buffer.alloc(3_000_000, "0123456789");
  const streams = await Promise.all(["1", "2", "3"].map((id) => pair(connection, "80", id)));
  await Promise.all(
    streams.map(async ([data, error]) => {
      data.end(sent);
      t.true(sent.equals(await buffer(data)));
      t.is(await text(error), "");
    }),
  );
  const [, refused] = await pair(connection, "81", "4");
  t.is(await text(refused), "error forwarding port 81 to pod p: nobody listens on 81");
  connection.close();
  await connection.closed;
}

test("connections are forwarded over SPDY, half-closed ones too", async (t) => {
  const port = await forwarder(t);
  const headers = {
    connection: "Upgrade",
    upgrade: "SPDY/3.1",
    "x-stream-protocol-version": "portforward.k8s.io",
  };
  const answer = await requestUpgrade({ isPlain: true, port, method: "POST", headers });
  if (!answer.isAgreed) return t.fail();
  await checkConnection(t, new SpdyConnection(answer.socket, { isServer: false }));
});

test("connections are forwarded over SPDY inside of a WebSocket", async (t) => {
  const port = await forwarder(t);
  const name = "sec-websocket-protocol";
  const headers = { [name]: "SPDY/3.1+portforward.k8s.io" };
  const webSocket = new WebSocket(`ws://127.0.0.1:${port}/`, { headers });
  // The library knows no names with a slash.
  webSocket.once("upgrade", (answer) => {
    t.is(answer.headers[name], headers[name]);
    delete answer.headers[name];
  });
  await once(webSocket, "open");
  await checkConnection(t, new SpdyConnection(new MessageStream(webSocket), { isServer: false }));
});

test("connections are forwarded over WebSocket channels, which tell their port first", async (t) => {
  const port = await forwarder(t);
  const protocol = "v4.channel.k8s.io";
  const webSocket = new WebSocket(`ws://127.0.0.1:${port}/?port=81,80`, [protocol]);
  const socket = new ChannelSocket(webSocket, {
    protocol,
    channels: 4,
    readable: [0, 1, 2, 3],
    isClient: true,
  });
  const [firstData, firstError, secondData] = socket.channels;
  t.deepEqual([...((await once(secondData!, "data")) as [Buffer])[0]], [80, 0]);
  firstData!.resume();
  webSocket.terminate();
  t.is((await buffer(firstError!)).readUInt16LE(), 81);
});

test("a connection ends whose target has ended, whether its client has or not", async (t) => {
  const greeter = createServer((socket) => socket.end("goodbye")).listen(0, "127.0.0.1");
  await once(greeter, "listening");
  t.teardown(() => greeter.close());
  const target = { name: "pod p", connect: async () => connect((greeter.address() as AddressInfo).port) };
  const port = await upgradeServer(t, (upgrade) => acceptForward(upgrade, target));
  const protocol = "v4.channel.k8s.io";
  const webSocket = new WebSocket(`ws://127.0.0.1:${port}/?port=80`, [protocol]);
  const socket = new ChannelSocket(webSocket, { protocol, channels: 2, readable: [0, 1], isClient: true });
  t.is((await text(socket.channels[0]!)).slice(2), "goodbye");
  await socket.closed;
});

test("what is no request for a port is rejected", async (t) => {
  const port = await forwarder(t);
  for (const query of ["", "?port=", "?port=0", "?port=80,x"]) {
    const webSocket = new WebSocket(`ws://127.0.0.1:${port}/${query}`, ["v4.channel.k8s.io"]);
    const [error] = (await once(webSocket, "error")) as [Error];
    t.regex(error.message, /400/);
  }
});
