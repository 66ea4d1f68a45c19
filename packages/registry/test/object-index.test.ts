import { mock } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { BytePool, seededRandom } from "@quorate/base";
import { CompiledCrd } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import type { Kv } from "@quorate/mvcc";
import { goJson, type KubernetesObject, parseFieldSelector, parseLabelSelector } from "@quorate/object";
import type { FieldMask } from "@quorate/schema";
import test from "ava";
import fc from "fast-check";
import { CachedObject } from "../src/cache/cached-object.ts";
import { encodeStored } from "../src/cache/stored-bytes.ts";
import type { ListOptions, ResourceStore } from "../src/index.ts";
import { openStores, pod } from "./support/open-stores.ts";
import { WatchReader } from "./support/watch-reader.ts";

const SEED = Number(process.env["TEST_SEED"] ?? 20_261_125);
const never = (): Buffer => {
  throw new Error("not foreign");
};

const text = fc.oneof(fc.string(), fc.constantFrom('"labels":{"a":"b"}', "\\", '\\"', "}", "],", "é\u2028"));
const value = fc.oneof(text, fc.integer(), fc.boolean(), fc.constant(null), fc.jsonValue());
const metadata = fc
  .tuple(
    fc.array(fc.tuple(fc.constantFrom("name", "uid", "annotations", "generation", "x"), value)),
    fc.nat(5),
  )
  .chain(([fields, at]) =>
    fc.option(fc.dictionary(text, text), { nil: undefined }).map((labels) => {
      const entries: [string, unknown][] = [...new Map<string, unknown>(fields)];
      if (labels) entries.splice(Math.min(at, entries.length), 0, ["labels", labels]);
      return Object.fromEntries(entries);
    }),
  );

test(`labels read from bytes are those of the decoded object (seed ${SEED})`, (t) => {
  fc.assert(
    fc.property(metadata, fc.nat(1_000), (given, revision) => {
      const object = {
        kind: "X",
        apiVersion: "v1",
        metadata: given,
        data: { labels: "x" },
      } as KubernetesObject;
      const stored = encodeStored(object);
      const cached = CachedObject.ofStored(
        { namespace: "", name: "a", revision },
        stored,
        never,
        new BytePool(),
      );
      t.deepEqual(cached.labels, cached.decode().metadata.labels);
    }),
    { seed: SEED, numRuns: 500 },
  );
});

test(`a value read from bytes is that of the decoded object (seed ${SEED})`, (t) => {
  const long = text.map((part) => part.padStart(62, "x").repeat(2));
  const key = fc.constantFrom("nodeName", "a<b", "node", 'nodeName"', "x");
  const struct = fc.dictionary(key, fc.oneof(value, long, fc.dictionary(key, text)));
  fc.assert(
    fc.property(struct, struct, key, (before, spec, name) => {
      const cached = new CachedObject("", "a", 1, Buffer.from(goJson({ metadata: before, spec })));
      t.deepEqual(cached.valueAt(`spec.${name}`), cached.decode().spec![name]);
      t.is(cached.peekMetadataJson().toString(), goJson(before));
    }),
    { seed: SEED, numRuns: 300 },
  );
});

function pruned(given: unknown, mask: FieldMask[string], isItem = false): unknown {
  if (typeof mask !== "object" || typeof given !== "object" || given === null) return given;
  if (Array.isArray(given)) return isItem ? given : given.map((item) => pruned(item, mask, true));
  const kept = Object.entries(given).filter(([name]) => Object.hasOwn(mask, name));
  return Object.fromEntries(kept.map(([name, inner]) => [name, pruned(inner, mask[name]!)]));
}

