import { EventEmitter, once } from "node:events";
import { createServer as createHttpsServer, type Server } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import test from "ava";
import { deferHandshakes } from "../src/connection/defer-handshakes.ts";
import { issueCa } from "./support/certificates.ts";

const range = (from: number, count: number, step = 1) =>
  Array.from({ length: count }, (_, i) => from + i * step);

/** Connections are numbered as they are accepted, and have sent their first bytes. */
function listener(isCrowded: boolean) {
  const sockets: Readable[] = [];
  const started: number[] = [];
  const server = new EventEmitter().on("connection", (socket) => started.push(sockets.indexOf(socket)));
  const told = { queued: 0 };
  deferHandshakes(server as Server, {
    timeoutMs: 1,
    isCrowded: () => isCrowded,
    queued: () => told.queued++,
  });
  const accept = (count: number) => {
    for (let i = 0; i < count; i++) {
      const socket = Object.assign(new Readable({ read() {} }), { setTimeout() {} });
      sockets.push(socket);
      server.emit("connection", socket);
      socket.push("hello");
    }
  };
  /** The handshakes of the next turn that has any. */
  const nextStarted = async () => {
    for (let turn = 0; turn < 5 && started.length === 0; turn++) await nextTurn();
    return started.splice(0);
  };
  return { sockets, started, told, accept, nextStarted };
}

test("with few connections, 16 handshakes of a turn start at once and the others later", async (t) => {
  const { started, told, accept, nextStarted } = listener(false);
  accept(17);
  t.deepEqual(started.splice(0), range(0, 16));
  t.deepEqual([await nextStarted(), told.queued], [[16], 0]);
  accept(1);
  t.deepEqual(started, [17]);
});

test("in a crowd the newest connections go first, and all get their turn", async (t) => {
  const { told, accept, nextStarted } = listener(true);
  accept(100);
  t.deepEqual([await nextStarted(), told.queued], [range(99, 16, -1), 16]);
  accept(1);
  const rest: number[] = [];
  for (let turn = 0; turn < 6; turn++) rest.push(...(await nextStarted()));
  t.true(rest.indexOf(100) <= 32);
  t.deepEqual(
    rest.filter((number) => number !== 100),
    range(83, 84, -1),
  );
});

test("few handshakes start while the kernel has more connections", async (t) => {
  const { accept, nextStarted } = listener(true);
  accept(100);
  await nextStarted();
  accept(32);
  t.deepEqual([(await nextStarted()).length, (await nextStarted()).length], [4, 16]);
});

test("a client that gives up while it waits is closed at once, and costs no handshake", async (t) => {
  const { sockets, accept, nextStarted } = listener(true);
  accept(34);
  await nextStarted();
  sockets[0]!.push(null);
  sockets[1]!.destroy(new Error("reset"));
  t.deepEqual([await nextStarted(), sockets[0]!.destroyed], [range(17, 16, -1), true]);
  t.deepEqual(await nextStarted(), []);
});

test("a client that gave up before it was accepted costs no handshake", async (t) => {
  const { cert, key } = await issueCa("serving");
  let hellos = 0;
  const SNICallback = (_name: string, done: (error: null) => void) => {
    hellos++;
    done(null);
  };
  const server = createHttpsServer({ cert, key, SNICallback });
  deferHandshakes(server, { timeoutMs: 10_000, isCrowded: () => true, queued: () => {} });
  // The test's accept queue.
  const queue = createServer({ pauseOnConnect: true, allowHalfOpen: true });
  await once(queue.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => queue.close());
  const { port } = queue.address() as AddressInfo;
  const dial = () => connectTls({ port, host: "127.0.0.1", servername: "a", rejectUnauthorized: false });

  const impatient = dial();
  const [[abandoned]] = await Promise.all([once(queue, "connection"), once(impatient, "connect")]);
  await new Promise(setImmediate);
  await once(impatient.destroy(), "close");
  server.emit("connection", abandoned);
  await once(abandoned, "close");
  t.true(abandoned.bytesRead > 0);
  t.is(hellos, 0);

  const patient = dial();
  server.emit("connection", (await once(queue, "connection"))[0]);
  await once(patient, "secureConnect");
  patient.destroy();
  t.is(hellos, 1);
});
