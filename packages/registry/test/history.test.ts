/** Watches that resume from before the ring, as all do after a restart. */
import { CodedError, seededRandom } from "@quorate/base";
import type { Kv, WatchRequest, WatchSink } from "@quorate/mvcc";
import { parseFieldSelector, parseLabelSelector } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { CacheEvent } from "../src/cache/cache-event.ts";
import { CachedObject } from "../src/cache/cached-object.ts";
import { EventRing } from "../src/cache/event-ring.ts";
import { HistoryCache } from "../src/cache/history-cache.ts";
import { HistoryPiece } from "../src/cache/history-piece.ts";
import type { ResourceStore, WatchOptions } from "../src/index.ts";
import { configMap, context, openStores } from "./support/open-stores.ts";
import { textOf, WatchReader } from "./support/watch-reader.ts";

const put = (store: ResourceStore, name: string, labels: Record<string, string> = {}, namespace = "ns") =>
  store.update(
    namespace,
    name,
    (current) => ({ ...(current ?? configMap(name)), metadata: { name, labels } }),
    context(namespace),
    { createIfAbsent: true },
  );

async function follow(store: ResourceStore, revision: number, options: Partial<WatchOptions> = {}) {
  const resourceVersion = String(revision);
  return new WatchReader(
    await store.watch({ namespace: "", allowBookmarks: false, resourceVersion, ...options }),
  );
}

type Watching = (request: WatchRequest, sink: WatchSink) => ReturnType<Kv["watch"]>;

/** New stores over the same store. `reads` are the start revisions of their reads of history. */
async function restart(t: ExecutionContext, kv: Kv, watching: Watching = (...args) => kv.watch(...args)) {
  const reads: number[] = [];
  const watch: Watching = (request, sink) => {
    if (request.prevKv) reads.push(request.startRevision!);
    return watching(request, sink);
  };
  const get = (_: Kv, name: keyof Kv) => (name === "watch" ? watch : (kv[name] as () => void)?.bind(kv));
  return { ...(await openStores(t, { through: () => new Proxy(kv, { get }) })), reads };
}

test("watchers that resume miss nothing, and share a few reads after a restart", async (t) => {
  const random = seededRandom(7);
  const pick = (count: number) => random.int(count);
  const { configMaps, kv } = await openStores(t);
  const selections: Partial<WatchOptions>[] = [
    {},
    { namespace: "ns1" },
    { namespace: "ns0", labelSelector: parseLabelSelector("node=1") },
    { namespace: "ns0", fieldSelector: parseFieldSelector("metadata.name=m3") },
    { fieldSelector: parseFieldSelector("metadata.name=m4") },
    ...["node=0", "node=1", "node=2,step!=1", "node!=0", "step=2", "node in (2,0)"].map((text) => ({
      labelSelector: parseLabelSelector(text),
    })),
  ];
  const live = await Promise.all(selections.map((options) => follow(configMaps, 1, options)));
  const changes = 2_500;
  for (let step = 0; step < changes; step++) {
    const [name, namespace] = [`m${pick(12)}`, `ns${pick(2)}`];
    const labels = { node: String(pick(3)), step: String(step % 3), unique: String(step) };
    await (pick(5) === 0
      ? configMaps
          .delete(namespace, name, {}, context(namespace))
          .catch(() => put(configMaps, name, labels, namespace))
      : put(configMaps, name, labels, namespace));
    for (const reader of live) reader.take();
  }
  const nothing = await follow(configMaps, 1, { labelSelector: parseLabelSelector("absent") });
  t.deepEqual([nothing.watch.next([], 64), nothing.watch.isBehind], [0, true], "one call scans only a part");
  const restarted = await restart(t, kv);
  // The first server has all changes in its ring.
  for (const store of [configMaps, restarted.configMaps]) {
    const resumed = await Promise.all(
      Array.from({ length: 200 }, async (_, index) => {
        const [revision, selection] = [1 + pick(changes), index % selections.length];
        const expected = live[selection]!.events.filter((event) => event.revision > revision).map(textOf);
        return { expected, reader: await follow(store, revision, selections[selection]) };
      }),
    );
    await Promise.all(resumed.map(({ reader, expected }) => reader.until(expected.length)));
    t.deepEqual(
      resumed.map(({ reader }) => reader.take().join()),
      resumed.map(({ expected }) => expected.join()),
    );
  }
  t.true(restarted.reads.length >= 3 && restarted.reads.length <= 6, `reads from ${restarted.reads}`);
});

test("a watch that is ended within a piece gets the rest of it, then the error", async (t) => {
  const { configMaps, kv } = await openStores(t);
  for (const name of ["a", "b"]) await put(configMaps, name);
  const restarted = await restart(t, kv);
  const reader = await follow(restarted.configMaps, 1);
  await reader.until(1, 1);
  await restarted.stores.close();
  t.deepEqual(reader.take(), ["ADDED a@2", "ADDED b@3", "ERROR 503"]);
});

