import { endTurn } from "@quorate/base";
import test from "ava";
import { WindowUpdatePacer } from "../src/window-update-pacer.ts";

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