test(`JSON that is decoded with a mask has just the fields of the mask (seed ${SEED})`, (t) => {
  const key = fc.constantFrom("a", "ab", "a<b", 'a"', "é", "constructor");
  const { struct, mask } = fc.letrec<{ struct: unknown; mask: FieldMask }>((tie) => {
    const inner = fc.oneof({ maxDepth: 3 }, value, tie("struct"), fc.array(tie("struct"), { maxLength: 2 }));
    return {
      struct: fc.dictionary(key, inner, { maxKeys: 3 }),
      mask: fc.dictionary(key, fc.oneof({ maxDepth: 3 }, fc.constant(true as const), tie("mask"))),
    };
  });
  fc.assert(
    fc.property(struct, mask, mask, (given, ...masks) => {
      const cached = new CachedObject("", "a", 1, Buffer.from(goJson(given)));
      // The second time, a small result comes from the cache.
      for (const one of [...masks, ...masks])
        t.deepEqual(cached.decodeSparsely(one), pruned(cached.decode(), one));
    }),
    { seed: SEED, numRuns: 500 },
  );
});

function putPod(kv: Kv, name: string, node: string, app?: string) {
  const labels = { nodeName: "decoy", ...(app && { app }) };
  const object = pod(name, node ? { nodeName: node } : {}, { namespace: "ns", labels });
  return kv.put({ key: Buffer.from(`/registry/pods/ns/${name}`), value: encodeStored(object) });
}

async function pagedNames(store: ResourceStore, options: Partial<ListOptions>): Promise<string[]> {
  const names: string[] = [];
  let token: string | undefined;
  do {
    const page = await store.list({ namespace: "", ...options, limit: 100, continue: token });
    names.push(...page.items.map(({ name, revision }) => `${name}@${revision}`));
    token = page.continue;
  } while (token);
  return names;
}

test(`indexed lists equal a scan, with changes during and after the build (seed ${SEED})`, async (t) => {
  const { kv, stores } = await openStores(t);
  const random = seededRandom(SEED);
  const pick = <T>(values: T[]) => values[random.int(values.length)]!;
  const names = Array.from({ length: 1_600 }, (_, i) => `p${i}`);
  const put = (name: string) => putPod(kv, name, pick(["", "n1", "n2"]), pick([undefined, "web", "db"]));
  await Promise.all(names.map(put));
  const pods = stores.store("", "pods");
  const selections: [Partial<ListOptions>, (object: KubernetesObject) => boolean][] = [
    [{ fieldSelector: parseFieldSelector("spec.nodeName=n1") }, ({ spec }) => spec!.nodeName === "n1"],
    [{ fieldSelector: parseFieldSelector("spec.nodeName=") }, ({ spec }) => !spec!.nodeName],
    [{ fieldSelector: parseFieldSelector("spec.nodeName=decoy") }, () => false],
    [{ labelSelector: parseLabelSelector("app=web") }, ({ metadata }) => metadata.labels!.app === "web"],
    [{ labelSelector: parseLabelSelector("app in (db,web,x)") }, ({ metadata }) => "app" in metadata.labels!],
    [{ labelSelector: parseLabelSelector("app") }, ({ metadata }) => "app" in metadata.labels!],
  ];
  for (let round = 0; round < 3; round++) {
    const building = Promise.all(selections.map(([options]) => pagedNames(pods, options)));
    for (let i = 0; i < 20; i++) {
      const key = Buffer.from(`/registry/pods/ns/${pick(names)}`);
      await Promise.all([kv.deleteRange({ key }), ...Array.from({ length: 20 }, () => put(pick(names)))]);
    }
    await building;
    const { items } = await pods.list({ namespace: "" });
    for (const [options, selects] of selections) {
      const scanned = items.filter((item) => selects(item.decode()));
      t.deepEqual(
        await pagedNames(pods, options),
        scanned.map(({ name, revision }) => `${name}@${revision}`),
      );
    }
  }
});

