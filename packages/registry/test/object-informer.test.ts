import { setImmediate as nextTurn } from "node:timers/promises";
import type { Kv } from "@quorate/mvcc";
import test from "ava";
import {
  IndexInformer,
  ObjectInformer,
  type ObjectWatch,
  type ResourceStore,
  type WatchOptions,
} from "../src/index.ts";
import { FaultyKv, settle } from "./support/faulty-kv.ts";
import { configMap, context, openStores } from "./support/open-stores.ts";

const log = () => {};

test("an informer that the ring has overtaken is not caught up before it has read the history", async (t) => {
  const { configMaps, clock, kv } = await openStores(t);
  let seen = 0;
  const informer = new ObjectInformer({ store: configMaps, clock, log }, { seen: () => seen++ });
  informer.start();
  t.teardown(() => informer.stop());
  await informer.untilCaughtUp();
  const value = Buffer.from(JSON.stringify(configMap("a", { x: "y".repeat(100_000) }, { namespace: "ns" })));
  await Promise.all(
    Array.from({ length: 150 }, () => kv.put({ key: Buffer.from("/registry/configmaps/ns/a"), value })),
  );
  informer.pull();
  t.is(seen, 0);
  await informer.untilCaughtUp();
  t.is(seen, 150);
});

test("caught up includes a change whose watchers have not been woken yet", async (t) => {
  const { configMaps, clock } = await openStores(t);
  const watch = async (options: WatchOptions) =>
    Object.assign(await configMaps.watch(options), { onReady() {} });
  const store = { resource: configMaps.resource, watch } as unknown as ResourceStore;
  const seen: string[] = [];
  const informer = new ObjectInformer({ store, clock, log }, { seen: ({ name }) => seen.push(name) });
  informer.start();
  await informer.untilCaughtUp();
  await configMaps.create(configMap("a"), context("ns"));
  await informer.untilCaughtUp();
  t.deepEqual(seen, ["a"]);
});

test("a watch that fails between two time slices removes nothing from an index", async (t) => {
  const { configMaps, clock } = await openStores(t);
  for (let i = 0; i < 450; i++) await configMaps.create(configMap(`m${i}`), context("ns"));
  let last: (ObjectWatch & { fail(error: Error): void }) | undefined;
  const watch = async (options: WatchOptions) => {
    last = (await configMaps.watch(options)) as typeof last;
    return last;
  };
  const store = { resource: configMaps.resource, watch } as unknown as ResourceStore;
  const begun = Promise.withResolvers<void>();
  const removed: string[] = [];
  const set = (key: string) => {
    if (key !== "ns/m0") return;
    // Uses up any time slice.
    for (const end = performance.now() + 40; performance.now() < end; );
    begun.resolve();
  };
  const informer = new IndexInformer({ store, clock, log }, { set, remove: (key) => removed.push(key) });
  t.teardown(() => informer.stop());
  await begun.promise;
  last!.fail(new Error("lost"));
  informer.pull();
  const failed = last;
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  const caughtUp = informer.untilCaughtUp().then(() => last !== failed);
  await nextTurn();
  clock.advance(500);
  t.true(await caughtUp);
  t.deepEqual(removed, []);
});

test("an informer that skips unreadable objects relists after each rebuild, and is waited for", async (t) => {
  let faulty!: Kv & FaultyKv;
  const { configMaps, clock } = await openStores(t, { through: (kv) => (faulty = FaultyKv.over(kv)) });
  let lists = 0;
  const options = { store: configMaps, clock, log, skipsUnreadable: true };
  const informer = new ObjectInformer(options, { seen() {}, restarted: () => lists++ });
  informer.start();
  t.teardown(() => informer.stop());
  await informer.untilCaughtUp();
  for (const expected of [2, 3]) {
    // As encryption does when a key has become available.
    faulty.cutWatches("COMPACTED");
    await configMaps.list({ namespace: "" });
    await settle();
    t.false(informer.isCaughtUp());
    clock.advance(500);
    await informer.untilCaughtUp();
    t.is(lists, expected);
  }
});

test("a handler that throws is logged, and the relist delivers what it missed", async (t) => {
  const { configMaps, clock } = await openStores(t);
  const [seen, levels] = [new Set<string>(), [] as string[]];
  let failures = 1;
  const informer = new ObjectInformer(
    { store: configMaps, clock, log: (level) => levels.push(level) },
    {
      seen: ({ name }) => {
        if (failures-- > 0) throw new Error("a bug");
        seen.add(name);
      },
    },
  );
  for (const name of ["a", "b"]) await configMaps.create(configMap(name), context("ns"));
  informer.start();
  t.teardown(() => informer.stop());
  await settle();
  t.deepEqual([informer.isCaughtUp(), levels[0]], [false, "error"]);
  clock.advance(500);
  await informer.untilCaughtUp();
  t.deepEqual([...seen], ["a", "b"]);
});
