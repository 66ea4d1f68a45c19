import { setTimeout } from "node:timers/promises";
import {
  expired,
  type JsonObject,
  type KubernetesObject,
  type OwnerReference,
  objectIn,
  objectsIn,
} from "@quorate/object";
import type { ObjectWatch, StoredObject } from "@quorate/registry";
import test from "ava";
import { CrdController } from "../src/crd/crd-controller.ts";
import { removeInstances } from "../src/crd/crd-finalizer.ts";
import { GarbageCollector } from "../src/garbage/garbage-collector.ts";
import { OwnerGraph } from "../src/garbage/owner-graph.ts";
import { OwnerWatch } from "../src/garbage/owner-watch.ts";
import { NamespaceDeletion } from "../src/namespace/namespace-deletion.ts";
import { QuotaStatus } from "../src/quota/quota-status.ts";
import { changeObject, serverContext } from "../src/write-as-server.ts";
import { type ControlPlane, controlPlane } from "./support/control-plane.ts";

const DEFINITIONS = ["apiextensions.k8s.io", "customresourcedefinitions"] as const;

async function start(t: Parameters<typeof controlPlane>[0]): Promise<ControlPlane> {
  const plane = await controlPlane(t);
  const controller = new CrdController(plane);
  controller.start();
  t.teardown(() => controller.stop());
  return plane;
}

function definition(plural: string, kind: string, group = "example.com"): KubernetesObject {
  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  return {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: { plural, kind },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  };
}

function conditionsOf(object: KubernetesObject | undefined): JsonObject {
  const conditions = objectsIn(object?.status, "conditions");
  return Object.fromEntries(conditions.map(({ type, status, reason }) => [type, `${status} ${reason}`]));
}

const established = (object: KubernetesObject | undefined) =>
  String(conditionsOf(object)["Established"]).startsWith("True");

async function define(plane: ControlPlane, object: KubernetesObject): Promise<void> {
  await plane.create(...DEFINITIONS, object);
  await plane.until([...DEFINITIONS, "", object.metadata.name!], established);
}

function createWidget(plane: ControlPlane, name: string, metadata: JsonObject = {}): Promise<StoredObject> {
  const object = { kind: "Widget", apiVersion: "example.com/v1", metadata: { name, ...metadata } };
  return plane.store("example.com", "widgets").create(object, serverContext(plane.clock, "default"));
}

const remove = (plane: ControlPlane, name: string) =>
  plane.store(...DEFINITIONS).delete("", name, {}, serverContext(plane.clock, ""));

test("a CRD gets its names and is served from the moment that its status says so", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  const made = await plane.find(...DEFINITIONS, "", "widgets.example.com");
  t.deepEqual(conditionsOf(made), {
    NamesAccepted: "True NoConflicts",
    Established: "True InitialNamesAccepted",
  });
  t.deepEqual(objectIn(made!.status, "acceptedNames"), {
    plural: "widgets",
    singular: "widget",
    kind: "Widget",
    listKind: "WidgetList",
  });
  await createWidget(plane, "a");
  t.truthy(await plane.find("example.com", "widgets", "default", "a"));
});

test("of two that want one kind the first gets it, and the second once the first has gone", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  await plane.create(...DEFINITIONS, definition("gadgets", "Widget"));
  const refused = await plane.until([...DEFINITIONS, "", "gadgets.example.com"], (current) =>
    Boolean(conditionsOf(current)["NamesAccepted"]),
  );
  t.deepEqual(conditionsOf(refused), {
    NamesAccepted: "False ListKindConflict",
    Established: "False NotAccepted",
  });
  t.throws(() => plane.store("example.com", "gadgets"), { code: "NotFound" });
  await remove(plane, "widgets.example.com");
  await plane.until([...DEFINITIONS, "", "gadgets.example.com"], established);
  t.is(plane.store("example.com", "gadgets").resource.kind, "Widget");
});

test("a CRD whose webhook has no readable CA waits until it has one", async (t) => {
  const plane = await start(t);
  const widgets = definition("widgets", "Widget");
  const clientConfig = { url: "https://127.0.0.1/convert", caBundle: btoa("no certificate") };
  const webhook = { conversionReviewVersions: ["v1"], clientConfig };
  widgets.spec = { ...widgets.spec, conversion: { strategy: "Webhook", webhook } };
  await plane.create(...DEFINITIONS, widgets);
  const at = [...DEFINITIONS, "", "widgets.example.com"] as const;
  const waiting = await plane.until(at, (current) => Boolean(conditionsOf(current)["Established"]));
  t.deepEqual(conditionsOf(waiting), {
    NamesAccepted: "True NoConflicts",
    Established: "False InvalidCABundle",
  });
  const change = (caBundle: string) =>
    changeObject(plane.store(...DEFINITIONS), plane.clock, {
      namespace: "",
      name: "widgets.example.com",
      change: ({ spec }) => {
        const hook = objectIn(objectIn(spec, "conversion"), "webhook");
        hook.clientConfig = { ...clientConfig, caBundle };
        return true;
      },
    });
  await change("");
  await plane.until(at, established);
  await t.throwsAsync(change(clientConfig.caBundle), {
    message: /caBundle.*unable to load root certificates/,
  });
});

