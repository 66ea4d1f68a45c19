import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { ManualClock } from "@quorate/base";
import { processDescriptors } from "@quorate/base/file-descriptors";
import type { RequestStream } from "@quorate/http2";
import test from "ava";
import { dropAlpnOffer } from "../src/connection/drop-alpn-offer.ts";
import { ExtraAcceptors } from "../src/connection/extra-acceptors.ts";
import { ReconnectBurst } from "../src/connection/reconnect-burst.ts";
import { SecureListener } from "../src/connection/secure-listener.ts";
import { Exchange } from "../src/exchange.ts";
import { DEFAULT_LIMITS } from "../src/limits.ts";
import { WatchTracker } from "../src/verbs/watch-tracker.ts";
import { issueCa } from "./support/certificates.ts";

function tracked() {
  const clock = new ManualClock();
  const tracker = new WatchTracker(clock);
  /** Returns what happens to the watch, with the second. */
  const open = (lifeSeconds: number, connection?: object) => {
    const seen: string[] = [];
    const watch = {
      requestBookmark: () => seen.push(`bookmark ${clock.now() / 1000}`),
      end: () => seen.push(`end ${clock.now() / 1000}`),
    };
    tracker.add(watch, lifeSeconds * 1000, connection);
    return { seen, remove: () => tracker.remove(watch) };
  };
  return { clock, tracker, open };
}

test("the watches of a connection get their bookmarks together, and each one before its own end", (t) => {
  const { clock, tracker, open } = tracked();
  const connection = {};
  const first = open(150, connection);
  clock.advance(25_000);
  const [second, short, removed] = [open(100, connection), open(1, connection), open(100, connection)];
  const other = open(70, {});
  removed.remove();
  clock.advance(200_000);
  t.deepEqual(first.seen, ["bookmark 60", "bookmark 120", "bookmark 148", "end 150"]);
  t.deepEqual(second.seen, ["bookmark 60", "bookmark 120", "bookmark 123", "end 125"]);
  t.deepEqual([short.seen, removed.seen], [["end 26"], []]);
  t.deepEqual(other.seen, ["bookmark 85", "bookmark 93", "end 95"]);
  t.deepEqual([tracker.size, clock.pendingTimers()], [0, 0]);
});

test("more watches than one turn visits are all served, and one without a timeout ends at shutdown", (t) => {
  const { clock, tracker, open } = tracked();
  const many = Array.from({ length: 3_000 }, () => open(10));
  const endless = open(Number.POSITIVE_INFINITY);
  clock.advance(61_000);
  t.deepEqual(new Set(many.map(({ seen }) => seen.join())), new Set(["bookmark 8,end 10"]));
  tracker.close();
  t.deepEqual(endless.seen, ["bookmark 60", "end 61"]);
});

test("a shutdown without a grace period ends the watches over several turns, without a pause", (t) => {
  const { clock, tracker, open } = tracked();
  for (let i = 0; i < 3_000; i++) open(600);
  tracker.close();
  t.is(tracker.size, 3_000 - 1_024);
  clock.advance(1);
  t.is(tracker.size, 0);
});

