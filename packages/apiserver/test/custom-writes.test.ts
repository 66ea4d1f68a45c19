/** Writes whose result differs between a custom resource and a built-in kind. */
import test, { type ExecutionContext } from "ava";
import { ApiClient, type Json } from "./support/api-client.ts";
import { TABLE } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const DIALS = "/apis/example.com/v1/dials";
const DIAL = { apiVersion: "example.com/v1", kind: "Dial" };
const owners = ({ json }: Json) => json.metadata.managedFields?.map(({ manager }: Json) => manager).sort();

/** Serves dials whose spec has `properties`, and creates the dial `a` without a spec. */
async function start(t: ExecutionContext, properties: Json = {}) {
  const started = await startTestServer();
  t.teardown(() => started.close());
  const admin = new ApiClient(started.server.url, started.ca, started.admin);
  t.teardown(() => admin.close());
  const names = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties } } };
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  const versions = [
    { name: "v1", served: true, storage: true, schema: { openAPIV3Schema }, subresources: { scale } },
  ];
  await admin.post(DEFINITIONS, {
    metadata: { name: "dials.example.com" },
    spec: { group: "example.com", scope: "Cluster", names, versions },
  });
  const status = { acceptedNames: names, conditions: [{ type: "Established", status: "True" }] };
  await admin.patch(`${DEFINITIONS}/dials.example.com/status`, "merge", { status });
  const metadata = { name: "a", labels: { ann: "1" } };
  const { json } = await admin.post(`${DIALS}?fieldManager=ann`, { ...DIAL, metadata });
  return { admin, dial: json };
}

test("an empty list of managed fields keeps them, an empty entry forgets them", async (t) => {
  const { admin, dial } = await start(t);
  const path = `${DIALS}/a?fieldManager=bob`;
  const metadata = { ...dial.metadata, labels: { ann: "1", bob: "1" }, managedFields: [] };
  t.deepEqual(owners(await admin.put(path, { ...DIAL, metadata })), ["ann", "bob"]);
  t.deepEqual(owners(await admin.patch(path, "merge", { metadata: { managedFields: [] } })), ["ann", "bob"]);
  const reset = await admin.patch(path, "merge", { metadata: { managedFields: [{}] } });
  t.deepEqual([reset.status, owners(reset)], [200, undefined]);
});

test("the 404 of a subresource that the CRD lacks names the object", async (t) => {
  const { admin } = await start(t);
  t.like((await admin.patch(`${DIALS}/a/status`, "merge", {})).json, {
    message: 'dials.example.com "a" not found',
    details: { name: "a", group: "example.com", kind: "dials" },
  });
});

test("the last page of custom resources has an empty continue token, unlike their Table", async (t) => {
  const { admin } = await start(t);
  const token = async (path: string, headers?: Json) =>
    (await admin.get(path, headers)).json.metadata.continue;
  t.deepEqual(
    [await token(DIALS), await token(DIALS, TABLE), await token(DEFINITIONS)],
    ["", undefined, undefined],
  );
  t.regex((await admin.get(DIALS, { accept: "application/yaml" })).text, /^metadata:\n {2}continue: ""$/m);
  t.is((await admin.delete(DIALS)).json.metadata.continue, "");
});

test("the row of a CRD in a list is that of the CRD alone", async (t) => {
  const { admin } = await start(t, { a: { type: "string", description: "long ".repeat(10_000) } });
  const cells = async (path: string) => (await admin.get(path, TABLE)).json.rows[0].cells;
  const alone = await cells(`${DEFINITIONS}/dials.example.com`);
  t.deepEqual([alone[2], alone.at(-1)], ["v1(storage)", true]);
  t.deepEqual([await cells(DEFINITIONS), await cells(DEFINITIONS)], [alone, alone]);
});

test("a spec that a scale creates is served with its defaults", async (t) => {
  const { admin } = await start(t, { replicas: { type: "integer" }, unit: { type: "string", default: "m" } });
  await admin.patch(`${DIALS}/a/scale`, "merge", { spec: { replicas: 2 } });
  t.deepEqual((await admin.get(`${DIALS}/a`)).json.spec, { replicas: 2, unit: "m" });
});

test("replicas that the schema does not have are pruned, with a warning", async (t) => {
  const { admin } = await start(t);
  const { status, json, headers } = await admin.patch(`${DIALS}/a/scale`, "merge", { spec: { replicas: 2 } });
  t.deepEqual([status, json.spec], [200, {}]);
  t.regex(String(headers.warning), /\.spec\.replicas is not in the schema/);
  t.deepEqual((await admin.get(`${DIALS}/a`)).json.spec, {});
});

test("the 415 of a strategic merge patch names the types that a custom resource takes", async (t) => {
  const { admin } = await start(t);
  const { status, json } = await admin.patch(`${DIALS}/a`, "strategic-merge", {});
  const types = "application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml";
  t.deepEqual([status, json.message.split("include: ")[1], json.details], [415, types, undefined]);
});
