import test from "ava";
import { type HeapState, heapFlags } from "../src/process/heap-flags.ts";

const MIB = 1 << 20;

function flagsOf(usedMib: number, buffersMib: number, rest: Partial<HeapState>): string {
  return heapFlags({
    server: "api",
    youngSpace: 16 * MIB,
    oldSpace: usedMib * MIB,
    used: usedMib * MIB,
    buffers: buffersMib * MIB,
    limit: 4096 * MIB,
    isMarking: false,
    lastPercent: 0,
    ...rest,
  });
}

/** The growth of the old generation in percent, and whether buffers count towards it. */
function growthOf(usedMib: number, buffersMib: number, rest: Partial<HeapState> = {}): [number, boolean] {
  const flags = flagsOf(usedMib, buffersMib, rest);
  return [Number(/percent=(\d+)/.exec(flags)![1]), !flags.includes("--no-external")];
}

test("the API server's heap grows by at most 60 %, whatever its size", (t) => {
  for (const used of [30, 150, 400, 3000]) {
    for (const buffers of [5, 200, 2000]) {
      const [percent, countsBuffers] = growthOf(used, buffers, { isMarking: true });
      const room = ((countsBuffers ? used + buffers : used) * percent) / 100;
      t.true(room <= used * 0.6 + (used + buffers) * 0.05, `${used} and ${buffers} MiB`);
    }
  }
});

test("the store's thread gets most room beside caches of a moderate size", (t) => {
  t.deepEqual(growthOf(40, 10), [160, false]);
  t.deepEqual(growthOf(100, 100), [320, false]);
  t.deepEqual(growthOf(600, 900), [160, false]);
});

test("buffers count only where the heap is large, larger than they, and far from its limit", (t) => {
  t.deepEqual(growthOf(300, 100), [45, true]);
  t.false(growthOf(150, 10)[1]);
  t.false(growthOf(450, 500)[1]);
  t.false(growthOf(3000, 1500)[1]);
  t.false(growthOf(450, 150, { server: "store" })[1]);
});

test("the growth factor of a large heap is not lowered before the next marking", (t) => {
  t.deepEqual(growthOf(380, 200, { lastPercent: 300 }), [300, true]);
  t.deepEqual(growthOf(380, 200, { lastPercent: 160 }), [160, true]);
  t.deepEqual(growthOf(380, 200, { lastPercent: 300, isMarking: true }), [40, true]);
  t.deepEqual(growthOf(380, 200, { lastPercent: 25 }), [40, true]);
  t.deepEqual(growthOf(40, 10, { lastPercent: 300 }), [160, false]);
});

test("the young generation grows to 16 MiB, and beside a large heap to 64", (t) => {
  const grows = (usedMib: number, youngMib: number) =>
    flagsOf(usedMib, 20, { youngSpace: youngMib * MIB }).includes("--semi-space-growth-factor=2");
  t.deepEqual([grows(100, 8), grows(100, 16), grows(600, 32), grows(600, 64)], [true, false, true, false]);
});

test("a heap of a gigabyte and more grows by a fifth", (t) => {
  t.deepEqual(growthOf(800, 400), [20, true]);
  t.deepEqual(growthOf(2400, 1000), [20, true]);
});
