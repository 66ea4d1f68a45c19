import { ManualClock } from "@quorate/base";
import test from "ava";
import { type ConflictQueue, UpdateTurn } from "../src/verbs/update-turn.ts";
import { settle } from "./support/faulty-kv.ts";

test("an update whose turn has run out queues again, and nothing is kept afterwards", async (t) => {
  const [queue, clock] = [new Map() as ConflictQueue, new ManualClock()];
  const [slow, next] = [new UpdateTurn("a", queue, clock), new UpdateTurn("a", queue, clock)];
  t.false(await slow.take());
  const waited = next.take();
  t.false(await slow.take(), "it still has its turn");
  clock.advance(250);
  t.true(await waited);
  let isBack = false;
  const again = slow.take().then(() => {
    isBack = true;
  });
  await settle();
  t.false(isBack);
  next.end();
  await again;
  slow.end();
  t.deepEqual([queue.size, clock.pendingTimers()], [0, 0]);
});