test("lists and watches go by the narrowest requirement, whatever its place in the selector", async (t) => {
  const { kv, stores } = await openStores(t);
  const put = (i: number) => {
    const labels = { component: "server", instance: `i${i % 100}`, ...(i === 7 && { owner: "" }) };
    const value = encodeStored(pod(`p${i}`, {}, { namespace: "ns", labels }));
    return kv.put({ key: Buffer.from(`/registry/pods/ns/p${i}`), value });
  };
  await Promise.all(Array.from({ length: 300 }, (_, i) => put(i)));
  const pods = stores.store("", "pods");
  const readAndListed = async (labels: string) => {
    const labelSelector = parseLabelSelector(labels);
    const fieldSelector = parseFieldSelector("spec.nodeName=");
    const matches = mock.method(fieldSelector, "matches");
    const { items } = await pods.list({ namespace: "", labelSelector, fieldSelector });
    return [matches.mock.callCount(), items.length];
  };
  t.deepEqual(await readAndListed("component=server,instance=i7"), [3, 3]);
  t.deepEqual(await readAndListed("component=server,instance in (i7,i8,none)"), [6, 6]);
  t.deepEqual(await readAndListed("component=server,owner"), [1, 1]);

  const watchBy = async (labels: string) => {
    const options = { namespace: "", allowBookmarks: false, labelSelector: parseLabelSelector(labels) };
    const watch = await pods.watch(options);
    const reader = new WatchReader(watch);
    reader.take();
    const woken = mock.fn();
    watch.onReady(woken);
    return woken.mock;
  };
  const selectors = ["component=server,instance=i7", "instance in (i7,i8)", "instance in (i6,i7)", "owner"];
  const watches = await Promise.all(selectors.map(watchBy));
  const wokenBy = async (i: number) => {
    await put(i);
    await nextTurn();
    await nextTurn();
    return watches.map((woken) => woken.callCount());
  };
  t.deepEqual(await wokenBy(8), [0, 1, 0, 0]);
  t.deepEqual(await wokenBy(7), [1, 1, 1, 1]);
});

test("a kubelet's watch is woken only by pods that are or were on its node", async (t) => {
  const { kv, stores } = await openStores(t);
  const fieldSelector = parseFieldSelector("spec.nodeName=n1");
  const watch = await stores.store("", "pods").watch({ namespace: "", allowBookmarks: true, fieldSelector });
  const reader = new WatchReader(watch);
  reader.take();
  let woken = 0;
  const wake = () => {
    woken++;
    reader.take();
    watch.onReady(wake);
  };
  watch.onReady(wake);
  const wakes = async (name: string, node: string) => {
    const before = woken;
    await putPod(kv, name, node);
    await nextTurn();
    await nextTurn();
    return woken > before;
  };
  t.false(await wakes("a", ""));
  t.false(await wakes("b", "n2"));
  t.true(await wakes("a", "n1"));
  t.true(await wakes("a", "n2"));
  t.false(await wakes("a", "n3"));
  watch.requestBookmark();
  t.deepEqual(reader.texts.slice(1), ["ADDED a@4", "DELETED a@5", "BOOKMARK @6"]);
});

test("the index of a CRD's selectable field finds objects that get its value by default", async (t) => {
  const schema = builtinSchema();
  const { kv, stores } = await openStores(t, { schema });
  const spec = { type: "object", properties: { color: { type: "string", default: "red" } } };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    selectableFields: [{ jsonPath: ".spec.color" }],
    schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
  };
  const crd = {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "widgets.x.io" },
    spec: { group: "x.io", scope: "Cluster", versions: [version] },
    status: { acceptedNames: { plural: "widgets", singular: "widget", kind: "Widget" } },
  };
  schema.setCrdResources("widgets.x.io", new CompiledCrd(schema, crd, () => crd).resources);
  const put = (name: string, color?: string) => {
    const value = encodeStored({
      kind: "Widget",
      apiVersion: "x.io/v1",
      metadata: { name },
      spec: { color },
    });
    return kv.put({ key: Buffer.from(`/registry/x.io/widgets/${name}`), value });
  };
  await Promise.all([
    put("a", "red"),
    put("b"),
    ...Array.from({ length: 300 }, (_, i) => put(`c${i}`, "blue")),
  ]);
  const widgets = stores.store("x.io", "widgets");
  const options = { namespace: "", fieldSelector: parseFieldSelector("spec.color=red") };
  const { items, revision } = await widgets.list(options);
  t.deepEqual(
    items.map(({ name }) => name),
    ["a", "b"],
  );
  const watch = await widgets.watch({ ...options, allowBookmarks: false, resourceVersion: String(revision) });
  const events = new WatchReader(watch).until(1);
  await put("d");
  t.deepEqual(await events, [`ADDED d@${revision + 1}`]);
});
