import test from "ava";
import { ElectionTimeout } from "../src/leader/election-timeout.ts";
import { timesOf } from "../src/replica-times.ts";

test("one delay is forgotten within minutes, one that recurs only within an hour", (t) => {
  const timeout = new ElectionTimeout(timesOf({}));
  const after = (minutes: number): number => {
    for (let second = 0; second < minutes * 60; second++) timeout.age(1000);
    return timeout.ms;
  };
  timeout.delayed(240);
  t.is(after(0.05), 350, "those of the start end with it");
  timeout.delayed(240);
  t.is(after(0), 820);
  t.is(after(2), 350);
  timeout.delayed(240);
  t.true(after(5) > 600);
  t.is(after(30), 350);
});

test("a longer heartbeat lengthens the least timeout, and a timeout that is set is the only one", (t) => {
  t.is(new ElectionTimeout(timesOf({ heartbeatMs: 200 })).ms, 700);
  const fixed = new ElectionTimeout(timesOf({ electionMs: 500 }));
  fixed.delayed(300);
  fixed.synced(300);
  t.is(fixed.ms, 500);
});
