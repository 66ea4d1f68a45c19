/** The socket transport on links that are slow or long: real sockets, and a clock that the test moves. */
import { createServer, type Socket } from "node:net";
import { ManualClock, seededRandom } from "@quorate/base";
import type { Message } from "@quorate/raft";
import test, { type ExecutionContext } from "ava";
import { NODE_NETWORK } from "../src/peers/host-network.ts";
import { readPeerMessages, writePeerMessages } from "../src/peers/peer-codec.ts";
import {
  encodeFrame,
  encodeHello,
  encodeWelcome,
  FRAME,
  FrameParser,
  PEER_PROTOCOL_VERSION,
  readHello,
} from "../src/peers/peer-frame.ts";
import type { PeerMessage } from "../src/peers/peer-transport.ts";
import { SocketPeerTransport } from "../src/peers/socket-peer-transport.ts";

const raft = (type: Message["type"], more: Partial<Message> = {}): PeerMessage => ({
  kind: "raft",
  message: { type, from: 1n, to: 2n, term: 1, ...more },
});
const LARGE = raft("app", { entries: [{ index: 1, term: 1, type: "normal", data: Buffer.alloc(200_000) }] });
const typeOf = (one: PeerMessage): string => (one.kind === "raft" ? one.message.type : one.kind);

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 2));
}

async function openTransport(t: ExecutionContext) {
  const clock = new ManualClock();
  const listen = [{ host: "127.0.0.1", port: 0 }];
  const transport = await SocketPeerTransport.listen({
    self: 1n,
    clusterId: 7n,
    listen,
    clock,
    random: seededRandom(1),
  });
  t.teardown(() => transport.close());
  const events: string[] = [];
  transport.start({
    receive: (_from, messages) => events.push(...messages.map(typeOf)),
    receiving: () => events.push("part"),
    lost: () => events.push("lost"),
    unreachable: () => {},
    snapshot: async () => {},
    describe: () => ({ clusterId: 7n, members: [] }),
    isRemoved: () => false,
    refused: () => {},
  });
  return { clock, transport, events };
}

/** A transport that is connected with a peer which responds to pings only when the test says so. */
async function openLink(t: ExecutionContext, welcome: Buffer) {
  const { clock, transport } = await openTransport(t);
  const arrived: string[] = [];
  const pings: { socket: Socket; number: number; purpose: string }[] = [];
  const server = createServer((socket) => {
    const parser = new FrameParser();
    let purpose = "";
    socket.on("error", () => {});
    socket.on("data", (chunk: Buffer) =>
      parser.push(chunk, (kind, body) => {
        if (kind === FRAME.hello) {
          purpose = readHello(body).purpose;
          socket.write(welcome);
        } else if (kind === FRAME.ping) pings.push({ socket, number: body.uint32(), purpose });
        else for (const one of readPeerMessages(body)) arrived.push(`${typeOf(one)} by ${purpose}`);
      }),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => void server.close());
  transport.setPeers([{ id: 2n, urls: [`http://127.0.0.1:${(server.address() as { port: number }).port}`] }]);
  await until(() => pings.length === 1);
  /** Responds to the first ping after `ms`. */
  const pong = async (ms: number): Promise<void> => {
    clock.advance(ms);
    const { socket, number } = pings[0]!;
    socket.write(encodeFrame(FRAME.pong, (w) => w.uint32(number)));
    await until(() => transport.roundTripMs(2n) > 0);
  };
  /** Leaves a ping that follows a large entry without a response. */
  const congest = async (): Promise<void> => {
    await pong(1);
    transport.send(2n, [LARGE]);
    clock.advance(600);
    transport.send(2n, [raft("heartbeat")]);
    await until(() => arrived.length === 2);
    arrived.length = 0;
  };
  return { transport, arrived, pings, pong, congest };
}

test("a round trip that is longer than the time between pings is measured", async (t) => {
  const { transport, pong } = await openLink(t, encodeWelcome());
  await pong(700);
  t.is(transport.roundTripMs(2n), 700);
});

test("heartbeats and calls pass a congested connection, appends and responses stay in it", async (t) => {
  const { transport, arrived, pings, congest } = await openLink(t, encodeWelcome());
  await congest();
  await until(() => pings.some(({ purpose }) => purpose === "priority"));
  const ask: PeerMessage = { kind: "ask", session: 1, sequence: 1, body: Buffer.alloc(1) };
  transport.send(2n, [raft("app"), raft("heartbeat"), raft("app-resp"), ask]);
  await until(() => arrived.length === 4);
  t.deepEqual(arrived.sort(), [
    "app by messages",
    "app-resp by messages",
    "ask by priority",
    "heartbeat by priority",
  ]);
});

test("a peer of an earlier release gets everything by one connection", async (t) => {
  const { transport, arrived, pings, congest } = await openLink(t, encodeFrame(FRAME.welcome));
  await congest();
  transport.send(2n, [LARGE, raft("heartbeat")]);
  await until(() => arrived.length === 2);
  t.deepEqual(arrived, ["app by messages", "heartbeat by messages"]);
  t.true(pings.every(({ purpose }) => purpose === "messages"));
});

test("part of a frame is reported, and a second connection leaves the first one alone", async (t) => {
  const { transport, events } = await openTransport(t);
  const open = (purpose: "messages" | "priority"): Socket => {
    const socket = NODE_NETWORK.connect({ host: "127.0.0.1", port: transport.ports()[0]! }, () => {});
    t.teardown(() => void socket.destroy());
    const ids = { clusterId: 7n, from: 2n, to: 1n, directoryId: 0n };
    socket.write(encodeHello({ protocol: PEER_PROTOCOL_VERSION, ...ids, purpose }));
    return socket.on("error", () => {}).resume();
  };
  const frameOf = (one: PeerMessage) => encodeFrame(FRAME.messages, (w) => writePeerMessages(w, [one]));
  const main = open("messages");
  const frame = frameOf(raft("app"));
  main.write(frame.subarray(0, 10));
  await until(() => events.length === 1);
  const second = open("priority").end(frameOf(raft("heartbeat")));
  await until(() => second.closed);
  main.write(frame.subarray(10));
  await until(() => events.length >= 3);
  t.deepEqual(events, ["part", "heartbeat", "app"]);
});
