import { setImmediate as nextTurn } from "node:timers/promises";
import { CompiledCrd } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import { type FieldSelector, type JsonObject, parseFieldSelector } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { CachedObject } from "../src/cache/cached-object.ts";
import { encodeStored } from "../src/cache/stored-bytes.ts";
import { ObjectVersions } from "../src/versions/object-versions.ts";
import { openStores } from "./support/open-stores.ts";
import { WatchReader } from "./support/watch-reader.ts";

const RED = { namespace: "", fieldSelector: parseFieldSelector("spec.color=red") };
const WEBHOOK = { strategy: "Webhook", webhook: { clientConfig: { url: "https://x" } } };
const PLAIN = { type: "object", properties: { color: { type: "string" } } };

function version(name: string, spec: JsonObject = PLAIN): JsonObject {
  const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
  const selectableFields = [{ jsonPath: ".spec.color" }];
  return { name, served: true, storage: name === "v1", selectableFields, schema };
}

function widget(name: string, stored: string, spec?: JsonObject): Buffer {
  return encodeStored({ kind: "Widget", apiVersion: `x.io/${stored}`, metadata: { name }, spec });
}

/** Widgets are stored in v1 and read in v2. The webhook paints them red. */
async function open(t: ExecutionContext) {
  const schema = builtinSchema();
  const { kv, stores } = await openStores(t, {
    schema,
    convert: async ({ objects, apiVersion }) =>
      objects.map((object) => ({ ...object, apiVersion, spec: { color: "red" } })),
  });
  const define = (versions: JsonObject[], conversion: JsonObject = {}) => {
    const crd = {
      kind: "CustomResourceDefinition",
      apiVersion: "apiextensions.k8s.io/v1",
      metadata: { name: "widgets.x.io" },
      spec: { group: "x.io", scope: "Cluster", versions: [...versions, version("v2")], conversion },
      status: { acceptedNames: { plural: "widgets", singular: "widget", kind: "Widget" } },
    };
    schema.setCrdResources("widgets.x.io", new CompiledCrd(schema, crd, () => crd).resources);
    return stores.storeOf(schema.findResource("x.io", "v2", "widgets")!);
  };
  const put = (name: string, spec?: JsonObject, stored = "v1") =>
    kv.put({ key: Buffer.from(`/registry/x.io/widgets/${name}`), value: widget(name, stored, spec) });
  return { define, put };
}

test("a watch in another version is woken only by objects that have or had its value", async (t) => {
  const { define, put } = await open(t);
  const watch = await define([version("v1")]).watch({ ...RED, allowBookmarks: false });
  const reader = new WatchReader(watch);
  reader.take();
  let woken = 0;
  const wake = () => {
    woken++;
    reader.take();
    watch.onReady(wake);
  };
  watch.onReady(wake);
  const wakes = async (spec?: JsonObject) => {
    const before = woken;
    await put("a", spec);
    await nextTurn();
    await nextTurn();
    return woken > before;
  };
  t.false(await wakes({ color: "blue" }));
  t.false(await wakes());
  t.true(await wakes({ color: "red" }));
  t.true(await wakes({}));
  t.false(await wakes({ color: "blue" }));
  t.deepEqual(reader.texts, ["ADDED a@4", "DELETED a@5"]);
});

test("an indexed list follows the defaults and the conversion that the CRD has now", async (t) => {
  const { define, put } = await open(t);
  const names = async (...crd: Parameters<typeof define>) =>
    (await define(...crd).list(RED)).items.map(({ name }) => name);
  await Promise.all([
    put("red", { color: "red" }),
    put("empty", {}),
    put("none"),
    put("older", {}, "v0"),
    ...Array.from({ length: 300 }, (_, i) => put(`blue${i}`, { color: "blue" })),
  ]);
  const ofField = { type: "object", properties: { color: { type: "string", default: "red" } } };
  const ofParent = { ...PLAIN, default: { color: "red" } };
  t.deepEqual(await names([version("v0"), version("v1")]), ["red"]);
  t.deepEqual(await names([version("v0"), version("v1", ofField)]), ["empty", "red"]);
  t.deepEqual(await names([version("v0"), version("v1", ofParent)]), ["none", "red"]);
  t.deepEqual(await names([version("v0", ofField), version("v1")]), ["older", "red"]);
  t.deepEqual(await names([version("v0"), version("v1", { type: "object" })]), []);
  t.is((await names([version("v0"), version("v1")], WEBHOOK)).length, 304);
});

test("a watch begins with no event for objects that are known not to match", async (t) => {
  const { define, put } = await open(t);
  const widgets = define([version("v1")], WEBHOOK);
  await Promise.all([put("a"), put("b")]);
  await widgets.list({ namespace: "" });
  const start = async (fieldSelector: FieldSelector) =>
    new WatchReader(await widgets.watch({ namespace: "", fieldSelector, allowBookmarks: true }));
  const other = await start(parseFieldSelector("spec.color=blue"));
  t.is(other.watch.next(other.events, 1), 1);
  t.deepEqual(other.texts, ["BOOKMARK @3"]);
  await put("c");
  const red = await start(RED.fieldSelector);
  t.deepEqual(await red.until(4), ["ADDED a@2", "ADDED b@3", "ADDED c@4", "BOOKMARK @4"]);
});

test("a watch ends with a 410 when its CRD gains or loses a conversion webhook", async (t) => {
  const { define } = await open(t);
  const reader = new WatchReader(await define([version("v1")]).watch({ ...RED, allowBookmarks: false }));
  const later = await define([version("v1")], WEBHOOK).watch({ ...RED, allowBookmarks: false });
  t.deepEqual(reader.take(), ["ERROR 410"]);
  define([version("v1")], WEBHOOK);
  const laterReader = new WatchReader(later);
  t.deepEqual(laterReader.take(), []);
  define([version("v1")]);
  t.deepEqual(laterReader.take(), ["ERROR 410"]);
});

test("an object that waits for a conversion webhook is not decoded for each who asks", async (t) => {
  const { resource } = (await open(t)).define([version("v1")], WEBHOOK);
  class Undecodable extends CachedObject {
    override decode(): never {
      throw new Error("decoded");
    }
  }
  const versions = new ObjectVersions(resource, () => resource.customKind!.versions!, undefined);
  t.is(versions.now(new Undecodable("", "a", 1, widget("a", "v1"))), undefined);
});
