// Runs in its own process: it replaces the clock.
import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { timeSliced } from "../src/time-slice.ts";

// Only the loops' items take time: on the real clock, a process that is descheduled earns a longer slice.
let nowMs = 0;
performance.now = () => nowMs;

/** Runs loops whose items take a millisecond each; the most items that one turn saw. */
async function mostInOneTurn(loops: number): Promise<{ most: number; seen: number[][] }> {
  const items = Array.from({ length: 60 }, (_, at) => at);
  let [inTurn, most, isOver] = [0, 0, false];
  const turns = (async () => {
    for (; !isOver; await nextTurn()) inTurn = 0;
  })();
  const loop = async () => {
    const seen: number[] = [];
    for await (const item of timeSliced(items)) {
      nowMs++;
      most = Math.max(most, ++inTurn);
      seen.push(item);
    }
    return seen;
  };
  const seen = await Promise.all(Array.from({ length: loops }, loop));
  isOver = true;
  await turns;
  return { most, seen };
}

test.serial("a long loop sees every item in order, and lets the event loop turn", async (t) => {
  const { most, seen } = await mostInOneTurn(1);
  t.deepEqual(seen, [Array.from({ length: 60 }, (_, at) => at)]);
  t.true(most <= 12, `${most} items in one turn`);
});

test.serial("concurrent loops share one time slice", async (t) => {
  const { most } = await mostInOneTurn(4);
  t.true(most <= 20, `${most} items in one turn`);
});