test("a CRD goes after its last instance, and takes no new ones meanwhile", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "free");
  await createWidget(plane, "held", { finalizers: ["example.com/hold"] });
  await remove(plane, "widgets.example.com");
  const going = await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) =>
    String(conditionsOf(current)["Terminating"]).endsWith("InstanceDeletionInProgress"),
  );
  t.truthy(going!.metadata.deletionTimestamp);
  await plane.until(["example.com", "widgets", "default", "free"], (current) => current === undefined);
  await plane.until(
    ["example.com", "widgets", "default", "held"],
    (one) => !!one?.metadata.deletionTimestamp,
  );
  await t.throwsAsync(createWidget(plane, "late"), { message: /definition is terminating/ });
  await changeObject(plane.store("example.com", "widgets"), plane.clock, {
    namespace: "default",
    name: "held",
    change: ({ metadata }) => delete metadata.finalizers,
  });
  await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => current === undefined);
  t.throws(() => plane.store("example.com", "widgets"), { code: "NotFound" });
});

test("instances that wait for their finalizers are not deleted again and again", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "held", { finalizers: ["example.com/hold"] });
  const terminating = (await remove(plane, "widgets.example.com")).object;
  await plane.until(
    ["example.com", "widgets", "default", "held"],
    (one) => !!one?.metadata.deletionTimestamp,
  );
  plane.store("example.com", "widgets").deleteCollection = () => Promise.reject(new Error("deleted again"));
  t.truthy(await removeInstances(plane, plane.store(...DEFINITIONS), terminating));
});

test("an instance that is stored just after its CRD's deletion goes with the CRD", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  // As a server has it whose cache lacks the deletion yet.
  const lagging = plane.store("example.com", "widgets");
  const crds = plane.store(...DEFINITIONS);
  const { update } = crds;
  crds.update = async (...given) => {
    crds.update = update;
    const late = { kind: "Widget", apiVersion: "example.com/v1", metadata: { name: "late" } };
    await lagging.create(late, serverContext(plane.clock, "default"));
    return crds.update(...given);
  };
  await remove(plane, "widgets.example.com");
  await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => current === undefined);
  await define(plane, definition("widgets", "Widget"));
  t.is(await plane.find("example.com", "widgets", "default", "late"), undefined);
});

test("a CRD and its instances go although its status can't be written, as in a full store", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "a");
  const crds = plane.store(...DEFINITIONS);
  const update = crds.update.bind(crds);
  crds.update = (namespace, name, change, context) =>
    context.subresource ? Promise.reject(new Error("no space")) : update(namespace, name, change, context);
  await remove(plane, "widgets.example.com");
  t.is(await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => !current), undefined);
});

test("a CRD named like a built-in resource leaves that one's objects alone", async (t) => {
  const plane = await start(t);
  const metadata = { name: "kept", namespace: "default" };
  const kept = { kind: "Lease", apiVersion: "coordination.k8s.io/v1", metadata };
  await plane.create("coordination.k8s.io", "leases", kept);
  const at = [...DEFINITIONS, "", "leases.coordination.k8s.io"] as const;
  const tenancies = definition("leases", "Tenancy", "coordination.k8s.io");
  const approval = "https://github.com/kubernetes/kubernetes/pull/1";
  tenancies.metadata.annotations = { "api-approved.kubernetes.io": approval };
  await plane.create(...DEFINITIONS, tenancies);
  await plane.until(at, established);
  await remove(plane, at[3]);
  await plane.until(at, (current) => current === undefined);
  t.truthy(await plane.find("coordination.k8s.io", "leases", "default", "kept"));
});

test("objects go with a CRD that serves no version any more", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "a");
  await changeObject(plane.store(...DEFINITIONS), plane.clock, {
    namespace: "",
    name: "widgets.example.com",
    change: ({ spec }) => {
      objectsIn(spec, "versions")[0]!.served = false;
      return true;
    },
  });
  t.throws(() => plane.store("example.com", "widgets"), { code: "NotFound" });
  await remove(plane, "widgets.example.com");
  await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => current === undefined);
  await define(plane, definition("widgets", "Widget"));
  t.is(await plane.find("example.com", "widgets", "default", "a"), undefined);
});

