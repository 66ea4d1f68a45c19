import { setImmediate as nextTurn } from "node:timers/promises";
import { ManualClock } from "@quorate/base";
import type { KubernetesObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { resourceStoreContract } from "../src/contract/resource-store-contract.ts";
import { afterTimeSlice, type ConvertObjects, ObjectInformer } from "../src/index.ts";
import { definition, dial, namesOf, open, selecting, text, version } from "./support/dials.ts";
import { context } from "./support/open-stores.ts";
import { WatchReader } from "./support/watch-reader.ts";

test("an object is shown in each version with its fields and defaults, and stored in one", async (t) => {
  const { dials } = await open(
    t,
    definition([version("v1", { a: text({ default: "x" }) }, true), version("v2", { a: text(), b: text() })]),
  );
  const made = await dials("v2").create(dial("v2", "one", { b: "lost" }), context("ns"));
  t.deepEqual(made.decode().spec, { a: "x" }, "the stored version has no b, and a default for a");
  t.is((await dials("v1").get("ns", "one")).decode().apiVersion, "example.com/v1");
  const { items } = await dials("v2").list({ namespace: "ns" });
  t.deepEqual(
    items.map((item) => item.decode().apiVersion),
    ["example.com/v2"],
  );
});

/** Ten objects of 100 kB, which v2 has not shown yet. */
async function openLarge(t: ExecutionContext) {
  const { dials } = await open(
    t,
    definition([version("v1", { a: text() }, true), version("v2", { a: text() })]),
  );
  for (let i = 0; i < 10; i++) {
    await dials("v1").create(dial("v1", `d${i}`, { a: "x".repeat(100_000) }), context("ns"));
  }
  return dials("v2");
}

test.serial("a list that converts a few large objects waits for its time slice", async (t) => {
  const store = await openLarge(t);
  let nextSlice = afterTimeSlice();
  while (nextSlice === undefined) nextSlice = afterTimeSlice();
  const list = store.list({ namespace: "ns", resourceVersion: "0" });
  t.is(await Promise.race([list.then(() => "list"), nextSlice.then(() => "slice")]), "slice");
  t.is((await list).items.length, 10);
});

test("a watch converts few large objects at once, and delivers all in order", async (t) => {
  const store = await openLarge(t);
  const reader = new WatchReader(await store.watch({ namespace: "ns", allowBookmarks: false }));
  t.teardown(() => reader.watch.close());
  t.is(reader.watch.next(reader.events, 64), 2);
  await reader.until(10);
  t.deepEqual(
    reader.events.map(({ object }) => `${object.name} ${object.decode().apiVersion}`),
    Array.from({ length: 10 }, (_, i) => `d${i} example.com/v2`),
  );
});

/** `a` of the stored v1 is `b` in v2, trimmed. `requested` has the number of objects of each call. */
async function openConverted(t: ExecutionContext) {
  const requested: number[] = [];
  const convert: ConvertObjects = async ({ objects, apiVersion }) => {
    requested.push(objects.length);
    const [from, to] = apiVersion.endsWith("v2") ? ["a", "b"] : ["b", "a"];
    return objects.map((one) => ({ ...one, apiVersion, spec: { [to]: `${one.spec?.[from]}`.trim() } }));
  };
  const webhook = { clientConfig: { url: "https://x" }, conversionReviewVersions: ["v1"] };
  const { dials } = await open(
    t,
    definition([version("v1", { a: text() }, true), version("v2", { b: text() })], {
      strategy: "Webhook",
      webhook,
    }),
    convert,
  );
  return { dials, requested };
}

test("a watch offers its initial objects as a list once they are converted", async (t) => {
  const { dials } = await openConverted(t);
  for (const name of ["one", "two"]) await dials("v1").create(dial("v1", name, { a: name }), context("ns"));
  const start = async () => {
    const watch = await dials("v2").watch({ namespace: "", allowBookmarks: true, sendInitialEvents: true });
    t.teardown(() => watch.close());
    const specs = watch.takeInitial!((objects) => objects.map((object) => object.decode().spec));
    return { specs, reader: new WatchReader(watch) };
  };
  const first = await start();
  t.is(first.specs, undefined);
  t.regex(String(await first.reader.until(3)), /^ADDED one@\d+,ADDED two@\d+,BOOKMARK @\d+$/);
  const second = await start();
  t.deepEqual(second.specs, [{ b: "one" }, { b: "two" }]);
  t.regex(String(second.reader.take()), /^BOOKMARK @\d+$/);
});

test("a webhook converts what is stored in another version, in one call for a short list", async (t) => {
  const { dials, requested } = await openConverted(t);
  const reader = new WatchReader(await dials("v2").watch({ namespace: "", allowBookmarks: false }));
  for (const name of ["one", "two", "three"]) {
    await dials("v1").create(dial("v1", name, { a: name }), context("ns"));
  }
  t.deepEqual(requested, [], "nobody has looked at another version");
  const { items } = await dials("v2").list({ namespace: "ns" });
  t.deepEqual(
    items.map((item) => item.decode().spec),
    [{ b: "one" }, { b: "three" }, { b: "two" }],
  );
  t.deepEqual(requested, [3]);
  const made = await dials("v2").create(dial("v2", "four", { b: "4" }), context("ns"));
  t.deepEqual(made.decode().spec, { b: "4" });
  t.deepEqual((await dials("v1").get("ns", "four")).decode().spec, { a: "4" });
  t.is((await reader.until(4)).length, 4);
});

test("a dry run returns what a write would: the object converted there and back", async (t) => {
  const { dials } = await openConverted(t);
  const store = dials("v2");
  const held = { ...dial("v2", "x", { b: " 1" }), metadata: { name: "x", finalizers: ["example.com/hold"] } };
  const change = (current?: KubernetesObject) => ({ ...current!, spec: { b: " 2" } });
  for (const dryRun of [true, false]) {
    const made = await store.create(structuredClone(held), context("ns", "", { dryRun }));
    t.like(made.decode(), { apiVersion: "example.com/v2", spec: { b: "1" } });
  }
  const dry = context("ns", "", { dryRun: true });
  const changed = await store.update("ns", "x", change, dry);
  t.like(changed.object.decode(), { apiVersion: "example.com/v2", spec: { b: "2" } });
  const deleted = await store.delete("ns", "x", {}, dry);
  t.like(deleted.object.decode(), { apiVersion: "example.com/v2", spec: { b: "1" } });
});

test("a get without a resourceVersion and a deletion call the webhook each time", async (t) => {
  const { dials, requested } = await openConverted(t);
  await dials("v1").create(dial("v1", "one", { a: "1" }), context("ns"));
  await dials("v2").get("ns", "one");
  await dials("v2").get("ns", "one", { resourceVersion: "0" });
  await dials("v1").get("ns", "one");
  t.deepEqual(requested, [1]);
  await dials("v2").get("ns", "one");
  t.deepEqual(requested, [1, 1]);
  await dials("v2").delete("ns", "one", {}, context("ns"));
  t.true(requested.length > 2);
});

const sum = (counts: readonly number[]) => counts.reduce((total, count) => total + count, 0);

/** The webhook changes only the version, and what `change` does to each call's objects. */
async function openWithWebhook(t: ExecutionContext, change: (objects: KubernetesObject[]) => unknown) {
  const convert: ConvertObjects = async ({ objects, apiVersion }) => {
    const converted = objects.map((object) => ({ ...structuredClone(object), apiVersion }));
    await change(converted);
    return converted;
  };
  const webhook = { clientConfig: { url: "https://x" }, conversionReviewVersions: ["v1"] };
  const versions = [version("v1", { a: text() }, true), version("v2", { a: text() })];
  return (await open(t, definition(versions, { strategy: "Webhook", webhook }), convert)).dials;
}

test("a list is converted by a webhook that takes several objects only up to 100 kB", async (t) => {
  const dials = await openWithWebhook(t, (objects) => {
    if (objects.length > 1 && JSON.stringify(objects).length > 100_000) throw new Error("too large");
  });
  const sizes = Array.from({ length: 200 }, (_, i) => (i % 50 === 0 ? 200_000 : 3_000));
  for (const [i, size] of sizes.entries()) {
    await dials("v1").create(dial("v1", `d${1000 + i}`, { a: "x".repeat(size) }), context("ns"));
  }
  const { items } = await dials("v2").list({ namespace: "ns" });
  t.deepEqual(
    items.map((item) => [item.decode().apiVersion, String(item.decode().spec?.a).length]),
    sizes.map((size) => ["example.com/v2", size]),
  );
});

test("lists and watches at the same time have an object converted once", async (t) => {
  const requested: number[] = [];
  const dials = await openWithWebhook(t, async (objects) => {
    requested.push(objects.length);
    await nextTurn();
  });
  for (const name of ["a", "b", "c"]) await dials("v1").create(dial("v1", name, {}), context("ns"));
  const five = <T>(make: () => Promise<T>) => Promise.all(Array.from({ length: 5 }, make));
  const [list] = await five(() => dials("v2").list({ namespace: "ns" }));
  t.deepEqual(requested, [3]);
  const options = { namespace: "", allowBookmarks: false, resourceVersion: String(list!.revision) };
  const readers = await five(async () => new WatchReader(await dials("v2").watch(options)));
  const { revision } = await dials("v1").create(dial("v1", "d", {}), context("ns"));
  const events = await Promise.all(readers.map((reader) => reader.until(1)));
  t.deepEqual(events, Array(5).fill([`ADDED d@${revision}`]));
  t.deepEqual(requested, [3, 1]);
});

test("an object that a webhook fails on fails only lists that have it, and only meanwhile", async (t) => {
  const called = Promise.withResolvers<void>();
  const failed = Promise.withResolvers<void>();
  let isBroken = true;
  const dials = await openWithWebhook(t, async (objects) => {
    if (!isBroken || objects.every(({ metadata }) => metadata.name !== "bad")) return;
    called.resolve();
    await failed.promise;
  });
  for (const name of ["bad", "good"]) await dials("v1").create(dial("v1", name, {}), context(name));
  const all = dials("v2").list({ namespace: "" });
  await called.promise;
  t.deepEqual(namesOf(await dials("v2").list({ namespace: "good" })), ["good"]);
  failed.reject(new Error("no way"));
  await t.throwsAsync(all, { message: "no way" });
  isBroken = false;
  t.deepEqual(namesOf(await dials("v2").list({ namespace: "" })), ["bad", "good"]);
});

for (const field of ["labels", "annotations"] as const) {
  test(`invalid ${field} from a webhook are not stored`, async (t) => {
    let key = "not valid";
    const dials = await openWithWebhook(t, ([object]) => {
      object!.metadata[field] = { [key]: "x" };
    });
    const create = () => dials("v2").create(dial("v2", "one", {}), context("ns"));
    await t.throwsAsync(create(), { message: new RegExp(`returned invalid metadata: metadata.${field}`) });
    key = "valid";
    await create();
    t.deepEqual((await dials("v1").get("ns", "one")).decode().metadata[field], { valid: "x" });
  });
}

test("lists and deletions select by the fields that a webhook gives, and pages are full", async (t) => {
  const { dials, requested } = await openConverted(t);
  const create = (i: number) =>
    dials("v1").create(dial("v1", `d${1000 + i}`, { a: `${i % 499}` }), context("ns"));
  await Promise.all(Array.from({ length: 1_100 }, (_, i) => create(i)));
  const first = await dials("v2").list({ ...selecting("spec.b=1"), limit: 2 });
  t.deepEqual(namesOf(first), ["d1001", "d1500"]);
  t.is(sum(requested), 1_000);
  const rest = await dials("v2").list({ ...selecting("spec.b=1"), limit: 2, continue: first.continue });
  t.deepEqual([namesOf(rest), rest.continue], [["d1999"], undefined]);
  await dials("v2").deleteCollection(selecting("spec.b!=0,metadata.name!=d1007"), {}, context("ns"));
  t.deepEqual(namesOf(await dials("v1").list({ namespace: "" })), ["d1000", "d1007", "d1499", "d1998"]);
});

test("a watch sees objects enter and leave a selection of fields that a webhook gives", async (t) => {
  const { dials } = await openConverted(t);
  const put = async (name: string, a: string, labels = {}) => {
    const change = (old?: KubernetesObject) => ({
      ...old!,
      metadata: { ...old!.metadata, labels },
      spec: { a },
    });
    return (await dials("v1").update("ns", name, change, context("ns"))).object.revision;
  };
  const { revision } = await dials("v1").create(dial("v1", "x", { a: "in" }), context("ns"));
  await dials("v1").create(dial("v1", "y", { a: "out" }), context("ns"));
  const reader = new WatchReader(
    await dials("v2").watch({ ...selecting("spec.b=in"), allowBookmarks: false }),
  );
  await put("y", "still out");
  const expected = [
    `ADDED x@${revision}`,
    `DELETED x@${await put("x", "out")}`,
    `ADDED y@${await put("y", "in")}`,
  ];
  await dials("v1").delete("ns", "x", {}, context("ns"));
  const last = await put("y", "in", { changed: "yes" });
  await dials("v1").delete("ns", "y", {}, context("ns"));
  t.deepEqual(await reader.until(5), [...expected, `MODIFIED y@${last}`, `DELETED y@${last + 1}`]);
});

test("a field of another version, as admission may add it, is not stored", async (t) => {
  const versions = [version("v1", { a: text() }, true), version("v2", { b: text() })];
  const { dials } = await open(t, definition(versions));
  for (const dryRun of [true, false]) {
    const made = await dials("v1").create(dial("v1", "x", { a: "1", b: "2" }), context("ns", "", { dryRun }));
    t.deepEqual(made.decode().spec, { a: "1" });
  }
});

test("defaults that multiply are rejected, and a watch is told so", async (t) => {
  let a = text({ default: "x".repeat(1_000) });
  for (let i = 0; i < 9; i++) {
    a = { type: "array", default: Array(10).fill({}), items: { type: "object", properties: { a } } };
  }
  const { dials, change, stores } = await open(t, definition([version("v1", {}, true)]));
  await dials("v1").create(dial("v1", "old", {}), context("ns"));
  await change(definition([version("v1", { a }, true)]));
  await stores.latest();
  await t.throwsAsync(dials("v1").get("ns", "old"), { message: /add more than 8 MiB/ });
  const reader = new WatchReader(await dials("v1").watch({ namespace: "", allowBookmarks: false }));
  t.regex((await reader.until(1))[0]!, /^ERROR/);
});

test("an informer is not caught up while its objects wait for the conversion webhook", async (t) => {
  const webhook = { clientConfig: { url: "https://a" }, conversionReviewVersions: ["v1"] };
  const convert: ConvertObjects = async ({ objects, apiVersion }) => {
    await new Promise((resolve) => setTimeout(resolve, 20));
    return objects.map((object) => ({ ...object, apiVersion }));
  };
  const versions = [version("v1", {}, true), version("v2", {})];
  const { dials } = await open(t, definition(versions, { strategy: "Webhook", webhook }), convert);
  for (let i = 0; i < 250; i++) await dials("v1").create(dial("v1", `d${i}`, {}), context("ns"));
  let seen = 0;
  const options = { store: dials("v2"), clock: new ManualClock(), log() {} };
  const informer = new ObjectInformer(options, { seen: () => seen++ });
  informer.start();
  await informer.untilCaughtUp();
  informer.stop();
  t.is(seen, 250);
});

resourceStoreContract<ExecutionContext>({
  name: "a version that is not the stored one",
  test,
  open: async (t) => (await open(t, definition([version("v1", {}, true), version("v2", {})]))).dials("v2"),
});
