/** Managers of a custom resource whose webhook turns `spec.v1` of one version into `spec.v2` of the other. */
import { unclassified } from "@quorate/object";
import type { ConvertObjects } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { ApiClient, type Json } from "./support/api-client.ts";
import { startTestServer } from "./support/test-server.ts";

const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const DIALS = `${DEFINITIONS}/dials.example.com`;
const names = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
const path = (version: string, by: string) => `/apis/example.com/${version}/dials/a?fieldManager=${by}`;
const owners = ({ json }: Json) => json.metadata.managedFields.map(({ manager }: Json) => manager).sort();

async function start(t: ExecutionContext) {
  /** `meanwhile` runs once, while a write waits for the webhook. */
  const hook: { isDown: boolean; meanwhile?: () => Promise<unknown> } = { isDown: false };
  const convert: ConvertObjects = async ({ objects, apiVersion }) => {
    if (hook.isDown) throw unclassified("the webhook is down");
    const { meanwhile } = hook;
    if (apiVersion.endsWith("v2")) {
      delete hook.meanwhile;
      await meanwhile?.();
    }
    const renamed = (object: Json) => JSON.stringify(object).replace(/"v\d":/, `"${apiVersion.slice(-2)}":`);
    return objects.map((object) => ({ ...JSON.parse(renamed(object)), apiVersion }));
  };
  const started = await startTestServer({}, convert);
  t.teardown(() => started.close());
  const admin = new ApiClient(started.server.url, started.ca, started.admin);
  t.teardown(() => admin.close());
  const versions = ["v1", "v2"].map((name) => {
    const text = { type: "string" };
    const scale = { type: "object", properties: { unit: text, step: { type: "integer", default: 1 } } };
    const spec = { type: "object", properties: { [name]: text, note: text, scale } };
    const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
    return { name, served: true, storage: name === "v2", schema };
  });
  const webhook = { clientConfig: { url: "https://127.0.0.1" }, conversionReviewVersions: ["v1"] };
  const conversion = { strategy: "Webhook", webhook };
  await admin.post(DEFINITIONS, {
    metadata: { name: "dials.example.com" },
    spec: { group: "example.com", scope: "Cluster", names, versions, conversion },
  });
  const status = { acceptedNames: names, conditions: [{ type: "Established", status: "True" }] };
  await admin.patch(`${DIALS}/status`, "merge", { status });
  const apply = (version: string, by: string, spec: Json, labels?: Json) => {
    const metadata = { name: "a", labels };
    const body = { apiVersion: `example.com/${version}`, kind: "Dial", metadata, spec };
    const headers = { "content-type": "application/apply-patch+yaml" };
    return admin.request("PATCH", path(version, by), body, headers);
  };
  t.is((await apply("v1", "ann", { v1: "hers" }, { by: "ann" })).status, 201);
  return { admin, apply, hook };
}

test("a field is its manager's under every name, until an update takes it", async (t) => {
  const { admin, apply, hook } = await start(t);
  t.regex((await apply("v2", "bob", { v2: "his" })).json.message, /conflict with "ann": .spec.v1/);
  hook.isDown = true;
  t.is((await apply("v2", "bob", { v2: "his" })).status, 500);
  t.deepEqual(owners(await admin.patch(path("v2", "bob"), "merge", { spec: { note: "1" } })), ["ann"]);
  hook.isDown = false;
  const change = { metadata: { labels: null }, spec: { v2: "his" } };
  t.deepEqual(owners(await admin.patch(path("v2", "bob"), "merge", change)), ["bob"]);
});

test("what a manager no longer says goes, though its former version is not served", async (t) => {
  const { admin, apply } = await start(t);
  await admin.patch(DIALS, "json", [{ op: "replace", path: "/spec/versions/0/served", value: false }]);
  t.deepEqual(owners(await apply("v2", "bob", { note: "1" })), ["ann", "bob"]);
  const { json } = await apply("v2", "ann", { note: "1" });
  t.deepEqual([json.spec, json.metadata.labels], [{ note: "1" }, undefined]);
});

test("a struct that its manager empties in another version stays", async (t) => {
  const { apply } = await start(t);
  await apply("v1", "ann", { scale: { unit: "m" } });
  t.deepEqual((await apply("v2", "ann", { scale: {} })).json.spec, { scale: { step: 1 } });
});

test("an apply that changes only the owners adds no defaults of its version", async (t) => {
  const { admin, apply } = await start(t);
  const note = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/note";
  await admin.patch(DIALS, "json", [{ op: "add", path: `${note}/default`, value: "none" }]);
  const shared = await apply("v1", "bob", { v1: "hers" });
  t.deepEqual([shared.json.spec, owners(shared)], [{ v1: "hers" }, ["ann", "bob"]]);
  t.deepEqual((await apply("v1", "bob", { scale: { step: 2 } })).json.spec.note, "none");
});

test("a manager's old version fails no apply, if it lacks a field or is removed", async (t) => {
  const { admin, apply } = await start(t);
  const note = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/note";
  await admin.patch(DIALS, "json", [{ op: "remove", path: note }]);
  await apply("v2", "bob", { note: "1" });
  t.deepEqual((await apply("v2", "ann", {}, { by: "ann" })).json.spec, { note: "1" });
  await apply("v1", "ann", { v1: "hers" });
  await admin.patch(DIALS, "json", [{ op: "remove", path: "/spec/versions/0" }]);
  const after = await apply("v2", "bob", { note: "2" });
  t.deepEqual([after.json.spec, owners(after)], [{ note: "2", v2: "hers" }, ["bob"]]);
});

test("an apply that is retried after a concurrent write owns no defaults, and resets no value", async (t) => {
  const { admin, apply, hook } = await start(t);
  hook.meanwhile = () => admin.patch(path("v2", "bob"), "merge", { spec: { scale: { step: 5 } } });
  const { json } = await apply("v1", "ann", { v1: "hers", scale: { unit: "m" } });
  t.deepEqual(json.spec?.scale, { step: 5, unit: "m" }, json.message);
  t.deepEqual(json.metadata.managedFields[0].fieldsV1["f:spec"]["f:scale"], { "f:unit": {} });
});
