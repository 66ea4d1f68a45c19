import type { KubernetesObject } from "@quorate/object";
import test, { type ExecutionContext } from "ava";
import { Pacer } from "../src/pacer.ts";
import type { ChangeObject } from "../src/verbs/update-object.ts";
import { settle } from "./support/faulty-kv.ts";
import { configMap, context, openFaulty, openStores, pod } from "./support/open-stores.ts";
import { refusal } from "./support/refusal.ts";

const setData =
  (key: string, value: string) =>
  (current: KubernetesObject | undefined): KubernetesObject => {
    const next = current!;
    next.data = { ...(next.data as object), [key]: value };
    return next;
  };

test("an update that changes nothing writes nothing, whatever the order of its fields", async (t) => {
  const { configMaps, kv } = await openStores(t);
  const made = await configMaps.create(configMap("a", { x: "1", y: "2" }), context("ns"));
  const before = (await kv.status()).header.revision;
  const same = await configMaps.update("ns", "a", (current) => current!, context("ns"));
  t.is(same.object, made);
  const reordered = await configMaps.update(
    "ns",
    "a",
    (current) => ({
      kind: "ConfigMap",
      apiVersion: "v1",
      data: { y: "2", x: "1" },
      metadata: current!.metadata,
    }),
    context("ns"),
  );
  t.is(reordered.object, made);
  t.is((await kv.status()).header.revision, before);
});

test("a stale resourceVersion is a 409, the current one and none are taken", async (t) => {
  const { configMaps } = await openStores(t);
  const first = await configMaps.create(configMap("a"), context("ns"));
  await configMaps.update("ns", "a", setData("k", "1"), context("ns"));
  const put = (resourceVersion: string | undefined) =>
    configMaps.update("ns", "a", () => configMap("a", { k: "2" }, { resourceVersion }), context("ns"));
  const status = await refusal(t, put(String(first.revision)));
  t.like(status, { code: 409, reason: "Conflict" });
  t.is(
    status.message,
    'Operation cannot be fulfilled on configmaps "a": the object has been modified; ' +
      "please apply your changes to the latest version and try again",
  );
  const { object } = await put(undefined);
  t.is(object.decode().metadata.uid, first.decode().metadata.uid);
});

test("kinds that insist on a resourceVersion reject an update without", async (t) => {
  const { stores } = await openStores(t);
  const leases = stores.store("coordination.k8s.io", "leases");
  const lease = { kind: "Lease", apiVersion: "coordination.k8s.io/v1", metadata: { name: "a" }, spec: {} };
  await leases.create(lease, context("ns"));
  const status = await refusal(
    t,
    leases.update("ns", "a", () => ({ ...lease, metadata: { name: "a" } }), context("ns")),
  );
  t.like(status, { code: 422, reason: "Invalid" });
  t.deepEqual(status.details?.causes, [
    {
      reason: "FieldValueInvalid",
      message: "Invalid value: 0: must be specified for an update",
      field: "metadata.resourceVersion",
    },
  ]);
});

test("writers that race all get their change in", async (t) => {
  const { configMaps } = await openStores(t);
  await configMaps.create(configMap("a", { n: "0" }), context("ns"));
  const increment = (current: KubernetesObject | undefined): KubernetesObject => {
    const data = current!.data as Record<string, string>;
    data.n = String(Number(data.n) + 1);
    return current!;
  };
  await Promise.all(Array.from({ length: 40 }, () => configMaps.update("ns", "a", increment, context("ns"))));
  t.is(((await configMaps.get("ns", "a")).decode().data as Record<string, string>).n, "40");
});

test("an absent object is a 404, or made where the caller allows it", async (t) => {
  const { configMaps } = await openStores(t);
  t.is((await refusal(t, configMaps.update("ns", "a", setData("k", "v"), context("ns")))).code, 404);
  const make = () =>
    configMaps.update(
      "ns",
      "a",
      (current) => {
        const next = current ?? configMap("a");
        next.data = { n: String(Number((next.data as Record<string, string>).n ?? "0") + 1) };
        return next;
      },
      context("ns"),
      { createIfAbsent: true },
    );
  t.true((await make()).created);
  const again = await make();
  t.false(again.created);
  t.deepEqual(again.object.decode().data, { n: "2" });
});

test("two that make the same object on update both succeed, one of them by changing it", async (t) => {
  const { configMaps } = await openStores(t);
  const make = (key: string) =>
    configMaps.update("ns", "a", (current) => setData(key, "1")(current ?? configMap("a")), context("ns"), {
      createIfAbsent: true,
    });
  const results = await Promise.all([make("x"), make("y")]);
  t.deepEqual(results.map(({ created }) => created).sort(), [false, true]);
  t.deepEqual((await configMaps.get("ns", "a")).decode().data, { x: "1", y: "1" });
});