test("while connections queue, lists and watches wait, and then start a few at a time", async (t) => {
  const clock = new ManualClock();
  const served: string[] = [];
  const lane = { isHeldBack: false };
  const burst = new ReconnectBurst(({ url }) => served.push(url!), clock, lane);
  const send = (method: string, url: string, destroyed = false) =>
    burst.request({ method, url, sink: { destroyed } } as unknown as RequestStream);
  const turns = async (count: number, accepts: boolean) => {
    for (let turn = 0; turn < count; turn++) {
      if (accepts) burst.accepted();
      await new Promise(setImmediate);
    }
  };
  await turns(3, true);
  send("GET", "/early?watch=1");
  await turns(10, true);
  for (let i = 0; i < 4; i++) send("GET", "/early?watch=1");
  t.deepEqual(served.splice(0, 4), Array(4).fill("/early?watch=1"));
  send("GET", "/overdue?limit=500");
  clock.advance(1_000);
  for (let i = 0; i < 100; i++) send("GET", "/pods?a=b&watch=1");
  send("GET", "/cancelled?watch=1", true);
  send("PUT", "/lease?timeout=10s");
  send("GET", "/node?timeout=10s");
  await turns(3, true);
  t.deepEqual(served.splice(0), ["/early?watch=1", "/lease?timeout=10s", "/node?timeout=10s"]);
  clock.advance(1_000);
  await turns(3, true);
  t.deepEqual(served.splice(0), ["/overdue?limit=500"]);
  clock.advance(1_000);
  await turns(3, true);
  t.deepEqual([served.length, lane.isHeldBack], [6, true]);
  await turns(1, false);
  t.deepEqual([served.length, lane.isHeldBack], [38, false]);
  await turns(5, false);
  t.deepEqual(served, Array(100).fill("/pods?a=b&watch=1"));
  served.length = 0;
  for (let i = 0; i < 40; i++) send("GET", "/after-handshake?watch=1");
  await turns(1, false);
  t.is(served.length, 4 + 32);
  clock.advance(2_000);
  send("GET", "/later?watch=1");
  t.is(served.at(-1), "/later?watch=1");
});

test("while connections queue, a few lists of a turn don't wait, and the others know how long", async (t) => {
  const clock = new ManualClock();
  const waits: number[] = [];
  const burst = new ReconnectBurst((_, waitedMs = 0) => waits.push(waitedMs), clock, { isHeldBack: false });
  const turn = async (lists: number) => {
    for (let i = 0; i < 16; i++) burst.accepted();
    for (let i = 0; i < lists; i++)
      burst.request({ method: "GET", url: "/a?limit=500", sink: {} } as RequestStream);
    await new Promise(setImmediate);
    clock.advance(1_000);
    return waits.splice(0);
  };
  await turn(0);
  t.deepEqual([await turn(1), await turn(4), await turn(5)], [[0], [0, 0, 0, 0], [0, 0, 0, 0]]);
  t.deepEqual([await turn(1), await turn(0), await turn(0), await turn(1)], [[], [2_000], [2_000], [0]]);
});

test("connections that keep arriving in every turn are a backlog, and a short burst is none", async (t) => {
  const clock = new ManualClock();
  const burst = new ReconnectBurst(() => {}, clock, { isHeldBack: false });
  const reportedAt: number[] = [];
  burst.onBacklog = () => reportedAt.push(clock.now());
  const turns = async (accepted: readonly number[], turnMs: number) => {
    for (const count of accepted) {
      for (let i = 0; i < count; i++) burst.accepted();
      await new Promise(setImmediate);
      clock.advance(turnMs);
    }
  };
  await turns([...Array(19).fill(1), 0], 5);
  await turns([1, 1, 1, 0, 1, 1, 1, 0, 20, 0], 100);
  t.deepEqual(reportedAt, []);
  await turns([...Array(8).fill(1), 0], 50);
  t.deepEqual(reportedAt, [1_100 + 7 * 50]);
});

test("the time that a request was put off counts as its time in the queue", (t) => {
  const clock = new ManualClock();
  const { timing } = new Exchange({} as RequestStream, clock, 1_500);
  clock.advance(10);
  t.deepEqual([timing.settle(), timing.queueUs, timing.identificationUs], [1_510_000, 1_500_000, 10_000]);
});

test("while connections queue, only completed handshakes let more watches start", async (t) => {
  const clock = new ManualClock();
  let served = 0;
  const burst = new ReconnectBurst(() => served++, clock, { isHeldBack: false });
  const turn = async (accepted: number, secured: number) => {
    served = 0;
    for (let i = 0; i < accepted; i++) burst.accepted();
    for (let i = 0; i < secured; i++) burst.secured();
    await new Promise(setImmediate);
    return served;
  };
  await turn(16, 0);
  for (let i = 0; i < 100; i++)
    burst.request({ method: "GET", url: "/a?watch=1", sink: {} } as RequestStream);
  clock.advance(2_000);
  t.deepEqual([await turn(16, 0), await turn(16, 5)], [2, 10]);
});

