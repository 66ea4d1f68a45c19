// Runs in its own process: it sets the date.
import { mock } from "node:test";
import test from "ava";
import { startControlPlane } from "../src/control-plane.ts";

const MAP = { apiVersion: "v1", kind: "ConfigMap" };
const WIDGET = { apiVersion: "example.com/v1", kind: "Widget" };
const crdOf = (scope: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: {
    ...{ group: "example.com", scope, names: { plural: "widgets", kind: "Widget" } },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});
const warnings: string[] = [];
mock.timers.enable({ apis: ["Date"], now: new Date("2020-01-01") });
const plane = await startControlPlane({
  nodes: 1,
  flags: ["--enable-admission-plugins=AlwaysPullImages", "--watch-cache=false"],
  objects: { apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels: { a: "b" } } },
  log: (level, text) => void (level === "warn" && warnings.push(text)),
});
const { client } = plane;
test.after.always(() => plane.stop());

test.serial("flags of serve apply, or say why not", async (t) => {
  const spec = { containers: [{ name: "a", image: "a:1" }] };
  const pod = await client.create({ apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec });
  t.like(pod.spec.containers[0], { imagePullPolicy: "Always" });
  t.true(warnings.includes("flags: --watch-cache has no effect"));
  await t.throwsAsync(startControlPlane({ flags: ["--data-dir=x"] }), { message: /--data-dir is not supp/ });
  await t.throwsAsync(startControlPlane({ flags: ["--event-tl=1m"] }), { message: /mean --event-ttl/ });
});

test.serial("an Event about an object that a reset has deleted does not stay", async (t) => {
  const { metadata } = await client.create({ ...MAP, metadata: { name: "a" } });
  await plane.reset();
  const involvedObject = { ...MAP, name: "a", namespace: "default", uid: metadata.uid };
  const event = await client.create({
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: "a" },
    involvedObject,
  });
  t.is(await client.find(event), undefined);
});

test.serial("a fixture updates an object that exists", async (t) => {
  t.is((await client.get({ apiVersion: "v1", kind: "Namespace", name: "default" })).metadata.labels.a, "b");
});

test.serial("the client follows a CRD that is created again with another scope", async (t) => {
  for (const scope of ["Namespaced", "Cluster"]) {
    await client.create(crdOf(scope));
    await plane.settled();
    const { metadata } = await client.create({ ...WIDGET, metadata: { name: "a" } });
    t.is(metadata.namespace, scope === "Cluster" ? undefined : "default");
    await plane.reset();
  }
});

test.serial("fields that the models of client-node rename are sent with the API's names", async (t) => {
  const properties = {
    _default: { type: "array", items: { type: "string", _enum: ["a"] }, x_kubernetes_list_type: "set" },
  };
  const { spec, ...crd } = crdOf("Cluster");
  const versions = [{ ...spec.versions[0], schema: { openAPIV3Schema: { type: "object", properties } } }];
  const stored = await client.create({ ...crd, spec: { ...spec, versions } }, { fieldValidation: "Strict" });
  t.deepEqual<unknown, unknown>(stored.spec.versions[0]?.schema.openAPIV3Schema.properties, {
    _default: { type: "array", items: { type: "string", enum: ["a"] }, "x-kubernetes-list-type": "set" },
  });
  const ingress = [{ _from: [{ podSelector: {} }] }];
  const type = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" };
  const policy = await client.create({ ...type, metadata: { name: "a" }, spec: { ingress } });
  t.deepEqual<unknown, unknown>(policy.spec.ingress, [{ from: [{ podSelector: {} }] }]);
  await plane.reset();
});

test.serial("an empty or null namespace is the default one, as for kubectl", async (t) => {
  for (const namespace of ["", null]) {
    const map = { ...MAP, metadata: { name: "a", namespace: namespace as string } };
    await client.create(map);
    t.is((await client.get(map)).metadata.namespace, "default");
    await client.delete(map);
  }
});

test.serial("until times out on a check that never ends", async (t) => {
  const never = plane.until(() => new Promise(() => {}), { timeoutMs: 1 });
  await t.throwsAsync(never, { code: "NEVER_TRUE", message: /has not returned$/ });
  let calls = 0;
  const stalled = plane.until(() => (calls++ === 0 ? 0 : new Promise(() => {})), { timeoutMs: 500 });
  await t.throwsAsync(stalled, { message: /has not returned; before that it gave 0$/ });
});

test.serial("a webhook configuration that exists, or was saved from a cluster, is rerouted", async (t) => {
  const hook = {
    ...{ name: "a.example.com", sideEffects: "None", admissionReviewVersions: ["v1"] },
    clientConfig: { service: { namespace: "system", name: "webhook", path: "/a" } },
  };
  const kind = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
  const saved = { ...kind, metadata: { name: "a", resourceVersion: "1" }, webhooks: [hook] };
  for (const port of [1, 2]) {
    await plane.addWebhooks(saved, { port });
    t.is((await client.get(saved)).webhooks[0].clientConfig.url, `https://127.0.0.1:${port}/a`);
  }
  await plane.reset();
});

const countServers = () => process.getActiveResourcesInfo().filter((name) => name === "TCPServerWrap").length;

test.serial("a webhook that is added after the stop leaves no server behind", async (t) => {
  const before = countServers();
  const fork = await plane.fork();
  await fork.stop();
  await t.throwsAsync(fork.addWebhooks({ resources: ["deployments.apps"], validate: () => true }));
  await plane.until(() => countServers() <= before);
});

test.serial("a node that can't register stops the others", async (t) => {
  const before = countServers();
  await using origin = await startControlPlane({ nodes: 2 });
  await origin.addWebhooks({
    resources: ["nodes/status"],
    validate: (node) => node.metadata.name !== "node-2",
  });
  await t.throwsAsync(origin.fork(), { message: /denied/ });
  await origin.stop();
  await plane.until(() => countServers() <= before);
});

test.serial("mistakes in calls get a warning", async (t) => {
  await client.list("v1", "Pod", { labelSelecter: "a" } as never);
  await client.find({ apiVersion: "v1", kind: "Configmap", name: "a" });
  await plane.addWebhooks({ resources: ["configmaps"], mutate: (one) => ({ ...one }), validate: () => "no" });
  await client.create({ ...MAP, metadata: { name: "a" }, date: {} });
  for (const part of [
    /labelSelector/,
    /Configmap.*ConfigMap/,
    /mutate returns/,
    /of validate/,
    /field "date"/,
  ])
    t.regex(warnings.join("\n"), part);
});

test.serial("objects get the date that the test sets, and certificates stay valid", async (t) => {
  for (const year of ["2001", "2090"]) {
    mock.timers.setTime(Date.parse(year));
    const { metadata } = await client.create({ ...MAP, metadata: { name: year } });
    t.is(metadata.creationTimestamp, `${year}-01-01T00:00:00Z`);
  }
});
