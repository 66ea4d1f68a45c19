import { endTurn } from "@quorate/base";
import test from "ava";
import { frame } from "../src/contract/raw-frame.ts";
import { HeaderBlock } from "../src/index.ts";
import { WindowUpdatePacer } from "../src/window-update-pacer.ts";
import { rawClient } from "./support/raw-client.ts";
import { serve } from "./support/serve.ts";

const WINDOW = 4 << 20;

/** A client that has a full window to read. `read` lets turns pass, and gives the pauses between them. */
function client() {
  let pauseMs = 0;
  const pacer = new WindowUpdatePacer((ms) => (pauseMs += ms));
  const read = (bytesPerMs: number, turns: number): number[] =>
    Array.from({ length: turns }, () => {
      const updates = Math.max(1, Math.round((bytesPerMs * pauseMs) / 4096));
      pauseMs = 0;
      for (let i = 0; i < updates; i++) pacer.updated(4096, WINDOW);
      endTurn();
      return pauseMs;
    });
  return { pacer, read };
}

test("pauses last while a client consumes a small share of what it has been sent", (t) => {
  for (const bytesPerMs of [10_000, 50_000, 200_000, 1_000_000]) {
    const pauses = client().read(bytesPerMs, 100);
    t.true(pauses.every((ms) => ms * bytesPerMs <= WINDOW / 4));
    t.true(pauses.at(-1)! * bytesPerMs >= WINDOW / 40, `${bytesPerMs}`);
  }
});

test("however slow a client is, its next request waits for 25 ms at most", (t) => {
  t.is(Math.max(...client().read(1, 100)), 25);
});

test("a connection that carries requests is not paused", (t) => {
  const { pacer, read } = client();
  t.true(read(10_000, 50).at(-1)! > 0);
  for (let i = 0; i < 5; i++) {
    pacer.requested();
    t.is(Math.max(...read(10_000, 16)), 0);
  }
});

test("pauses cease when the client speeds up", (t) => {
  const { read } = client();
  read(1, 100);
  t.deepEqual(read(100_000, 1), [0]);
});

test("a client that trickles window updates is read in batches, and gets all data", async (t) => {
  const [windowBytes, bodyBytes] = [512 * 1024, 600 * 1024];
  let pauses = 0;
  const port = await serve(t, (stream) => {
    stream.connection.socket.on("pause", () => pauses++);
    stream.respond(new HeaderBlock().begin(200).copy());
    stream.end({ bytes: Buffer.alloc(bodyBytes) });
  });
  const { write, until, frames } = rawClient(t, port);
  const uint32 = (value: number) => Buffer.from(value.toString(16).padStart(8, "0"), "hex");
  write(
    frame(4, 0, 0, Buffer.concat([Buffer.from([0, 4]), uint32(windowBytes)])),
    frame(8, 0, 0, uint32(1 << 30)),
    frame(1, 5, 1, Buffer.from([0x82, 0x86, 0x84])),
  );
  const received = () => frames().reduce((sum, [type, , , { length }]) => sum + (type === 0 ? length : 0), 0);
  for (let allowed = windowBytes; allowed < bodyBytes; allowed += 4096) {
    await until(([type]) => type === 4 && received() === allowed);
    write(frame(8, 0, 1, uint32(4096)));
  }
  await until(([type, flags]) => type === 0 && flags === 1);
  t.is(received(), bodyBytes);
  t.is(pauses, (bodyBytes - windowBytes) / 4096 - 16);
});
