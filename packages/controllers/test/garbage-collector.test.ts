import { setImmediate as nextTurn, setTimeout } from "node:timers/promises";
import { keysAtWork } from "@quorate/client/work-queue";
import type { KubernetesObject, OwnerReference } from "@quorate/object";
import { type DeleteOptions, pullInformers } from "@quorate/registry";
import test from "ava";
import { GarbageCollector } from "../src/garbage/garbage-collector.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";
import { defineConvertedDials } from "./support/converted-dials.ts";

const NAMESPACE = "default";

function start(t: { teardown(run: () => unknown): void }, plane: ControlPlane): void {
  const collector = new GarbageCollector(plane);
  collector.start();
  t.teardown(() => collector.stop());
}

interface Named {
  readonly name: string;
  readonly uid: string;
}

const ownerOf = ({ name, uid }: Named, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  name,
  uid,
  ...more,
});

async function create(
  plane: ControlPlane,
  name: string,
  ownerReferences: OwnerReference[] = [],
  namespace = NAMESPACE,
): Promise<Named> {
  const object: KubernetesObject = {
    kind: "ConfigMap",
    apiVersion: "v1",
    metadata: { name, namespace, ...(ownerReferences.length > 0 && { ownerReferences }) },
  };
  const { metadata } = (await plane.create("", "configmaps", object)).decode();
  return { name, uid: metadata.uid! };
}

const at = (name: string) => ["", "configmaps", NAMESPACE, name] as const;
const isGone = (object: KubernetesObject | undefined) => object === undefined;

const remove = (plane: ControlPlane, name: string, propagationPolicy: DeleteOptions["propagationPolicy"]) =>
  plane
    .store("", "configmaps")
    .delete(NAMESPACE, name, { propagationPolicy }, serverContext(plane.clock, NAMESPACE));

test("what an owner leaves behind is deleted, down to the last grandchild", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const owner = await create(plane, "owner");
  const child = await create(plane, "child", [ownerOf(owner)]);
  await create(plane, "grandchild", [ownerOf(child)]);
  await create(plane, "other");
  await remove(plane, "owner", "Background");
  await plane.until(at("grandchild"), isGone);
  await plane.until(at("child"), isGone);
  t.truthy(await plane.find(...at("other")));
});

test("an object that is created for an owner that is gone goes too; one owner that is left is enough", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const kept = await create(plane, "kept");
  const gone = { name: "never", uid: "00000000-0000-4000-8000-000000000000" };
  await create(plane, "orphaned", [ownerOf(gone)]);
  await create(plane, "shared", [ownerOf(gone), ownerOf(kept)]);
  await plane.until(at("orphaned"), isGone);
  const shared = await plane.until(at("shared"), (object) => object?.metadata.ownerReferences?.length === 1);
  t.is(shared!.metadata.ownerReferences![0]!.name, "kept");
});

test("an owner of the same name that is not the same object does not count", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const real = await create(plane, "owner");
  await create(plane, "impostor", [ownerOf({ ...real, uid: "00000000-0000-4000-8000-000000000001" })]);
  await plane.until(at("impostor"), isGone);
  t.truthy(await plane.find(...at("owner")));
});

test("foreground: the owner goes after those that block it, not before", async (t) => {
  const plane = await controlPlane(t);
  const owner = await create(plane, "owner");
  const child = await create(plane, "child", [ownerOf(owner, { blockOwnerDeletion: true })]);
  await create(plane, "grandchild", [ownerOf(child, { blockOwnerDeletion: true })]);
  await remove(plane, "owner", "Foreground");
  const held = await plane.find(...at("owner"));
  t.deepEqual(held?.metadata.finalizers, ["foregroundDeletion"]);
  const order: string[] = [];
  const watch = await plane.store("", "configmaps").watch({ namespace: NAMESPACE, allowBookmarks: false });
  start(t, plane);
  await plane.until(at("owner"), isGone);
  const events: { type: string; object: { name: string } }[] = [];
  watch.next(events as never[], 100);
  watch.close();
  for (const { type, object } of events) if (type === "DELETED") order.push(object.name);
  t.deepEqual(order, ["grandchild", "child", "owner"]);
});

test("foreground: objects that block each other in a circle all go", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const first = await create(plane, "first");
  const second = await create(plane, "second", [ownerOf(first, { blockOwnerDeletion: true })]);
  await plane.store("", "configmaps").update(
    NAMESPACE,
    "first",
    (object) => {
      object!.metadata.ownerReferences = [ownerOf(second, { blockOwnerDeletion: true })];
      return object!;
    },
    serverContext(plane.clock, NAMESPACE),
  );
  await remove(plane, "first", "Foreground");
  await plane.until(at("first"), isGone);
  await plane.until(at("second"), isGone);
  t.pass();
});