test("custom resources go with their namespace, and with the owner that they name", async (t) => {
  const plane = await start(t);
  const controllers = [new NamespaceDeletion(plane, { settleMs: 0 }), new GarbageCollector(plane)];
  for (const controller of controllers) controller.start();
  t.teardown(() => Promise.all(controllers.map((controller) => controller.stop())));
  await plane.create("", "namespaces", {
    kind: "Namespace",
    apiVersion: "v1",
    metadata: { name: "default" },
  });
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "owner");
  await createWidget(plane, "other");
  const owner = (await plane.find("example.com", "widgets", "default", "owner"))!;
  const { name, uid } = owner.metadata;
  await createWidget(plane, "owned", {
    ownerReferences: [{ apiVersion: "example.com/v1", kind: "Widget", name: name!, uid: uid! }],
  });
  const widgets = plane.store("example.com", "widgets");
  await widgets.delete("default", "owner", {}, serverContext(plane.clock, "default"));
  await plane.until(["example.com", "widgets", "default", "owned"], (current) => current === undefined);
  t.truthy(await plane.find("example.com", "widgets", "default", "other"));
  await plane.store("", "namespaces").delete("", "default", {}, serverContext(plane.clock, ""));
  await plane.until(["", "namespaces", "", "default"], (current) => current === undefined);
  t.is(await plane.find("example.com", "widgets", "default", "other"), undefined);
});

test("a name that one CRD gives up goes to the one that waits for it", async (t) => {
  const plane = await start(t);
  const [widgets, gadgets] = [definition("widgets", "Widget"), definition("gadgets", "Gadget")];
  for (const { spec } of [widgets, gadgets]) objectIn(spec, "names").shortNames = ["get"];
  await define(plane, widgets);
  await plane.create(...DEFINITIONS, gadgets);
  const at = [...DEFINITIONS, "", "gadgets.example.com"] as const;
  await plane.until(at, (current) => conditionsOf(current)["Established"] === "False NotAccepted");
  await changeObject(plane.store(...DEFINITIONS), plane.clock, {
    namespace: "",
    name: "widgets.example.com",
    change: ({ spec }) => delete objectIn(spec, "names").shortNames,
  });
  t.deepEqual(objectIn((await plane.until(at, established))!.status, "acceptedNames").shortNames, ["get"]);
});

/** As when somebody removes its finalizer. */
const dropWidgetsCrd = (plane: ControlPlane) =>
  plane.kv.deleteRange({ key: Buffer.from(`/registry/${DEFINITIONS.join("/")}/widgets.example.com`) });

/** Lets `change` alter the next watch of CRDs. */
function onNextWatch(plane: ControlPlane, change: (watch: ObjectWatch) => ObjectWatch): void {
  const store = plane.store(...DEFINITIONS);
  const { watch } = store;
  store.watch = async (options) => {
    store.watch = watch;
    return change(await store.watch(options));
  };
}

test("no name is accepted before all CRDs are known, nor at a stop before that", async (t) => {
  const plane = await controlPlane(t);
  const controller = new CrdController(plane);
  controller.start();
  await define(plane, definition("widgets", "Widget"));
  await controller.stop();
  await plane.create(...DEFINITIONS, definition("gadgets", "Widget"));
  let calls = 0;
  // Delivers the first CRD by name, and no other.
  onNextWatch(plane, (watch) => ({
    isBehind: true,
    revision: watch.revision,
    next: (into) => (calls++ === 0 ? watch.next(into, 1) : 0),
    onReady() {},
    requestBookmark() {},
    close: () => watch.close(),
  }));
  controller.start();
  await setTimeout(50);
  await controller.stop();
  t.true(calls > 0);
  t.deepEqual(conditionsOf(await plane.find(...DEFINITIONS, "", "gadgets.example.com")), {});
});

test("the names of a CRD that was deleted during a relist are free", async (t) => {
  const plane = await controlPlane(t);
  let watch!: ObjectWatch & { fail(error: Error): void };
  onNextWatch(plane, (opened) => (watch = opened as typeof watch));
  const controller = new CrdController(plane);
  controller.start();
  t.teardown(() => controller.stop());
  await define(plane, definition("widgets", "Widget"));
  watch.fail(expired("compacted"));
  await dropWidgetsCrd(plane);
  await define(plane, definition("gadgets", "Widget"));
  t.is(plane.store("example.com", "gadgets").resource.kind, "Widget");
});

