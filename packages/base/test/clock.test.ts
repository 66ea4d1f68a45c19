import test from "ava";
import {
  CodedError,
  hasCode,
  ManualClock,
  SystemClock,
  safeInteger,
  seededRandom,
  startTimer,
} from "../src/index.ts";

test("timers of a manual clock fire in order of time, then of making, and can be cancelled", (t) => {
  const clock = new ManualClock();
  const fired: string[] = [];
  clock.setTimer(20, () => fired.push("late"));
  clock.setTimer(10, () => fired.push("first"));
  clock.setTimer(10, () => fired.push("second"));
  clock.setTimer(15, () => fired.push("cancelled")).cancel();
  clock.advance(20);
  t.deepEqual(fired, ["first", "second", "late"]);
  t.is(clock.pendingTimers(), 0);
});

test("equal seeds give equal sequences, other seeds others", (t) => {
  const take = (seed: number) =>
    Array.from(
      { length: 8 },
      (
        (r) => () =>
          r.int(1000)
      )(seededRandom(seed)),
    );
  t.deepEqual(take(1), take(1));
  t.notDeepEqual(take(1), take(2));
});

test("an integer past 2^53 is rejected with the name of the field", (t) => {
  const error = t.throws(() => safeInteger("9007199254740993", "resourceVersion"), {
    instanceOf: CodedError,
  });
  t.true(hasCode(error, "NOT_A_SAFE_INTEGER"));
  t.regex(error.message, /resourceVersion/);
});

test("a timer waits as long as it is told, also longer than the system's can", (t) => {
  const waits: number[] = [];
  const handle = { unref: () => {} } as unknown as NodeJS.Timeout;
  let due: () => void = () => {};
  const { setTimeout } = globalThis;
  const setFake = (run: () => void, ms: number) => {
    waits.push(ms);
    due = run;
    return handle;
  };
  Object.assign(globalThis, { setTimeout: setFake });
  const days30 = 30 * 24 * 3600 * 1000;
  let fired = 0;
  new SystemClock().setTimer(days30, () => fired++);
  due();
  t.is(fired, 0);
  due();
  Object.assign(globalThis, { setTimeout });
  t.deepEqual(waits, [2 ** 31 - 1, days30 - 2 ** 31 + 1]);
  t.is(fired, 1);
});

test("a timer whose time has passed runs without a warning from Node", async (t) => {
  const warnings: string[] = [];
  process.on("warning", ({ name }) => warnings.push(name));
  await new Promise<void>((run) => startTimer(-5, run));
  t.false(warnings.includes("TimeoutNegativeWarning"));
});
