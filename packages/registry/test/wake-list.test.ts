import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { CachedObject } from "../src/cache/cached-object.ts";
import { type IndexValue, UNKNOWN } from "../src/cache/object-index.ts";
import { type EventPosition, WakeList } from "../src/cache/wake-list.ts";

const changeOf = (key: string) => ({ key, object: undefined, previous: undefined });
const at = (sequence: number) => ({ sequence, revision: sequence + 2 });

/** Waits again as soon as it is woken; each time takes `costMs`. */
function watcher(list: WakeList, clock: ManualClock, costMs: number) {
  const woken: number[] = [];
  const waiter = {
    wake: ({ sequence }: EventPosition) => {
      woken.push(sequence);
      clock.advance(costMs);
      list.add(waiter, {});
    },
  };
  list.add(waiter, {});
  return woken;
}

test("events of one turn wake a watcher once, for the first of them", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const woken = watcher(list, clock, 0);
  list.wake(changeOf("ns/a"), at(7));
  list.wake(changeOf("ns/b"), at(8));
  t.deepEqual(woken, [], "not in the middle of the change");
  await nextTurn();
  t.deepEqual(woken, [7]);
});

test("watchers who cost little are woken every turn", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const woken = watcher(list, clock, 0.1);
  for (const sequence of [1, 2, 3]) {
    list.wake(changeOf("ns/a"), at(sequence));
    await nextTurn();
  }
  t.deepEqual(woken, [1, 2, 3]);
});

test("watchers who cost much rest eight times as long, and what comes meanwhile wakes them once", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const woken = watcher(list, clock, 1);
  list.wake(changeOf("ns/a"), at(1));
  await nextTurn();
  list.wake(changeOf("ns/a"), at(2));
  list.wake(changeOf("ns/a"), at(3));
  await nextTurn();
  t.deepEqual(woken, [1], "their rest is not over");
  clock.advance(7);
  t.deepEqual(woken, [1]);
  clock.advance(1);
  t.deepEqual(woken, [1, 2]);
});

test("however much a few watchers cost, they rest for 10 ms at most", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const woken = watcher(list, clock, 500);
  list.wake(changeOf("ns/a"), at(1));
  await nextTurn();
  list.wake(changeOf("ns/a"), at(2));
  clock.advance(10);
  t.deepEqual(woken, [1, 2]);
});

for (const [watchers, costMs, pauseMs] of [
  [4_096, 1 / 32, 256],
  [1_000, 1, 100],
  [10_000, 1, 500],
] as const) {
  test(`after ${watchers} watchers at ${costMs} ms each, events gather for ${pauseMs} ms`, async (t) => {
    const clock = new ManualClock();
    const list = new WakeList(clock);
    const all = Array.from({ length: watchers }, () => watcher(list, clock, costMs));
    list.wake(changeOf("ns/a"), at(1));
    while (all.at(-1)!.length === 0) await nextTurn();
    list.wake(changeOf("ns/a"), at(2));
    clock.advance(pauseMs - 1);
    await nextTurn();
    t.deepEqual(all[0], [1]);
    clock.advance(1);
    t.deepEqual(all[0], [1, 2]);
  });
}

test("a turn wakes 512 cheap watchers, but only 16 that have much to send", async (t) => {
  for (const [costMs, perTurn] of [
    [0, 512],
    [0.04, 16],
  ] as const) {
    const clock = new ManualClock();
    const list = new WakeList(clock);
    const all = Array.from({ length: 1_000 }, () => watcher(list, clock, costMs));
    list.wake(changeOf("ns/a"), at(1));
    await nextTurn();
    t.is(all.flat().length, perTurn);
  }
});

test("a turn wakes for an eighth of the time that other work took, 4 ms at most", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const all = Array.from({ length: 1_000 }, () => watcher(list, clock, 1 / 32));
  list.wake(changeOf("ns/a"), at(1));
  const perTurn: number[] = [];
  for (const busyMs of [0, 16, 1_000, 0]) {
    const before = all.flat().length;
    clock.advance(busyMs);
    await nextTurn();
    perTurn.push(all.flat().length - before);
  }
  t.deepEqual(perTurn, [16, 64, 128, 16]);
});

test("who comes to wait while others are woken is woken in the next round", async (t) => {
  const clock = new ManualClock();
  const list = new WakeList(clock);
  const woken = watcher(list, clock, 0);
  const late: number[] = [];
  list.add(
    {
      wake: () => {
        list.add({ wake: ({ sequence }) => late.push(sequence) }, {});
        list.wake(changeOf("ns/b"), at(2));
      },
    },
    {},
  );
  list.wake(changeOf("ns/a"), at(1));
  await nextTurn();
  t.deepEqual([woken, late], [[1], []]);
  await nextTurn();
  t.deepEqual([woken, late], [[1, 2], [2]]);
});

test("a change wakes the watchers of a label in its namespace and in all namespaces", async (t) => {
  const list = new WakeList(new ManualClock());
  let read: IndexValue = "web";
  const woken: string[] = [];
  const wait = (namespace: string | undefined, value: string) => {
    const waiter = { wake: () => woken.push(`${namespace ?? "all"} ${value}`) };
    const scope = { namespace, term: { id: "label app", values: [value], read: () => read } };
    list.add(waiter, scope);
    return () => list.remove(waiter, scope);
  };
  const wokenBy = async (namespace: string) => {
    const object = new CachedObject(namespace, "a", 2, Buffer.alloc(0));
    list.wake({ key: object.key, object, previous: undefined }, at(0));
    await nextTurn();
    return woken.splice(0).sort();
  };
  for (const namespace of [undefined, "one", "two"]) for (const app of ["web", "db"]) wait(namespace, app);
  const leave = wait("three", "web");
  t.deepEqual(await wokenBy("one"), ["all web", "one web"]);
  read = UNKNOWN;
  t.deepEqual(await wokenBy("two"), ["all db", "two db", "two web"]);
  t.deepEqual([leave(), leave()], [true, false]);
});

test("a watcher of several values is woken once, and then waits under none of them", async (t) => {
  const list = new WakeList(new ManualClock());
  const woken: number[] = [];
  const waiter = { wake: ({ sequence }: EventPosition) => woken.push(sequence) };
  const scope = { term: { id: "name", values: ["a", "b"], read: ({ name }: CachedObject) => name } };
  const change = async (...names: string[]) => {
    for (const [sequence, name] of names.entries()) {
      const object = new CachedObject("ns", name, 2, Buffer.alloc(0));
      list.wake({ key: object.key, object, previous: undefined }, at(sequence));
    }
    await nextTurn();
    return woken.splice(0);
  };
  list.add(waiter, scope);
  t.deepEqual(await change("c", "b", "a"), [1]);
  t.false(list.remove(waiter, scope));
  list.add(waiter, scope);
  t.true(list.remove(waiter, scope));
  t.deepEqual(await change("a", "b"), []);
});
