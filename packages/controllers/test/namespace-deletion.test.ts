import { objectsIn, stringIn } from "@quorate/object";
import test from "ava";
import { NamespaceDeletion } from "../src/namespace/namespace-deletion.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";

function start(t: { teardown(run: () => unknown): void }, plane: ControlPlane): void {
  const controller = new NamespaceDeletion(plane, { settleMs: 0 });
  controller.start();
  t.teardown(() => controller.stop());
}

async function createNamespace(plane: ControlPlane, name: string): Promise<void> {
  await plane.create("", "namespaces", { kind: "Namespace", apiVersion: "v1", metadata: { name } });
}

async function createConfigMap(plane: ControlPlane, namespace: string, finalizers?: string[]): Promise<void> {
  await plane.create("", "configmaps", {
    kind: "ConfigMap",
    apiVersion: "v1",
    metadata: { name: "content", namespace, ...(finalizers && { finalizers }) },
  });
}

const deleteNamespace = (plane: ControlPlane, name: string) =>
  plane.store("", "namespaces").delete("", name, {}, serverContext(plane.clock, ""));

test("a deleted namespace goes with all that is in it, and nothing else does", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  for (const name of ["going", "staying"]) {
    await createNamespace(plane, name);
    await createConfigMap(plane, name);
    await plane.create("coordination.k8s.io", "leases", {
      kind: "Lease",
      apiVersion: "coordination.k8s.io/v1",
      metadata: { name: "content", namespace: name },
    });
  }
  await deleteNamespace(plane, "going");
  await plane.until(["", "namespaces", "", "going"], (namespace) => namespace === undefined);
  t.is(await plane.find("", "configmaps", "going", "content"), undefined);
  t.is(await plane.find("coordination.k8s.io", "leases", "going", "content"), undefined);
  t.truthy(await plane.find("", "configmaps", "staying", "content"));
});

test("a finalizer holds the namespace, whose conditions say so until it is gone", async (t) => {
  const plane = await controlPlane(t);
  start(t, plane);
  await createNamespace(plane, "held");
  await createConfigMap(plane, "held", ["example.com/hold"]);
  await deleteNamespace(plane, "held");
  const namespace = await plane.until(["", "namespaces", "", "held"], (current) =>
    objectsIn(current?.status, "conditions").some(
      (condition) => condition["type"] === "NamespaceContentRemaining" && condition["status"] === "True",
    ),
  );
  t.is(stringIn(namespace!.status, "phase"), "Terminating");
  const conditions = objectsIn(namespace!.status, "conditions");
  t.deepEqual(
    conditions.map(({ type, status, reason }) => [type, status, reason]),
    [
      ["NamespaceDeletionDiscoveryFailure", "False", "ResourcesDiscovered"],
      ["NamespaceDeletionGroupVersionParsingFailure", "False", "ParsedGroupVersions"],
      ["NamespaceDeletionContentFailure", "False", "ContentDeleted"],
      ["NamespaceContentRemaining", "True", "SomeResourcesRemain"],
      ["NamespaceFinalizersRemaining", "True", "SomeFinalizersRemain"],
    ],
  );
  t.is(conditions[3]!["message"], "Some resources are remaining: configmaps. has 1 resource instances");
  t.is(
    conditions[4]!["message"],
    "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
  );
  await changeObject(plane.store("", "configmaps"), plane.clock, {
    namespace: "held",
    name: "content",
    change: ({ metadata }) => {
      metadata.finalizers = [];
      return true;
    },
  });
  await plane.until(["", "namespaces", "", "held"], (current) => current === undefined);
  t.pass();
});

test("a namespace that was already going when the controller starts is finished", async (t) => {
  const plane = await controlPlane(t);
  await createNamespace(plane, "early");
  await createConfigMap(plane, "early");
  await deleteNamespace(plane, "early");
  t.truthy(await plane.find("", "configmaps", "early", "content"));
  start(t, plane);
  await plane.until(["", "namespaces", "", "early"], (namespace) => namespace === undefined);
  t.is(await plane.find("", "configmaps", "early", "content"), undefined);
});

test("what another API server keeps goes first, and one that does not say holds the namespace", async (t) => {
  const plane = await controlPlane(t);
  const toys = { group: "toys.example.com", version: "v1", resource: "toys" };
  const kept = new Set(["one"]);
  let answers = false;
  const controller = new NamespaceDeletion(plane, {
    settleMs: 0,
    remote: {
      probe: async () => {},
      namespaced: async () =>
        answers ? { known: [toys], unknown: [] } : { known: [], unknown: ["toys.example.com/v1"] },
      empty: async (_resource, namespace) => {
        kept.delete(namespace);
        return [];
      },
    },
  });
  controller.start();
  t.teardown(() => controller.stop());
  await createNamespace(plane, "one");
  await deleteNamespace(plane, "one");
  const held = await plane.until(["", "namespaces", "", "one"], (current) =>
    objectsIn(current?.status, "conditions").some((condition) => condition["reason"] === "DiscoveryFailed"),
  );
  const condition = objectsIn(held!.status, "conditions").find(({ reason }) => reason === "DiscoveryFailed");
  t.like(condition, { type: "NamespaceDeletionDiscoveryFailure", status: "True" });
  t.regex(
    String(condition!["message"]),
    /^Discovery failed for some groups, 1 failing: .*toys\.example\.com\/v1/,
  );
  answers = true;
  await plane.until(["", "namespaces", "", "one"], (current) => current === undefined);
  t.is(kept.size, 0);
});

for (const moment of ["before its list", "after its list"]) {
  test(`a pass that stalls ${moment} spares a namespace that was created again`, async (t) => {
    const plane = await controlPlane(t);
    const recreate = async () => {
      for (const key of ["configmaps/again/content", "namespaces/again"])
        await plane.kv.deleteRange({ key: Buffer.from(`/registry/${key}`) });
      await createNamespace(plane, "again");
      await createConfigMap(plane, "again");
    };
    await recreate();
    const store = plane.store("", "configmaps");
    const deleteCollection = store.deleteCollection.bind(store);
    const called = Promise.withResolvers<void>();
    store.deleteCollection = async (list, options, context) => {
      called.resolve();
      if (moment === "before its list") await recreate();
      const confirmList = () => context.confirmList?.().then(recreate) ?? recreate();
      return deleteCollection(
        list,
        options,
        moment === "after its list" ? { ...context, confirmList } : context,
      );
    };
    await deleteNamespace(plane, "again");
    const controller = new NamespaceDeletion(plane, { settleMs: async () => 0 });
    controller.start();
    await called.promise;
    await controller.stop();
    t.truthy(await plane.find("", "configmaps", "again", "content"));
    t.is((await plane.find("", "namespaces", "", "again"))?.status?.phase, "Active");
  });
}

test("an object that is committed after the first pass has listed goes too", async (t) => {
  const plane = await controlPlane(t);
  await createNamespace(plane, "late");
  const store = plane.store("", "configmaps");
  const { list } = store;
  store.list = async (options) => {
    store.list = list;
    const found = await store.list(options);
    await createConfigMap(plane, "late");
    return found;
  };
  start(t, plane);
  await deleteNamespace(plane, "late");
  await plane.until(["", "namespaces", "", "late"], (namespace) => namespace === undefined);
  t.is(store.list, list);
  t.is(await plane.find("", "configmaps", "late", "content"), undefined);
});
