import { CompiledCrd } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import type { SchemaRegistry } from "@quorate/schema";
import test, { type ExecutionContext } from "ava";
import { FaultyKv, settle } from "./support/faulty-kv.ts";
import { configMap, context, openStores } from "./support/open-stores.ts";
import { refusal } from "./support/refusal.ts";
import { WatchReader } from "./support/watch-reader.ts";

function defineWidgets(schema: SchemaRegistry): void {
  const names = { plural: "widgets", singular: "widget", kind: "Widget", listKind: "WidgetList" };
  const definition = {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "widgets.x.io" },
    spec: { group: "x.io", scope: "Namespaced", versions: [{ name: "v1", served: true, storage: true }] },
    status: { acceptedNames: names },
  };
  schema.setCrdResources("widgets.x.io", new CompiledCrd(schema, definition, () => definition).resources);
}

const widget = (name: string) => ({
  ...configMap(name),
  kind: "Widget",
  apiVersion: "x.io/v1",
  spec: { size: 1 },
});

test("a resource that comes at run time is served from what is stored, goes with its watches", async (t) => {
  const schema = builtinSchema();
  const { stores, kv } = await openStores(t, { schema });
  await t.throwsAsync(async () => stores.store("x.io", "widgets"), { code: "NotFound" });
  const old = { kind: "Widget", apiVersion: "x.io/v1", metadata: { name: "old", namespace: "ns" } };
  await kv.put({
    key: Buffer.from("/registry/x.io/widgets/ns/old"),
    value: Buffer.from(JSON.stringify(old)),
  });
  defineWidgets(schema);
  const store = stores.store("x.io", "widgets");
  t.is((await store.get("ns", "old")).name, "old");
  const reader = new WatchReader(await store.watch({ namespace: "", allowBookmarks: false }));
  const made = (await store.create(widget("a"), context("ns"))).decode();
  t.is(made.metadata.generation, 1);
  t.deepEqual(await reader.until(2), ["ADDED old@2", "ADDED a@3"]);
  defineWidgets(schema);
  await stores.store("x.io", "widgets").create(widget("b"), context("ns"));
  t.deepEqual((await reader.until(3)).at(-1), "ADDED b@4", "a changed definition ends no watch");
  await stores.store("x.io", "widgets").delete("ns", "b", {}, context("ns"));
  t.deepEqual((await reader.until(4)).at(-1), "DELETED b@5");
  schema.setCrdResources("widgets.x.io", []);
  await t.throwsAsync(async () => stores.store("x.io", "widgets"), { code: "NotFound" });
  t.deepEqual((await reader.until(5)).at(-1), "ERROR 404");
});

test("writes while a new resource is being read are not lost", async (t) => {
  const schema = builtinSchema();
  const { stores } = await openStores(t, { schema });
  defineWidgets(schema);
  const store = stores.store("x.io", "widgets");
  const made = await Promise.all(["a", "b", "c"].map((name) => store.create(widget(name), context("ns"))));
  t.is(made.length, 3);
  const { items } = await store.list({ namespace: "ns" });
  t.deepEqual(
    items.map((item) => item.name),
    ["a", "b", "c"],
  );
  t.is((await refusal(t, store.get("ns", "d"))).code, 404);
});

/** A server that has never read its one widget, and whose cache misses the changes from now on. */
async function openWithUnusedWidget(t: ExecutionContext) {
  const schema = builtinSchema();
  let faulty!: FaultyKv;
  const opened = await openStores(t, { schema, through: (kv) => (faulty = FaultyKv.over(kv)) });
  const put = (name: string) =>
    opened.kv.put({
      key: Buffer.from(`/registry/x.io/widgets/ns/${name}`),
      value: Buffer.from(JSON.stringify(widget(name))),
    });
  await put("old");
  await opened.stores.latest();
  defineWidgets(schema);
  const names = async (resourceVersion: string) => {
    const { items } = await opened.stores.store("x.io", "widgets").list({ namespace: "", resourceVersion });
    return items.map(({ name }) => name);
  };
  return { ...opened, faulty, put, names, release: faulty.holdBatches() };
}

test("without a quorum an unused custom resource is read like a built-in one", async (t) => {
  const { faulty, names } = await openWithUnusedWidget(t);
  faulty.barrierFailure = "NO_LEADER";
  t.deepEqual(await names("0"), ["old"]);
  t.is((await refusal(t, names(""))).code, 503);
});

test("a custom resource that is loaded behind the store gets the later changes", async (t) => {
  const { put, names, release } = await openWithUnusedWidget(t);
  await put("new");
  t.deepEqual(await names("0"), ["old"]);
  release();
  t.deepEqual(await names(""), ["new", "old"]);
});

test("a custom resource loads although the feed's revision is compacted", async (t) => {
  const { kv, clock, put, names, release } = await openWithUnusedWidget(t);
  await kv.compact({ revision: (await put("new")).header.revision });
  const listed = names("0");
  await settle();
  release();
  clock.advance(100);
  t.deepEqual(await listed, ["new", "old"]);
});

test("custom resources are served, whichever built-in ones are hidden", (t) => {
  const schema = builtinSchema({ isHidden: () => true });
  defineWidgets(schema);
  t.is(schema.findResource("x.io", "v1", "widgets")?.kind, "Widget");
  t.is(schema.findResource("", "v1", "pods"), undefined);
});