test("orphan: dependents lose the owner reference and stay", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const owner = await create(plane, "owner");
  const other = await create(plane, "other");
  await create(plane, "child", [ownerOf(owner), ownerOf(other)]);
  await create(plane, "only", [ownerOf(owner)]);
  await remove(plane, "owner", "Orphan");
  await plane.until(at("owner"), isGone);
  t.deepEqual(
    (await plane.find(...at("child")))?.metadata.ownerReferences?.map(({ name }) => name),
    ["other"],
  );
  t.is((await plane.find(...at("only")))?.metadata.ownerReferences, undefined);
});

test("the dependents of an owner are orphaned a few at a time", async (t) => {
  const plane = await controlPlane(t);
  const owner = await create(plane, "owner");
  await Promise.all(Array.from({ length: 60 }, (_, i) => create(plane, `child-${i}`, [ownerOf(owner)])));
  await remove(plane, "owner", "Orphan");
  const txn = plane.kv.txn.bind(plane.kv);
  let [pending, most] = [0, 0];
  plane.kv.txn = (...given) => {
    most = Math.max(most, ++pending);
    return txn(...given).finally(() => pending--);
  };
  start(t, plane);
  await plane.until(at("owner"), isGone);
  const { items } = await plane.store("", "configmaps").list({ namespace: NAMESPACE });
  t.is(items.filter((item) => !item.metadataValue("ownerReferences")).length, 60);
  t.true(most <= 32, `${most} writes at once`);
});

test("a collector that starts late finds what was left behind before it", async (t) => {
  const plane = await controlPlane(t);
  const owner = await create(plane, "owner");
  await create(plane, "child", [ownerOf(owner)]);
  await remove(plane, "owner", "Background");
  t.truthy(await plane.find(...at("child")));
  start(t, plane);
  await plane.until(at("child"), isGone);
  t.pass();
});

test("dependents with the same owner share one check, unless they are in another namespace", async (t) => {
  const plane = await controlPlane(t);
  const [kept, gone] = [await create(plane, "owner-kept"), await create(plane, "owner-gone")];
  const createMany = (count: number, prefix: string, owner: Named, namespace?: string) =>
    Promise.all(
      Array.from({ length: count }, (_, i) => create(plane, `${prefix}-${i}`, [ownerOf(owner)], namespace)),
    );
  await createMany(60, "abandoned", gone);
  await createMany(1_000, "kept", kept);
  // They follow the others in key order, and an owner counts only in its own namespace.
  await createMany(10, "kept", kept, "other");
  await remove(plane, "owner-gone", "Background");
  let enqueued = 0;
  const ignore = () => {};
  const metrics = { opened: ignore, stopped: ignore, retried: ignore, began: ignore, ended: ignore };
  start(t, { ...plane, queueMetrics: () => ({ ...metrics, added: () => enqueued++ }) });
  for (let i = 0; i < 60; i++) await plane.until(at(`abandoned-${i}`), isGone);
  for (let i = 0; i < 10; i++) await plane.until(["", "configmaps", "other", `kept-${i}`], isGone);
  const { items } = await plane.store("", "configmaps").list({ namespace: "" });
  t.is(items.length, 1_001);
  t.true(enqueued < 300, `${enqueued} keys were enqueued`);
});

test("stored values that can't be read are logged, and hold up no collection", async (t) => {
  const plane = await controlPlane(t);
  const spoil = (name: string) =>
    plane.kv.put({ key: Buffer.from(`/registry/configmaps/default/${name}`), value: Buffer.from("junk") });
  await spoil("before");
  const warnings: unknown[] = [];
  start(t, { ...plane, log: (level, _message, fields) => level === "warn" && warnings.push(fields?.why) });
  const [owner, spoilt] = [await create(plane, "owner"), await create(plane, "spoilt")];
  await create(plane, "child", [ownerOf(owner)]);
  await create(plane, "kept", [ownerOf(spoilt)]);
  await spoil("spoilt");
  await remove(plane, "owner", "Foreground");
  while (await plane.find(...at("owner"))) await setTimeout(5);
  t.is(await plane.find(...at("child")), undefined);
  t.truthy(await plane.find(...at("kept")), "an owner that can't be read is not gone");
  t.regex(warnings.join("\n"), /stored as default\/before: .*stored as default\/spoilt: /s);
});

