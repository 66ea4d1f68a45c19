import { setImmediate as nextTurn } from "node:timers/promises";
import type { Steps } from "@quorate/object";
import test from "ava";
import { Pacer } from "../src/index.ts";

/** Stages that each keep the event loop for longer than a slice. */
function* stages(name: string, log: string[]): Steps<string> {
  for (let stage = 0; stage < 3; stage++) {
    yield;
    for (const until = performance.now() + 11; performance.now() < until; );
    log.push(name);
    setImmediate(() => log.push("other"));
  }
  return name;
}

test("a write is large by the largest thing that it works on", (t) => {
  const pacer = new Pacer();
  pacer.weigh(20_000);
  t.false(pacer.isLarge);
  pacer.weigh(40_000);
  pacer.weigh(10);
  t.true(pacer.isLarge);
});

test("the event loop turns between the stages of a large write", async (t) => {
  const log: string[] = [];
  const pacer = new Pacer();
  pacer.weigh(1 << 20);
  t.is(await pacer.run(stages("write", log)), "write");
  await nextTurn();
  t.deepEqual(log, ["write", "other", "write", "other", "write", "other"]);
});
