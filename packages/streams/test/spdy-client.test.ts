// Runs in its own process: it mocks the timers.
import { Duplex } from "node:stream";
import { buffer } from "node:stream/consumers";
import { mock } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import test, { type ExecutionContext } from "ava";
import { SpdyConnection } from "../src/index.ts";
import { controlFrame, dataHead, FLAG_FIN, FRAME } from "../src/spdy/frame.ts";
import { HeaderEncoder } from "../src/spdy/header-codec.ts";

const PING_MS = 5_000;

/** A stream from a server that announces no window, as a kubelet. `sent` has the types of later frames. */
async function openStream(t: ExecutionContext) {
  mock.timers.enable({ apis: ["setInterval"] });
  t.teardown(() => mock.timers.reset());
  const sent: number[] = [];
  const transport = new Duplex({
    read() {},
    write(frame: Buffer, _encoding, done) {
      sent.push(frame.readUInt16BE(2));
      done();
    },
  });
  const opening = new SpdyConnection(transport, { isServer: false, pingEveryMs: PING_MS }).open({});
  transport.push(controlFrame(FRAME.SYN_REPLY, 0, [1], new HeaderEncoder().encode({})));
  const stream = await opening;
  sent.length = 0;
  const receive = async (bytes: number, flags = 0): Promise<void> => {
    transport.push(Buffer.concat([dataHead(stream.id, flags, bytes), Buffer.alloc(bytes)]));
    await nextTurn();
  };
  return { stream, sent, receive, transport };
}

test.serial("a server without flow control gets no window updates", async (t) => {
  const { stream, sent, receive } = await openStream(t);
  const read = buffer(stream);
  for (let count = 0; count < 16; count++) await receive(64 << 10);
  await receive(0, FLAG_FIN);
  t.is((await read).length, 1 << 20);
  t.deepEqual(sent, []);
});

test.serial("output that waits in the paused transport survives a reset of the connection", async (t) => {
  const { stream, receive, transport } = await openStream(t);
  await receive(1 << 20);
  await receive(100, FLAG_FIN);
  transport.destroy(Object.assign(new Error("read ECONNRESET"), { syscall: "read" }));
  await nextTurn();
  t.is((await buffer(stream)).length, (1 << 20) + 100);
});

test.serial("a server is pinged only while none of its output is on the way", async (t) => {
  const { stream, sent, receive } = await openStream(t);
  await receive(1);
  mock.timers.tick(PING_MS);
  t.deepEqual(sent, [], "output arrives");
  await receive(1 << 20);
  mock.timers.tick(10 * PING_MS);
  t.deepEqual(sent, [], "output waits for its reader");
  stream.resume();
  await nextTurn();
  mock.timers.tick(2 * PING_MS);
  t.deepEqual(sent, [FRAME.PING]);
});