test("a write of the status leaves the rest, and the other way; generations are counted", async (t) => {
  const { stores } = await openStores(t);
  const pods = stores.store("", "pods");
  await pods.create(pod("a"), context("ns"));
  const change = (current: KubernetesObject | undefined): KubernetesObject => {
    current!.spec!.activeDeadlineSeconds = 5;
    current!.status = { ...current!.status, phase: "Running" };
    return current!;
  };
  const status = (await pods.update("ns", "a", change, context("ns", "status"))).object.decode();
  t.is(status.status?.phase, "Running");
  t.is(status.spec?.activeDeadlineSeconds, undefined);
  t.is(status.metadata.generation, 1);
  const main = (
    await pods.update(
      "ns",
      "a",
      (current) => {
        current!.status = { phase: "Failed" };
        current!.spec!.activeDeadlineSeconds = 5;
        return current!;
      },
      context("ns"),
    )
  ).object.decode();
  t.is(main.status?.phase, "Running");
  t.is(main.spec?.activeDeadlineSeconds, 5);
  t.is(main.metadata.generation, 2);
});

test("taking the last finalizer off a deleted object removes it", async (t) => {
  const { configMaps } = await openStores(t);
  await configMaps.create(configMap("a", {}, { finalizers: ["x.io/a", "x.io/b"] }), context("ns"));
  const held = await configMaps.delete("ns", "a", {}, context("ns"));
  t.false(held.deleted);
  const drop = (finalizers: string[]) =>
    configMaps.update(
      "ns",
      "a",
      (current) => {
        current!.metadata.finalizers = finalizers;
        return current!;
      },
      context("ns"),
    );
  const before = await drop(["x.io/b"]);
  t.is((await configMaps.get("ns", "a")).name, "a");
  const last = await drop([]);
  t.true(last.object.revision > held.object.revision);
  t.is(last.object.decode().metadata.resourceVersion, String(before.object.revision));
  t.deepEqual(last.object.decode().metadata.finalizers ?? [], []);
  t.is((await refusal(t, configMaps.get("ns", "a"))).code, 404);
});

test("a deletion time can't be taken away, a new finalizer not be added to what is deleted", async (t) => {
  const { configMaps } = await openStores(t);
  await configMaps.create(configMap("a", {}, { finalizers: ["x.io/a"] }), context("ns"));
  const { object } = await configMaps.delete("ns", "a", {}, context("ns"));
  const deletedAt = object.decode().metadata.deletionTimestamp;
  const kept = await configMaps.update(
    "ns",
    "a",
    (current) => {
      delete current!.metadata.deletionTimestamp;
      current!.data = { k: "v" };
      return current!;
    },
    context("ns"),
  );
  t.is(kept.object.decode().metadata.deletionTimestamp, deletedAt);
  const adding = configMaps.update(
    "ns",
    "a",
    (current) => {
      current!.metadata.finalizers!.push("x.io/new");
      return current!;
    },
    context("ns"),
  );
  t.is((await refusal(t, adding)).code, 422);
});

test("a dry run shows the change with the version it had, and leaves the object", async (t) => {
  const { configMaps } = await openStores(t);
  const made = await configMaps.create(configMap("a"), context("ns"));
  const shown = await configMaps.update("ns", "a", setData("k", "v"), context("ns", "", { dryRun: true }));
  t.deepEqual(shown.object.decode().data, { k: "v" });
  t.is(shown.object.decode().metadata.resourceVersion, String(made.revision));
  t.is(await configMaps.get("ns", "a"), made);
});

/** Stores an object without validation; `update` resolves to the warnings, or to the fields of the errors. */
async function storedUnchecked(t: ExecutionContext, resource: string, object: KubernetesObject) {
  const { kv, stores } = await openStores(t);
  const { name = "", namespace = "" } = object.metadata;
  const store = stores.store("", resource);
  const prefix = resource === "nodes" ? "minions" : `${resource}/${namespace}`;
  await kv.put({
    key: Buffer.from(`/registry/${prefix}/${name}`),
    value: Buffer.from(JSON.stringify(object)),
  });
  const update = async (change: (next: KubernetesObject) => unknown, subresource: "" | "status" = "") => {
    const warnings: string[] = [];
    const write = context(namespace, subresource, { warn: (text) => warnings.push(text) });
    const changed = (current: KubernetesObject | undefined) => {
      change(current!);
      return current!;
    };
    return store.update(namespace, name, changed, write).then(
      () => ({ warnings }),
      (error) => ({ fields: error.status.details.causes.map((cause: { field: string }) => cause.field) }),
    );
  };
  return { store, update };
}

