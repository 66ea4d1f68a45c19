import { setImmediate as nextTurn } from "node:timers/promises";
import { builtinSchema } from "@quorate/kinds";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import test from "ava";
import type { ResourceStore } from "../src/index.ts";
import { definition, dial, namesOf, open, selecting, text, version } from "./support/dials.ts";
import { FaultyKv } from "./support/faulty-kv.ts";
import { configMap, context, openStores } from "./support/open-stores.ts";
import { WatchReader } from "./support/watch-reader.ts";

test("a CRD that changes shows old objects as it says now, and new defaults end its watches", async (t) => {
  const { dials, change, stores } = await open(
    t,
    definition([version("v1", { a: text(), b: text() }, true)]),
  );
  await dials("v1").create(dial("v1", "old", { a: "1", b: "2" }), context("ns"));
  const reader = new WatchReader(await dials("v1").watch({ namespace: "", allowBookmarks: false }));
  t.is((await reader.until(1)).length, 1);
  await change(definition([version("v1", { a: text(), c: text({ default: "3" }) }, true)]));
  await stores.latest();
  t.deepEqual((await dials("v1").get("ns", "old")).decode().spec, { a: "1", c: "3" });
  t.deepEqual(namesOf(await dials("v1").list(selecting("spec.c=3,spec.b="))), ["old"]);
  t.is((await reader.until(2)).at(-1), "ERROR 410", "no event tells of the new default");
});

test("a watch ends once its CRD prunes a field, also one that was added while it ran", async (t) => {
  const having = (spec: JsonObject) => definition([version("v1", spec, true)]);
  const { dials, change, stores } = await open(t, having({ a: text() }));
  const reader = new WatchReader(await dials("v1").watch({ namespace: "", allowBookmarks: false }));
  await change(having({ a: text(), b: text() }));
  await stores.latest();
  const { revision } = await dials("v1").create(dial("v1", "x", { b: "2" }), context("ns"));
  t.deepEqual(await reader.until(1), [`ADDED x@${revision}`]);
  await change(having({ a: text() }));
  await stores.latest();
  await dials("v1").create(dial("v1", "y", {}), context("ns"));
  t.is((await reader.until(2)).at(-1), "ERROR 410", "no event tells that x has lost b");
});

test("a watch outlives a change of its CRD that keeps its version and defaults", async (t) => {
  const spec = { a: text({ default: "1" }) };
  const { dials, change, stores } = await open(t, definition([version("v1", spec, true)]));
  const options = { namespace: "", allowBookmarks: false };
  const reader = new WatchReader(await dials("v1").watch(options));
  const stored = new WatchReader(await dials("v1").watch({ ...options, asStored: true }));
  const added = version("v2", { b: text(), ...spec }, true);
  await change(definition([version("v1", { b: text(), ...spec }), added]));
  await stores.latest();
  const first = await dials("v2").create(dial("v2", "first", {}), context("ns"));
  await change(definition([{ ...version("v1", spec), served: false }, added]));
  await stores.latest();
  const second = await dials("v2").create(dial("v2", "second", {}), context("ns"));
  t.deepEqual(await reader.until(2), [`ADDED first@${first.revision}`, "ERROR 404"]);
  t.is((await stored.until(2)).at(-1), `ADDED second@${second.revision}`);
});

test("a watch ends with its CRD, also of a version that was idle while others changed", async (t) => {
  const given = definition([version("v1", {}, true), version("v2", {})]);
  const { dials, stores, define, crds } = await open(t, given);
  await dials("v2").list({ namespace: "" });
  const metadata = { name: "dials.example.org" };
  await define({
    ...definition([version("v1", {}, true)]),
    metadata,
    spec: { ...given.spec, group: "example.org" },
  });
  const reader = new WatchReader(await dials("v2").watch({ namespace: "", allowBookmarks: false }));
  await crds.delete("", "dials.example.com", {}, context(""));
  const free = (old?: KubernetesObject) => ({ ...old!, metadata: { ...old!.metadata, finalizers: [] } });
  await crds.update("", "dials.example.com", free, context(""));
  await stores.latest();
  t.regex((await reader.until(1))[0]!, /^ERROR/);
});

const removeDefinition = async ({ crds, stores }: Awaited<ReturnType<typeof open>>) => {
  await crds.delete("", "dials.example.com", {}, context(""));
  const release = (crd?: KubernetesObject) => ({ ...crd!, metadata: { ...crd!.metadata, finalizers: [] } });
  await crds.update("", "dials.example.com", release, context(""));
  await stores.latest();
};

test("a watcher gets the last deletions before the 404 of a deleted CRD", async (t) => {
  const server = await open(t, definition([version("v1", {}, true)]));
  const dials = server.dials("v1");
  const { revision } = await dials.create(dial("v1", "one", {}), context("ns"));
  const options = { namespace: "", allowBookmarks: false, resourceVersion: String(revision) };
  const reader = new WatchReader(await dials.watch(options));
  await dials.delete("ns", "one", {}, context("ns"));
  await removeDefinition(server);
  await nextTurn();
  t.deepEqual(reader.take(), [`DELETED one@${revision + 1}`, "ERROR 404"]);
});

