/** Managed fields and server-side apply through the front door. */
import type { Answer, ApiClient, Json } from "./support/api-client.ts";
import { CONFIG_MAPS, configMap, DEPLOYMENTS, deployment } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const APPLY = { "content-type": "application/apply-patch+yaml" };

function apply(client: ApiClient, path: string, body: unknown, query = "fieldManager=ann"): Promise<Answer> {
  return client.request("PATCH", `${path}?${query}`, body, APPLY);
}

/** In no order of time: two writes may fall into one second or not. */
function owners(object: Json): string[] {
  const entries = (object.metadata.managedFields ?? []).map(
    ({ manager, operation, subresource }: Json) =>
      `${manager} ${operation}${subresource ? ` ${subresource}` : ""}`,
  );
  return entries.sort();
}

function config(name: string, data: Json): Json {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data };
}

test("a write is owned by its manager, or else by the client's name", async (t) => {
  const { admin } = t.context;
  const agent = { "user-agent": "kubectl/v1.37.2 (linux/amd64) kubernetes/abc" };
  const made = await admin.post(CONFIG_MAPS, configMap("owned"), agent);
  t.deepEqual(owners(made.json), ["kubectl Update"]);
  t.deepEqual(made.json.metadata.managedFields[0].fieldsV1, { "f:data": { ".": {}, "f:key": {} } });
  const path = `${CONFIG_MAPS}/owned`;
  const patched = await admin.patch(`${path}?fieldManager=bob`, "merge", { data: { other: "1" } });
  t.deepEqual(owners(patched.json), ["bob Update", "kubectl Update"]);
});

test("an apply creates what is not there, in YAML too, and says so", async (t) => {
  const { admin } = t.context;
  const yaml = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: applied}\ndata:\n  a: '1'\n";
  const made = await admin.request(
    "PATCH",
    `${CONFIG_MAPS}/applied?fieldManager=ann`,
    Buffer.from(yaml),
    APPLY,
  );
  t.is(made.status, 201, made.text);
  t.deepEqual(made.json.data, { a: "1" });
  const again = await apply(admin, `${CONFIG_MAPS}/applied`, config("applied", { a: "1" }));
  t.is(again.status, 200);
  t.is(again.text, made.text);
});

test("what others own is a 409 that names them, and is taken by force", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}/shared`;
  await apply(admin, path, config("shared", { a: "1", b: "1" }));
  const refused = await apply(admin, path, config("shared", { a: "2" }), "fieldManager=bob");
  t.is(refused.status, 409);
  t.is(refused.json.message, 'Apply failed with 1 conflict: conflict with "ann": .data.a');
  t.is(refused.json.details.causes[0].reason, "FieldManagerConflict");
  const forced = await apply(admin, path, config("shared", { a: "2" }), "fieldManager=bob&force=true");
  t.deepEqual(forced.json.data, { a: "2", b: "1" });
  // Bob says nothing of `a` any more, and nobody else does.
  const left = await apply(admin, path, config("shared", { b: "1" }), "fieldManager=bob");
  t.deepEqual(left.json.data, { b: "1" });
});

test("an object that is stored without managed fields keeps all that an apply does not change", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}/old`;
  await admin.post(CONFIG_MAPS, configMap("old"));
  const bare = await admin.patch(path, "merge", { metadata: { managedFields: [{}] } });
  t.is(bare.json.metadata.managedFields, undefined);
  const applied = await apply(admin, path, config("old", { more: "1" }));
  t.deepEqual(applied.json.data, { key: "value", more: "1" });
  t.deepEqual(owners(applied.json), ["ann Apply", "before-first-apply Update"]);
});

test("a scale owns the replicas of its object", async (t) => {
  const { admin } = t.context;
  await admin.post(`${DEPLOYMENTS}?fieldManager=ann`, deployment("scaled"));
  const path = `${DEPLOYMENTS}/scaled`;
  await admin.patch(`${path}/scale?fieldManager=bob`, "merge", { spec: { replicas: 7 } });
  const { json } = await admin.get(path);
  t.is(json.spec.replicas, 7);
  t.deepEqual(owners(json), ["ann Update", "bob Update scale"]);
  const body = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "scaled" },
    spec: { replicas: 1 },
  };
  const refused = await apply(admin, path, body);
  const why = 'conflict with "bob" with subresource "scale" using apps/v1: .spec.replicas';
  t.is(refused.json.message, `Apply failed with 1 conflict: ${why}`);
});