test("an owner is not orphaned before a dependent whose conversion webhook fails", async (t) => {
  let isDown = true;
  const called = Promise.withResolvers<void>();
  const plane = await controlPlane(t, async ({ objects, apiVersion }) => {
    called.resolve();
    if (isDown) throw new Error("the webhook is down");
    return objects.map((object) => ({ ...object, apiVersion }));
  });
  const storeAsV2 = await defineConvertedDials(plane);
  const ownerReferences = [ownerOf(await create(plane, "owner"))];
  const metadata = { name: "d", namespace: NAMESPACE, ownerReferences };
  await plane.create("example.com", "dials", { kind: "Dial", apiVersion: "example.com/v1", metadata });
  await storeAsV2();
  await remove(plane, "owner", "Orphan");

  start(t, plane);
  await called.promise;
  await setTimeout(50);
  t.deepEqual((await plane.find(...at("owner")))?.metadata.finalizers, ["orphan"]);
  isDown = false;
  await plane.until(at("owner"), isGone);
  const dependent = await plane.find("example.com", "dials", NAMESPACE, "d");
  t.deepEqual([dependent?.metadata.name, dependent?.metadata.ownerReferences], ["d", undefined]);
});

test("owners whose conversion webhook is down are looked up without it", async (t) => {
  const plane = await controlPlane(t, () => Promise.reject(new Error("the webhook is down")));
  const storeAsV2 = await defineConvertedDials(plane);
  const type = { kind: "Dial", apiVersion: "example.com/v1" };
  const metadata = { name: "d", namespace: NAMESPACE };
  const uid = (await plane.create("example.com", "dials", { ...type, metadata })).metadataValue("uid")!;
  await storeAsV2();
  await create(plane, "kept", [ownerOf({ name: "d", uid }, type), ownerOf({ name: "gone", uid: "gone" })]);
  await create(plane, "collected", [ownerOf({ name: "d", uid: "former" }, type)]);
  start(t, plane);
  await plane.until(at("collected"), isGone);
  const kept = await plane.until(at("kept"), (object) => object?.metadata.ownerReferences?.length === 1);
  t.is(kept?.metadata.ownerReferences?.[0]?.uid, uid);
});

test("a collector that stops before its graph has synced leaves the orphan finalizer", async (t) => {
  const plane = await controlPlane(t);
  await create(plane, "owner");
  await remove(plane, "owner", "Orphan");
  // A dependent could be among the Secrets.
  plane.store("", "secrets").watch = () => new Promise(() => {});
  const collector = new GarbageCollector(plane);
  collector.start();
  await setTimeout(50);
  await collector.stop();
  t.deepEqual((await plane.find(...at("owner")))?.metadata.finalizers, ["orphan"]);
});

for (const isCycle of [false, true]) {
  const name = isCycle ? "that may deadlock" : "with dependents";
  test(`foreground deletion spares an object ${name} that was adopted after it was read`, async (t) => {
    const plane = await controlPlane(t);
    const [former, adopter] = [await create(plane, "former"), await create(plane, "adopter")];
    const middle = await create(plane, "middle", [ownerOf(former, { blockOwnerDeletion: true })]);
    const leaf = await create(plane, "leaf", [ownerOf(middle)]);
    if (isCycle) {
      // Its own dependent keeps the leaf in foreground deletion.
      const metadata = { name: "held", namespace: NAMESPACE, finalizers: ["example.com/hold"] };
      const ownerReferences = [ownerOf(leaf, { blockOwnerDeletion: true })];
      const held = { kind: "ConfigMap", apiVersion: "v1", metadata: { ...metadata, ownerReferences } };
      await plane.create("", "configmaps", held);
      await remove(plane, "leaf", "Foreground");
    }
    await remove(plane, "former", "Foreground");
    const store = plane.store("", "configmaps");
    const get = store.get;
    const adopt = (object?: KubernetesObject) => ({
      ...object!,
      metadata: { ...object!.metadata, ownerReferences: [ownerOf(adopter)] },
    });
    store.get = async (namespace, name, ...rest) => {
      const found = await get.call(store, namespace, name, ...rest);
      if (name !== "middle" || rest[0]?.resourceVersion) return found;
      store.get = get;
      await store.update(namespace, name, adopt, serverContext(plane.clock, namespace));
      return found;
    };
    start(t, plane);
    await plane.until(at("former"), isGone);
    await setTimeout(50);
    const { ownerReferences, deletionTimestamp } = (await plane.find(...at("middle")))!.metadata;
    t.deepEqual([ownerReferences?.[0]?.name, deletionTimestamp], ["adopter", undefined]);
  });
}