test("a watch that is opening while its CRD is deleted ends with a 404", async (t) => {
  const server = await open(t, definition([version("v1", {}, true)]));
  const dials = server.dials("v1");
  const { revision } = await dials.list({ namespace: "" });
  // It waits for the first revision after the CRD's removal.
  const resourceVersion = String(revision + 3);
  const opening = dials.watch({
    namespace: "",
    allowBookmarks: false,
    sendInitialEvents: true,
    resourceVersion,
  });
  await removeDefinition(server);
  await server.stores.store("", "configmaps").create(configMap("a"), context("ns"));
  t.deepEqual(new WatchReader(await opening).take(), ["ERROR 404"]);
});

test("a member that lags while a CRD is created again with another scope gets a new cache", async (t) => {
  const namespaced = definition([version("v1", {}, true)]);
  const server = await open(t, { ...namespaced, spec: { ...namespaced.spec, scope: "Cluster" } });
  const faulty = FaultyKv.over(server.kv);
  const { stores, clock } = await openStores(t, { schema: builtinSchema(), through: () => faulty });
  await stores.store("example.com", "dials").list({ namespace: "" });
  faulty.cutWatches();
  await removeDefinition(server);
  await server.define(namespaced);
  await server.dials("v1").create(dial("v1", "one", {}), context("ns"));
  clock.advance(100);
  await stores.latest();
  const [first] = (await stores.store("example.com", "dials").list({ namespace: "ns" })).items;
  t.deepEqual([first?.namespace, first?.name], ["ns", "one"]);
});

test("a request from before a CRD's re-creation in another scope finds no store", async (t) => {
  const namespaced = definition([version("v1", {}, true)]);
  const server = await open(t, { ...namespaced, spec: { ...namespaced.spec, scope: "Cluster" } });
  const { resource } = server.dials("v1");
  await removeDefinition(server);
  await server.define(namespaced);
  await server.dials("v1").list({ namespace: "" });
  t.like(
    t.throws(() => server.stores.storeOf(resource)),
    { status: { code: 404 } },
  );
});

test("a CRD keeps its kind when the one that had it before is forgotten later", async (t) => {
  const server = await open(t, definition([version("v1", {}, true)]));
  const { resource } = server.dials("v1");
  const [schema, successor] = [builtinSchema(), { ...resource, resource: "knobs" }];
  schema.setCrdResources("dials.example.com", [resource]);
  schema.setCrdResources("knobs.example.com", [successor]);
  schema.setCrdResources("dials.example.com", []);
  t.is(schema.findResourceOfKind("example.com", "v1", resource.kind), successor);
});

test("a CRD does not replace a built-in resource in another version either", async (t) => {
  const { resource } = (await open(t, definition([version("v1", {}, true)]))).dials("v1");
  const schema = builtinSchema();
  const roles = { group: "rbac.authorization.k8s.io", version: "v9", resource: "clusterroles" };
  schema.setCrdResources("clusterroles.rbac.authorization.k8s.io", [{ ...resource, ...roles }]);
  t.deepEqual([...schema.crdResources()], []);
});

test("a selectable field that holds an object, from an earlier schema, is empty", async (t) => {
  const { resource } = (await open(t, definition([version("v1", {}, true)]))).dials("v1");
  t.is(
    resource.customKind!.fieldText(() => ({ toString: "x" }) as never, "spec.ref"),
    "",
  );
});

test("a watch can't resume from before its CRD pruned or defaulted more, on any server", async (t) => {
  const having = (spec: JsonObject) => definition([version("v1", spec, true)]);
  const { dials, change, stores, kv } = await open(t, having({ a: text() }));
  const revisions: number[] = [];
  const defaulted = { a: text({ default: "1" }) };
  for (const spec of [{ ...defaulted, b: text() }, defaulted, { ...defaulted, c: text() }]) {
    revisions.push((await dials("v1").list({ namespace: "" })).revision);
    await change(having(spec));
  }
  await stores.latest();
  const added = `ADDED x@${(await dials("v1").create(dial("v1", "x", {}), context("ns"))).revision}`;
  const later = await openStores(t, { kv, schema: builtinSchema() });
  const resumed = async (store: ResourceStore, revision: number, asStored = false) => {
    const options = { namespace: "", allowBookmarks: false, resourceVersion: String(revision), asStored };
    return (await new WatchReader(await store.watch(options)).until(1))[0];
  };
  for (const store of [dials("v1"), later.stores.store("example.com", "dials")]) {
    const firsts = await Promise.all(revisions.map((revision) => resumed(store, revision)));
    t.deepEqual(firsts, ["ERROR 410", "ERROR 410", added]);
    t.is(await resumed(store, revisions[0]!, true), added);
  }
  await kv.compact({ revision: revisions[2]! + 1 });
  t.is(await resumed(dials("v1"), revisions[2]!), added, "the watch cache still has the CRD of that time");
  t.is(await resumed(dials("v1"), revisions[1]!), "ERROR 410");
  t.is(await resumed(later.stores.store("example.com", "dials"), revisions[2]!), "ERROR 410");
});
