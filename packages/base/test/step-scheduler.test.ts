import test from "ava";
import { StepScheduler, type Steps } from "../src/index.ts";

function turning() {
  const clock = { now: 0 };
  const due: (() => void)[] = [];
  const scheduler = new StepScheduler(
    () => clock.now,
    (run) => due.push(run),
  );
  const done: string[] = [];
  function* work(name: string, steps: number): Steps<string> {
    for (let left = steps; left > 0; left--) {
      clock.now += 3;
      if (left > 1) yield;
    }
    done.push(name);
    return name;
  }
  /** Runs one turn; returns how long it took. */
  const turn = (): number => {
    const before = clock.now;
    for (const run of due.splice(0)) run();
    return clock.now - before;
  };
  return { clock, due, scheduler, done, work, turn };
}

test("many requests at once share the time of a turn, and all end", async (t) => {
  const { clock, due, scheduler, work, turn } = turning();
  const results = Array.from({ length: 50 }, (_, at) => scheduler.run(work(`${at}`, 4)));
  t.is(clock.now, 9);
  while (due.length > 0) t.true(turn() <= 12);
  t.is((await Promise.all(results)).length, 50);
});

test("a short request does not wait for the end of a long one", (t) => {
  const { scheduler, done, work, turn } = turning();
  void scheduler.run(work("long", 1000));
  turn();
  void scheduler.run(work("short", 1));
  turn();
  t.deepEqual(done, ["short"]);
});

test("what a step throws rejects its own request alone", async (t) => {
  const { scheduler, work, turn } = turning();
  const failing = scheduler.run(
    (function* () {
      yield;
      throw new Error("broken");
    })(),
  );
  const other = scheduler.run(work("other", 2));
  turn();
  await t.throwsAsync(failing, { message: "broken" });
  t.is(await other, "other");
});