test("extra acceptors take many connections in one turn, and leave the port when closed", async (t) => {
  const many = processDescriptors().clientsMax < 2_048 ? 16 : 64;
  const sockets: Socket[] = [];
  let [inTurn, inTurnMax] = [0, 0];
  const server = createServer((socket) => {
    sockets.push(socket);
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    inTurnMax = Math.max(inTurnMax, inTurn);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const dial = () => connect((server.address() as AddressInfo).port, "127.0.0.1");
  const acceptors = new ExtraAcceptors(server, 511, t.fail);
  t.teardown(() => Promise.all([acceptors.close(), server.close()]));
  acceptors.start();
  for (let round = 1; inTurnMax < many && round < 100; round++) {
    await sleep(200);
    const clients = Array.from({ length: many + 4 }, dial);
    while (sockets.length < clients.length) await sleep(5);
    for (const socket of [...sockets.splice(0), ...clients]) socket.destroy();
  }
  t.is(inTurnMax, many);
  const { port } = server.address() as AddressInfo;
  await Promise.all([acceptors.close(), once(server.close(), "close")]);
  await t.throwsAsync(once(connect(port, "127.0.0.1").unref(), "connect"), { code: "ECONNREFUSED" });
});

test.serial("a member with peers starts its extra acceptors before it has a client", async (t) => {
  const { execPath } = process;
  const { cert, key } = await issueCa("serving");
  const warned = Promise.withResolvers<string>();
  const options = { rules: { hasPeers: true }, warn: warned.resolve };
  const listener = new SecureListener({ cert, key, clientCa: cert }, DEFAULT_LIMITS, () => {}, options);
  t.teardown(() => listener.stopAccepting());
  // The warning shows the attempt.
  process.execPath = `${execPath}-missing`;
  await listener.listen("127.0.0.1", 0);
  process.execPath = execPath;
  t.regex(await warned.promise, /could not duplicate the listening socket/);
});

test.serial("a busy server starts its extra acceptors when a few connections queue", async (t) => {
  const { execPath } = process;
  const { cert, key } = await issueCa("serving");
  const warned = Promise.withResolvers<string>();
  const options = { warn: warned.resolve };
  const listener = new SecureListener({ cert, key, clientCa: cert }, DEFAULT_LIMITS, () => {}, options);
  const port = await listener.listen("127.0.0.1", 0);
  const clients = Array.from({ length: 16 }, () => connect(port, "127.0.0.1").on("error", () => {}));
  let nowMs = performance.now();
  // Long turns; the warning shows the attempt.
  performance.now = () => (nowMs += 50);
  process.execPath = `${execPath}-missing`;
  t.teardown(() => {
    Reflect.deleteProperty(performance, "now");
    process.execPath = execPath;
    for (const client of clients) client.destroy();
    return listener.stopAccepting();
  });
  t.regex(await warned.promise, /could not duplicate the listening socket/);
});

test.serial("a server that can't start the process for its extra acceptors says so", async (t) => {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { execPath } = process;
  const warned = Promise.withResolvers<string>();
  const acceptors = new ExtraAcceptors(server, 511, warned.resolve);
  t.teardown(() => Promise.all([acceptors.close(), server.close()]));
  process.execPath = `${execPath}-missing`;
  acceptors.start();
  process.execPath = execPath;
  t.regex(await warned.promise, /could not duplicate the listening socket/);
});

test("Node keeps a socket's copy of the ALPN protocols where it is dropped", (t) => {
  const socket = new TLSSocket(new PassThrough() as never, { isServer: true, ALPNProtocols: ["h2"] });
  t.deepEqual([dropAlpnOffer(socket), dropAlpnOffer(socket)], [true, false]);
  socket.destroy();
});