test("an object that was stored under laxer rules is updated and deleted, but gains no error", async (t) => {
  const metadata = { namespace: "ns", uid: "u", finalizers: ["example.com/first", "cleanup"] };
  const { store, update } = await storedUnchecked(t, "configmaps", configMap("a", { "b d": "1" }, metadata));
  const kept = "the stored object is invalid; an update may keep this error but add none: ";
  const labelled = await update((next) => Object.assign(next.metadata, { labels: { a: "b" } }));
  t.deepEqual("warnings" in labelled && labelled.warnings.map((text) => text.split(": Invalid")[0]), [
    `${kept}metadata.finalizers[1]`,
    `${kept}data[b d]`,
  ]);
  t.deepEqual(await update((next) => Object.assign(next.data!, { "c d": "1" })), { fields: ["data[c d]"] });
  for (const name of ["cleanup", "other"]) {
    t.deepEqual(await update((next) => next.metadata.finalizers!.push(name)), {
      fields: ["metadata.finalizers[2]"],
    });
  }
  await store.delete("ns", "a", {}, context("ns"));
  t.true("warnings" in (await update((next) => next.metadata.finalizers!.shift())));
  t.true("warnings" in (await update((next) => next.metadata.finalizers!.shift())));
  t.is((await refusal(t, store.get("ns", "a"))).code, 404);
});

test("an invalid stored status may stay, and may not change to another invalid one", async (t) => {
  const status = { hard: { pods: "-1" } };
  const metadata = { name: "a", namespace: "ns", uid: "u" };
  const quota = { kind: "ResourceQuota", apiVersion: "v1", metadata, spec: {}, status };
  const { update } = await storedUnchecked(t, "resourcequotas", quota);
  const write = (part: object) => update((next) => Object.assign(next.status!, part), "status");
  t.true("warnings" in (await write({ used: { pods: "1" } })));
  t.deepEqual(await write({ hard: { pods: "-2" } }), { fields: ["status.hard[pods]"] });
});

test("an object with more errors than are listed can only lose finalizers", async (t) => {
  const data = Object.fromEntries(Array.from({ length: 2_100 }, (_, index) => [`key ${index}`, ""]));
  const metadata = { namespace: "ns", uid: "u", finalizers: ["example.com/first"] };
  const { update } = await storedUnchecked(t, "configmaps", configMap("a", data, metadata));
  t.true("fields" in (await update((next) => Object.assign(next.data!, { "one more": "" }))));
  t.true("warnings" in (await update((next) => next.metadata.finalizers!.pop())));
});

/** The transactions of 150 concurrent updates of one object, all of which must succeed. */
async function txnsOfHotObject(t: ExecutionContext, bytes: number): Promise<number> {
  const { configMaps, faulty } = await openFaulty(t);
  await configMaps.create(configMap("hot", { filler: "x".repeat(bytes) }), context("ns"));
  const keys = Array.from({ length: 150 }, (_, i) => `key-${i}`);
  faulty.txns = 0;
  const update = (key: string) =>
    configMaps.update("ns", "hot", setData(key, "x"), context("ns", "", { pacer: new Pacer() }));
  await Promise.all(keys.map(update));
  const { data } = (await configMaps.get("ns", "hot")).decode();
  t.like(data, Object.fromEntries(keys.map((key) => [key, "x"])));
  return faulty.txns;
}

test("concurrent updates of one object meet one conflict each, and none if it is large", async (t) => {
  t.is(await txnsOfHotObject(t, 10), 150 + 149);
  t.is(await txnsOfHotObject(t, 40_000), 150);
});

test("a retry that hangs, as in a webhook, holds up the next one only briefly", async (t) => {
  const { configMaps, clock } = await openStores(t);
  await configMaps.create(configMap("hot"), context("ns"));
  const [hangs, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let tries = 0;
  const hanging = async (current: KubernetesObject | undefined) => {
    if (++tries === 2) {
      hangs.resolve();
      await released.promise;
    }
    return setData("hanging", "x")(current);
  };
  const [, slow, last] = [setData("first", "x"), hanging, setData("last", "x")].map((change) =>
    configMaps.update("ns", "hot", change, context("ns")),
  );
  await hangs.promise;
  await settle();
  const keysOf = async () => Object.keys((await configMaps.get("ns", "hot")).decode().data!).sort();
  t.deepEqual(await keysOf(), ["first"]);
  clock.advance(250);
  await last;
  released.resolve();
  await slow;
  t.deepEqual(await keysOf(), ["first", "hanging", "last"]);
});

test("the first attempt of a large update holds up no other before it writes", async (t) => {
  const { configMaps } = await openStores(t);
  await configMaps.create(configMap("large", { filler: "x".repeat(40_000) }), context("ns"));
  const update = (change: ChangeObject, dryRun = false) =>
    configMaps.update("ns", "large", change, context("ns", "", { pacer: new Pacer(), dryRun }));
  for (const dryRun of [true, false]) {
    // As a webhook that writes the object which it is asked about. The clock stands still.
    let inner: Promise<unknown> | undefined;
    const outer = await update(async (current) => {
      inner ??= update(setData("inner", String(dryRun)));
      await inner;
      return setData("outer", "x")(current);
    }, dryRun);
    t.like(outer.object.decode().data, { outer: "x" });
    t.like((await configMaps.get("ns", "large")).decode().data, { inner: String(dryRun) });
  }
});