test("a quota is released by the objects of a CRD that was deleted and created again", async (t) => {
  const plane = await start(t);
  const quotas = new QuotaStatus(plane);
  quotas.start();
  t.teardown(() => quotas.stop());
  const counted = "count/widgets.example.com";
  const untilUsed = (count: string) =>
    plane.until(
      ["", "resourcequotas", "default", "q"],
      (q) => objectIn(q?.status, "used")[counted] === count,
    );
  await define(plane, definition("widgets", "Widget"));
  const metadata = { name: "q", namespace: "default" };
  const spec = { hard: { [counted]: "1" } };
  await plane.create("", "resourcequotas", { kind: "ResourceQuota", apiVersion: "v1", metadata, spec });
  await untilUsed("0");
  await remove(plane, "widgets.example.com");
  await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => current === undefined);
  t.throws(() => plane.store("example.com", "widgets"), { code: "NotFound" });
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "a");
  await untilUsed("1");
  await plane
    .store("example.com", "widgets")
    .delete("default", "a", {}, serverContext(plane.clock, "default"));
  t.truthy(await untilUsed("0"));
});

test("a finalizer that stalls spares the objects of a CRD that was created again", async (t) => {
  const plane = await start(t);
  await define(plane, definition("widgets", "Widget"));
  const terminating = (await remove(plane, "widgets.example.com")).object;
  await plane.until([...DEFINITIONS, "", "widgets.example.com"], (current) => current === undefined);
  await define(plane, definition("widgets", "Widget"));
  await createWidget(plane, "new");
  await t.throwsAsync(removeInstances(plane, plane.store(...DEFINITIONS), terminating), { code: "NotFound" });
  t.truthy(await plane.find("example.com", "widgets", "default", "new"));
});

function createConfigMap(plane: ControlPlane, name: string, ownerReferences?: OwnerReference[]) {
  const metadata = { name, namespace: "default", ...(ownerReferences && { ownerReferences }) };
  return plane.create("", "configmaps", { kind: "ConfigMap", apiVersion: "v1", metadata });
}

function referenceTo(object: StoredObject) {
  const { apiVersion, kind, metadata } = object.decode();
  return { apiVersion, kind, name: object.name, uid: metadata.uid!, blockOwnerDeletion: true };
}

async function startWithCollector(t: Parameters<typeof controlPlane>[0]): Promise<ControlPlane> {
  const plane = await start(t);
  const collector = new GarbageCollector(plane);
  collector.start();
  t.teardown(() => collector.stop());
  await define(plane, definition("widgets", "Widget"));
  return plane;
}

test("the dependents of a CRD's objects are collected, though the CRD goes first", async (t) => {
  const plane = await startWithCollector(t);
  const owner = referenceTo(await createWidget(plane, "owner"));
  const names = Array.from({ length: 100 }, (_, i) => `c${i}`);
  for (const name of names) await createConfigMap(plane, name, [owner]);
  await createConfigMap(plane, "unknown", [{ ...owner, uid: "never seen", kind: "Gadget" }]);
  await remove(plane, "widgets.example.com");
  for (const name of names) await plane.until(["", "configmaps", "default", name], (left) => !left);
  t.truthy(await plane.find("", "configmaps", "default", "unknown"));
});

test("a foreground deletion ends when its last blocker's CRD is gone", async (t) => {
  const plane = await startWithCollector(t);
  const ownerReferences = [referenceTo(await createConfigMap(plane, "owner"))];
  await createWidget(plane, "held", { ownerReferences, finalizers: ["example.com/hold"] });
  const context = serverContext(plane.clock, "default");
  await plane
    .store("", "configmaps")
    .delete("default", "owner", { propagationPolicy: "Foreground" }, context);
  await plane.until(
    ["example.com", "widgets", "default", "held"],
    (one) => !!one?.metadata.deletionTimestamp,
  );
  await setTimeout(50);
  await dropWidgetsCrd(plane);
  t.is(await plane.until(["", "configmaps", "default", "owner"], (left) => !left), undefined);
});

test("the owner graph has not synced before it has the objects of a new CRD", async (t) => {
  const plane = await controlPlane(t);
  const graph = new OwnerGraph();
  const watch = new OwnerWatch({ context: plane, graph, due() {}, ownersDue() {} });
  // Its informer of CRDs is not woken.
  onNextWatch(plane, (opened) => Object.assign(opened, { onReady() {} }));
  watch.start();
  await watch.untilCaughtUp();
  const controller = new CrdController(plane);
  controller.start();
  t.teardown(() => Promise.all([controller.stop(), watch.stop()]));
  await define(plane, definition("widgets", "Widget"));
  const owner = referenceTo(await createConfigMap(plane, "owner"));
  await createWidget(plane, "owned", { ownerReferences: [owner] });
  await watch.untilCaughtUp();
  t.is(graph.dependentsOf(owner.uid).length, 1);
});
