/** Custom resources from the front door to the controllers of their definitions. */
import { once } from "node:events";
import { get, type RequestOptions } from "node:https";
import test, { type ExecutionContext } from "ava";
import { startControlPlane } from "../src/index.ts";

const WIDGET = { apiVersion: "example.com/v1", kind: "Widget" };
const DEFINITION = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" };
const NAME = "widgets.example.com";
const GROUP = "/apis/example.com/v1";
const WIDGETS = `${GROUP}/namespaces/default/widgets`;

async function open(t: ExecutionContext) {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const scale = { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { scale } }];
  const names = { plural: "widgets", kind: "Widget", listKind: "Shelf" };
  const spec = { group: "example.com", scope: "Namespaced", names, versions };
  const plane = await startControlPlane({
    crds: { ...DEFINITION, metadata: { name: NAME }, spec },
    objects: { ...WIDGET, metadata: { name: "a", finalizers: ["example.com/hold"] } },
  });
  t.teardown(() => plane.stop());
  return plane;
}

test("while a CRD is being deleted finalizers come off, and nothing is created", async (t) => {
  const plane = await open(t);
  const { client } = plane;
  await client.delete({ ...DEFINITION, name: NAME });
  await plane.until(async () => (await client.get({ ...WIDGET, name: "a" })).metadata.deletionTimestamp);
  const other = { ...WIDGET, metadata: { name: "b" } };
  await t.throwsAsync(client.create(other), { message: /forbidden: create not allowed .* is terminating/ });
  await t.throwsAsync(client.apply(other), { message: /is terminating/ });
  t.regex(JSON.stringify(await client.request("GET", GROUP)), /"deletecollection","get","list","watch"/);
  await client.patch({ ...WIDGET, name: "a" }, { metadata: { finalizers: [] } });
  await plane.until(async () => (await client.find({ ...DEFINITION, name: NAME })) === undefined);
});

test("the items of a list name their kind", async (t) => {
  const { client } = await open(t);
  for (const path of [WIDGETS, `${WIDGETS}?pretty=true`]) {
    t.like(await client.request("GET", path), { kind: "Shelf", items: [WIDGET] });
  }
});

test("another kind, another version and a missing namespace are rejected as by kube-apiserver", async (t) => {
  const { client } = await open(t);
  const post = (path: string, more: object) =>
    client.request("POST", path, { ...WIDGET, metadata: { name: "b" }, ...more });
  await t.throwsAsync(post(WIDGETS, { kind: "Gadget" }), {
    message: /"b" is invalid: kind: .* must be Widget/,
  });
  await t.throwsAsync(post(WIDGETS, { apiVersion: "example.com/v2" }), { message: /expected API version/ });
  await t.throwsAsync(post(`${GROUP}/widgets`, {}), { message: /could not find/ });
});

test("an object without replicas gets them by its scale, though by no strategic patch", async (t) => {
  const { client } = await open(t);
  const scale = (spec: object, type = "merge") =>
    client.request("PATCH", `${WIDGETS}/a/scale`, { spec }, `application/${type}-patch+json`);
  await t.throwsAsync(scale({}), { message: /".spec.size" cannot be empty/ });
  await t.throwsAsync(scale({ replicas: 2 }, "strategic-merge"), { message: /unknown format|media type/i });
  await scale({ replicas: 2 });
  t.like(await client.get({ ...WIDGET, name: "a" }), { spec: { size: 2 } });
});

test("an apply that creates is judged by the rules about creations", async (t) => {
  const plane = await open(t);
  await plane.addWebhooks({ resources: [NAME, "configmaps"], operations: ["CREATE"], validate: () => false });
  for (const kind of [WIDGET, { apiVersion: "v1", kind: "ConfigMap" }]) {
    await t.throwsAsync(plane.client.apply({ ...kind, metadata: { name: "b" } }), { message: /denied/ });
  }
  await plane.client.apply({ ...WIDGET, metadata: { name: "a" }, spec: { size: 1 } });
});

test("who prefers protobuf gets the next that they take, and metadata in protobuf", async (t) => {
  const { url, authority, admin } = await open(t);
  const answerTo = async (path: string, accept: string) => {
    const options: RequestOptions = {
      ca: authority,
      cert: admin.certificate,
      key: admin.key,
      headers: { accept },
    };
    const [answer] = await once(get(url + path, options), "response");
    answer.destroy();
    return answer.statusCode === 200 ? answer.headers["content-type"] : answer.statusCode;
  };
  const protobuf = "application/vnd.kubernetes.protobuf";
  for (const path of [WIDGETS, `${WIDGETS}/a`, `${WIDGETS}?watch=1`]) {
    t.is(await answerTo(path, `${protobuf},application/json`), "application/json");
    t.is(await answerTo(path, `${protobuf}, */*`), "application/json");
    t.is(await answerTo(path, protobuf), 406);
  }
  t.is(await answerTo(`${WIDGETS}/a`, `${protobuf};as=PartialObjectMetadata;g=meta.k8s.io;v=v1`), protobuf);
});

test("a rejected apply names the wrong field, and none of the free ones beside it", async (t) => {
  const { client } = await open(t);
  const applying = client.apply({
    ...WIDGET,
    metadata: { name: "a", colour: "red" } as never,
    spec: { free: 1 },
  });
  await t.throwsAsync(applying, { message: /\): .metadata.colour: field not declared in schema$/ });
});

test("an int64 is exact through the client, a webhook and a watch, and keys are sorted", async (t) => {
  const plane = await open(t);
  const { client } = plane;
  const n = 1_700_000_000_123_456_789n;
  await plane.addWebhooks({
    resources: [NAME],
    mutate: ({ spec }) => Object.assign(spec as object, { next: (spec as { n: bigint }).n + 1n }),
  });
  const made = await client.create({ ...WIDGET, metadata: { name: "b" }, spec: { safe: 2 ** 53 - 1, n } });
  const expected = Object.entries({ n, next: n + 1n, safe: 2 ** 53 - 1 });
  t.deepEqual(Object.entries(made.spec), expected);
  const events = client.watch(WIDGET.apiVersion, WIDGET.kind, { fieldSelector: "metadata.name=b" });
  for await (const { object } of events) {
    t.deepEqual(Object.entries(object.spec as object), expected);
    break;
  }
});

test("a top-level field may be named like an index", async (t) => {
  const { client } = await open(t);
  await client.create({ ...WIDGET, metadata: { name: "b", labels: { a: "b" } }, 0: "zero" });
  await client.patch({ ...WIDGET, name: "b" }, { 1: "one" });
  const listed = await client.list(WIDGET.apiVersion, WIDGET.kind, { labelSelector: "a=b" });
  t.like(listed, [{ 0: "zero", 1: "one" }]);
});

test("a pod with the longest grace period can be deleted", async (t) => {
  const { client } = await open(t);
  const spec = {
    nodeName: "n",
    terminationGracePeriodSeconds: 2n ** 63n - 1n,
    containers: [{ name: "c", image: "i" }],
  };
  const pod = { apiVersion: "v1", kind: "Pod", name: "p" };
  await client.create({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec });
  await client.delete(pod);
  await client.request("DELETE", "/api/v1/namespaces/default/pods/p", { gracePeriodSeconds: 2n ** 60n });
  t.like(await client.get(pod), { metadata: { deletionGracePeriodSeconds: 2 ** 53 - 1 }, spec });
});