test("a piece ends where the store ends its watch early", async (t) => {
  const { configMaps, kv } = await openStores(t);
  for (const name of ["a", "b"]) await put(configMaps, name);
  const restarted = await restart(t, kv, (request, sink) => {
    const batch: WatchSink["batch"] = (one) => {
      sink.batch(one);
      watch.cancel();
      sink.closed(undefined);
    };
    const watch = kv.watch(request, request.bytesMax ? { ...sink, batch } : sink);
    return watch;
  });
  t.deepEqual(await (await follow(restarted.configMaps, 1)).until(2), ["ADDED a@2", "ADDED b@3"]);
  t.deepEqual(restarted.reads, [2, 3]);
});

test("a piece that is ahead of the cache repeats no event", async (t) => {
  const { configMaps, kv } = await openStores(t);
  await put(configMaps, "a");
  const late: (() => void)[] = [];
  const restarted = await restart(t, kv, (request, sink) =>
    kv.watch(
      request,
      request.prevKv ? sink : { ...sink, batch: (batch) => late.push(() => sink.batch(batch)) },
    ),
  );
  await put(configMaps, "b");
  const reader = await follow(restarted.configMaps, 1);
  await reader.until(1);
  reader.take();
  await put(configMaps, "c");
  for (const deliver of late) deliver();
  await reader.until(3);
  t.deepEqual(reader.take(), ["ADDED a@2", "ADDED b@3", "ADDED c@4"]);
});

for (const change of ["update", "delete"]) {
  test(`a watch from just before a compacted ${change} gets a 410, not a wrong event or none`, async (t) => {
    const { configMaps, kv } = await openStores(t);
    await put(configMaps, "a");
    await (change === "update"
      ? put(configMaps, "a", { x: "1" })
      : configMaps.delete("ns", "a", {}, context("ns")));
    await put(configMaps, "b");
    await kv.compact({ revision: 3 });
    const restarted = await restart(t, kv);
    const readers = await Promise.all([1, 2, 3].map((revision) => follow(restarted.configMaps, revision)));
    t.deepEqual(await Promise.all(readers.map((reader) => reader.until(1))), [
      ["ERROR 410"],
      ["ERROR 410"],
      ["ADDED b@4"],
    ]);
  });
}

test("one read tells all watchers before the compaction, and spares those after it", async (t) => {
  const { configMaps, kv } = await openStores(t);
  for (let i = 0; i < 40; i++) await put(configMaps, `m${i}`);
  await kv.compact({ revision: 30 });
  const { configMaps: restarted, reads } = await restart(t, kv);
  const readers = await Promise.all(Array.from({ length: 35 }, (_, index) => follow(restarted, index + 1)));
  const firsts = await Promise.all(readers.map(async (reader) => (await reader.until(1))[0]));
  t.is(firsts.lastIndexOf("ERROR 410"), 27);
  t.is(firsts[28], "ADDED m28@30");
  t.deepEqual(reads, [2, 30]);
});

test("watchers that share a read all go on after the store's connection is lost", async (t) => {
  const { configMaps, kv } = await openStores(t);
  for (const name of ["a", "b"]) await put(configMaps, name);
  let failures = 2;
  const restarted = await restart(t, kv, (request, sink) => {
    if (!request.prevKv || failures-- <= 0) return kv.watch(request, sink);
    setImmediate(() => sink.closed(new CodedError("UNAVAILABLE", "lost")));
    return { cancel() {}, requestProgress() {}, isBehind: () => false };
  });
  const [first, second] = await Promise.all([1, 2].map((revision) => follow(restarted.configMaps, revision)));
  t.deepEqual(await Promise.all([first!.until(2), second!.until(1)]), [
    ["ADDED a@2", "ADDED b@3"],
    ["ADDED b@3"],
  ]);
});

test("a watcher of one value skips the ring's other events, also where the ring has dropped some", (t) => {
  let reads = 0;
  const read = (object: CachedObject) => {
    reads++;
    return object.name;
  };
  const ring = new EventRing(0);
  const push = (sequence: number, atMs: number) => {
    const object = new CachedObject("", `n${sequence % 500}`, sequence + 1, Buffer.alloc(0));
    ring.push(new CacheEvent(sequence + 1, object.key, object, undefined, atMs), 0);
  };
  for (let sequence = 0; sequence < 1_100; sequence++) push(sequence, sequence < 50 ? 0 : 100_000);
  const skip = (value: string, from: number) =>
    ring.skipFor({ term: { id: "name", values: [value], read } }, from, 1_099);
  t.is(ring.first, 50);
  // The last segment is not full yet.
  t.deepEqual([skip("n7", 50), skip("n7", 508), skip("n60", 60), skip("none", 50)], [507, 1_007, 60, 1_024]);
  t.is(reads, 1_024 - 50);
  t.is(ring.skipFor({ key: "n400" }, 401, 1_099), 900);
  t.is(ring.skipFor({ key: "n400" }, 401, 700), 700);
});

test("pieces are evicted oldest first beyond their bytes, and when nobody uses them", (t) => {
  const history = new HistoryCache();
  for (const since of [20, 10, 30, 0]) history.add(new HistoryPiece(since, since + 10, [], 12 << 20), 0, 0);
  const cached = () => [5, 15, 25, 35].filter((revision) => history.find(revision, revision));
  t.deepEqual(cached(), [5, 35]);
  t.is(history.nextSince(10), 30);
  history.dropUnused(10);
  t.deepEqual(cached(), [35]);
});