test("bad applies are rejected with the reason", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}/bad`;
  const good = config("bad", { a: "1" });
  t.is((await apply(admin, path, good, "")).json.message.split(": ")[1], "fieldManager");
  const cases: [Json, string][] = [
    [{ ...good, kind: "Secret" }, "invalid object type: /v1, Kind=Secret"],
    [
      { ...good, dota: {} },
      "failed to create typed patch object (/bad; /v1, Kind=ConfigMap): .dota: field not declared in schema",
    ],
    [{ ...good, metadata: { name: "bad", managedFields: [] } }, "metadata.managedFields must be nil"],
    [config("other", {}), "the name of the object (other) does not match the name on the URL (bad)"],
  ];
  for (const [body, message] of cases) {
    const answer = await apply(admin, path, body);
    t.is(answer.status, 400);
    t.is(answer.json.message, message);
  }
});

test("keys that stand twice are reported with their line, in bodies of any kind", async (t) => {
  const { admin } = t.context;
  const yaml = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: twice}\ndata:\n  a: '1'\n  a: '2'\n";
  const why = 'yaml: unmarshal errors:\n  line 6: key "a" already set in map';
  const strict = "fieldManager=ann&fieldValidation=Strict";
  const applied = await admin.request("PATCH", `${CONFIG_MAPS}/twice?${strict}`, Buffer.from(yaml), APPLY);
  t.is(applied.json.message, `error strict decoding patch: error converting YAML to JSON: ${why}`);
  const yamlType = { "content-type": "application/yaml" };
  const posted = await admin.request("POST", `${CONFIG_MAPS}?${strict}`, Buffer.from(yaml), yamlType);
  t.true(posted.json.message.endsWith(`strict decoding error: ${why}`), posted.text);
  const warned = await admin.request("POST", CONFIG_MAPS, Buffer.from(yaml), yamlType);
  t.is(warned.status, 201);
  t.deepEqual(warned.json.data, { a: "2" });
  t.regex(String(warned.headers["warning"]), /already set in map/);
});

test("what a JSON patch says to no effect is reported with its operation", async (t) => {
  const { admin } = t.context;
  await admin.post(CONFIG_MAPS, configMap("operated"));
  const patch = Buffer.from('[{"op":"add","path":"/data/a","path":"/data/b","value":"1","foo":1}]');
  const type = { "content-type": "application/json-patch+json" };
  const answer = await admin.request("PATCH", `${CONFIG_MAPS}/operated?fieldValidation=Strict`, patch, type);
  t.is(answer.status, 422);
  const why = 'json patch unknown field "[0].foo", json patch duplicate field "[0].path"';
  t.true(answer.json.message.endsWith(`strict decoding error: ${why}`), answer.text);
});

test("an empty list of managed fields forgets them, a missing one keeps them", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}/forgotten`;
  await admin.post(CONFIG_MAPS, configMap("forgotten"));
  const kept = await admin.put(path, configMap("forgotten"));
  t.is(owners(kept.json).length, 1);
  const body = { ...configMap("forgotten"), metadata: { name: "forgotten", managedFields: [] } };
  const { json } = await admin.put(path, body);
  t.is(json.metadata.managedFields, undefined);
});

test("a manager that is renamed to another leaves one entry", async (t) => {
  const { admin } = t.context;
  const path = `${CONFIG_MAPS}/renamed`;
  await apply(admin, path, config("renamed", { a: "1" }));
  await apply(admin, path, config("renamed", { b: "1" }), "fieldManager=bob");
  const rename = [{ op: "replace", path: "/metadata/managedFields/1/manager", value: "ann" }];
  const { json } = await admin.patch(path, "json", rename);
  t.deepEqual(owners(json), ["ann Apply"]);
  t.deepEqual(json.metadata.managedFields[0].fieldsV1, { "f:data": { "f:b": {} } });
});

test("an autoscaler is applied in one version while it has managers in the other", async (t) => {
  const { admin } = t.context;
  const path = (version: string) =>
    `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers/both`;
  const applyAs = (version: string, manager: string, rest: Json) => {
    const head = { apiVersion: `autoscaling/${version}`, kind: "HorizontalPodAutoscaler" };
    return apply(
      admin,
      path(version),
      { ...head, metadata: { name: "both" }, ...rest },
      `fieldManager=${manager}`,
    );
  };
  const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, maxReplicas: 5 };
  const memory = (averageValue: string) => [
    { type: "Resource", resource: { name: "memory", target: { type: "AverageValue", averageValue } } },
  ];
  await applyAs("v1", "ann", { spec: { ...spec, minReplicas: 2 } });
  const moved = await applyAs("v2", "ann", { spec: { ...spec, metrics: memory("1Gi") } });
  t.deepEqual(moved.json.spec, { ...spec, minReplicas: 1, metrics: memory("1Gi") }, moved.text);
  await admin.patch(`${path("v1")}?fieldManager=bob`, "merge", { spec: { maxReplicas: 6 } });
  // What a template leaves of an empty block.
  const blank = await applyAs("v2", "cy", {
    spec: { minReplicas: 1, behavior: { scaleUp: null } },
    status: null,
  });
  t.is(blank.status, 200, blank.text);
  const left = await applyAs("v2", "cy", {});
  t.like(left.json.spec, { maxReplicas: 6, behavior: undefined }, left.text);
  const bad = await applyAs("v2", "cy", { spec: { metrics: memory("much") } });
  t.is(bad.status, 400, bad.text);
  t.regex(bad.json.message, /quantities must match/);
});
