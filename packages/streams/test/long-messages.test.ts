import { once } from "node:events";
import type { Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import test, { type ExecutionContext } from "ava";
import { WebSocket } from "ws";
import { acceptWebSocket, ChannelSocket } from "../src/index.ts";
import { upgradeServer } from "./support/upgrade-server.ts";

const V5 = "v5.channel.k8s.io";
/** Its period divides neither a mask nor a piece. */
const pattern = (bytes: number) => Buffer.alloc(bytes, "0123456789\xff", "latin1");

async function connect(t: ExecutionContext, protocol: string) {
  const accepted = Promise.withResolvers<{ socket: Socket; server: ChannelSocket }>();
  const port = await upgradeServer(t, async (upgrade) => {
    const webSocket = (await acceptWebSocket(upgrade, protocol))!;
    const server = new ChannelSocket(webSocket, { protocol, readable: [0, 1], channels: 2 });
    accepted.resolve({ socket: upgrade.socket, server });
  });
  const client = new WebSocket(`ws://127.0.0.1:${port}/`, [protocol]);
  t.teardown(() => client.terminate());
  const [[answer]] = await Promise.all([once(client, "upgrade"), once(client, "open")]);
  const { socket, server } = await accepted.promise;
  return { client, wire: answer.socket as Socket, socket, channels: server.channels };
}

test("of a message of 40 MiB less than 1 MiB is ever held, and all of it arrives", async (t) => {
  const { client, socket, channels } = await connect(t, V5);
  const sent = pattern(40 << 20);
  client.send(Buffer.concat([Buffer.of(0), sent]));
  client.send(Buffer.of(255, 0));
  await once(socket, "pause");
  let readBytes = 0;
  for await (const piece of channels[0]!) {
    t.true(socket.bytesRead - readBytes < 1 << 20);
    t.true(sent.subarray(readBytes, readBytes + piece.length).equals(piece));
    readBytes += piece.length;
  }
  t.is(readBytes, sent.length);
});

for (const protocol of [V5, "base64.channel.k8s.io"]) {
  test(`fragments with pings between them stay on their message's channel (${protocol})`, async (t) => {
    const { client, channels } = await connect(t, protocol);
    const sent = [pattern(400_001), pattern(300_002)];
    for (const [channel, bytes] of sent.entries()) {
      const lines = `${channel}${bytes.toString("base64").replace(/.{76}/g, "$&\n")}`;
      let rest = protocol === V5 ? Buffer.concat([Buffer.of(channel), bytes]) : Buffer.from(lines);
      for (const length of [0, 1, 2, 0, 125, 126, 65_535, 65_536]) {
        client.send(rest.subarray(0, length), { fin: false });
        client.ping("still there");
        rest = rest.subarray(length);
      }
      client.send(rest);
    }
    client.close();
    const heard = await Promise.all(channels.map((channel) => buffer(channel)));
    t.true(heard[0]!.equals(sent[0]!) && heard[1]!.equals(sent[1]!));
  });
}

test("frames that come byte by byte are read, and so is a channel's end in two fragments", async (t) => {
  const { wire, socket, channels } = await connect(t, V5);
  for (const byte of Buffer.from("828300000000006869" + "028100000000ff" + "80810000000000", "hex")) {
    wire.write(Buffer.of(byte));
    await once(socket, "data");
  }
  t.is(String(await buffer(channels[0]!)), "hi");
});

for (const [what, frames] of Object.entries({
  "a continuation of nothing": "808000000000",
  "a message inside of another": "028000000000828000000000",
  "a frame without a mask": "8200",
  "a reserved bit": "c28000000000",
})) {
  test(`${what} ends the connection as an error of the protocol`, async (t) => {
    const { client, wire } = await connect(t, V5);
    wire.write(Buffer.from(frames, "hex"));
    t.is((await once(client, "close"))[0], 1002);
  });
}
