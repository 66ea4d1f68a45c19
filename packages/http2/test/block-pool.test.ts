// Runs in its own process: it replaces the timers, and counts on an empty pool.
import { mock } from "node:test";
import test from "ava";
import { giveBlocks, takeBlock } from "../src/block-pool.ts";

const BYTES = 128 * 1024;
const take = (count: number) => Array.from({ length: count }, () => takeBlock(BYTES));

test("a burst's blocks are reused, up to 48 MiB, and ten seconds later 8 MiB are left", (t) => {
  mock.timers.enable({ apis: ["setTimeout"] });
  t.teardown(() => mock.timers.reset());
  const first = new Set(take(500));
  const reused = (blocks: Buffer[]) => blocks.filter((block) => first.has(block));
  giveBlocks([...first]);
  const second = reused(take(500));
  t.is(second.length, 384);
  giveBlocks(second);
  mock.timers.tick(10_000);
  t.is(reused(take(500)).length, 64);
});