test("in a foreground deletion, a change of one object does not recheck all dependents", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const ownerReferences = [ownerOf(await create(plane, "owner"), { blockOwnerDeletion: true })];
  const names = ["a", "b", "c", "d"];
  for (const name of names) {
    const metadata = { name, namespace: NAMESPACE, ownerReferences, finalizers: ["example.com/hold"] };
    await plane.create("", "configmaps", { kind: "ConfigMap", apiVersion: "v1", metadata });
  }
  const untilIdle = async () => {
    do await nextTurn();
    while (pullInformers(plane.clock).length + keysAtWork(plane.clock).length > 0);
  };
  const store = plane.store("", "configmaps");
  const change = (name: string, fields: object) =>
    changeObject(store, plane.clock, {
      ...{ namespace: NAMESPACE, name },
      change: ({ metadata }) => Boolean(Object.assign(metadata, fields)),
    });
  await remove(plane, "owner", "Foreground");
  await untilIdle();
  const read = new Set<string>();
  const get = store.get.bind(store);
  store.get = (namespace, name, options) => {
    read.add(name);
    return get(namespace, name, options);
  };
  await change("a", { finalizers: [] });
  await change("owner", { labels: { left: "3" } });
  await untilIdle();
  t.deepEqual([...read], ["owner"]);
  for (const name of names) await change(name, { finalizers: [] });
  await plane.until(at("owner"), isGone);
});

test("a foreground deletion that was called off and is asked for again deletes new dependents", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const createHeld = async (name: string, ownerReferences: OwnerReference[]) => {
    const metadata = { name, namespace: NAMESPACE, ownerReferences, finalizers: ["example.com/hold"] };
    const created = await plane.create("", "configmaps", { kind: "ConfigMap", apiVersion: "v1", metadata });
    return [ownerOf({ name, uid: created.metadataValue("uid")! }, { blockOwnerDeletion: true })];
  };
  const owners = await createHeld("owner", []);
  await createHeld("first", owners);
  await remove(plane, "owner", "Foreground");
  await plane.until(at("first"), (object) => object?.metadata.deletionTimestamp !== undefined);
  await remove(plane, "owner", "Background");
  await create(plane, "second", owners);
  while (pullInformers(plane.clock).length + keysAtWork(plane.clock).length > 0) await nextTurn();
  t.truthy(await plane.find(...at("second")));
  await remove(plane, "owner", "Foreground");
  await plane.until(at("second"), isGone);
});

test("a dependent whose name has a | is collected", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  const ownerReferences = [ownerOf(await create(plane, "owner"))];
  const metadata = { name: "issuer|user", namespace: NAMESPACE, ownerReferences };
  const group = "rbac.authorization.k8s.io";
  await plane.create(group, "roles", { kind: "Role", apiVersion: `${group}/v1`, metadata });
  await remove(plane, "owner", "Background");
  t.is(await plane.until([group, "roles", NAMESPACE, metadata.name], isGone), undefined);
});

/** Hands `example.com/v1` to an aggregated API server. */
const aggregate = (plane: ControlPlane) =>
  plane.create("apiregistration.k8s.io", "apiservices", {
    kind: "APIService",
    apiVersion: "apiregistration.k8s.io/v1",
    metadata: { name: "v1.example.com" },
    spec: {
      ...{ group: "example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 },
      service: { namespace: NAMESPACE, name: "dials" },
    },
  });
const REMOTE_OWNER = { apiVersion: "example.com/v1", kind: "Dial", name: "remote", uid: "1" };

test("an owner in an aggregated API server is not looked for in a CRD that the server hides", async (t) => {
  const plane = await controlPlane(t);
  await defineConvertedDials(plane);
  await aggregate(plane);
  start(t, plane);
  await create(plane, "kept", [REMOTE_OWNER]);
  await create(plane, "dangling", [{ ...REMOTE_OWNER, apiVersion: "example.com/v2" }]);
  await plane.until(at("dangling"), isGone);
  while (keysAtWork(plane.clock).length > 0) await nextTurn();
  t.truthy(await plane.find(...at("kept")));
});

test("an owner in an aggregated API server keeps its dependent, and blocks no other owner", async (t) => {
  const plane = await controlPlane(t);
  await aggregate(plane);
  start(t, plane);
  const owner = await create(plane, "owner");
  await create(plane, "shared", [REMOTE_OWNER, ownerOf(owner, { blockOwnerDeletion: true })]);
  await remove(plane, "owner", "Foreground");
  await plane.until(at("owner"), isGone);
  t.deepEqual((await plane.find(...at("shared")))?.metadata.ownerReferences, [REMOTE_OWNER]);
});
