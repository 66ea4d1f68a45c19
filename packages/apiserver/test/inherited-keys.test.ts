/** A key that JavaScript's objects inherit is a key like any other: in maps, kinds, schedules and schemas. */
import type { Json } from "./support/api-client.ts";
import { testWithServer } from "./support/with-server.ts";

const test = testWithServer();
const BASE = "/api/v1/namespaces/default";
const KEYS = ["constructor", "toString", "__proto__"];
const APPLY = { "content-type": "application/apply-patch+yaml" };
const withKey = (key: string, value: Json) => Object.fromEntries([[key, value]]);
const nameOf = (key: string) => key.replaceAll("_", "").toLowerCase();

for (const key of KEYS) {
  test(`${key} is patched into and out of a ConfigMap`, async (t) => {
    const { admin } = t.context;
    const path = `${BASE}/configmaps/${nameOf(key)}`;
    await admin.post(`${BASE}/configmaps`, { metadata: { name: nameOf(key) }, data: { a: "1" } });
    for (const type of ["merge", "strategic-merge"] as const) {
      const added = await admin.patch(path, type, { data: withKey(key, "2") });
      t.deepEqual(
        Object.entries(added.json.data).sort(),
        [
          ["a", "1"],
          [key, "2"],
        ].sort(),
      );
      t.deepEqual((await admin.patch(path, type, { data: withKey(key, null) })).json.data, { a: "1" });
    }
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: nameOf(key) } };
    const body = { ...object, data: withKey(key, "3") };
    const applied = await admin.request("PATCH", `${path}?fieldManager=m`, body, APPLY);
    t.deepEqual(
      Object.entries(applied.json.data).sort(),
      [
        ["a", "1"],
        [key, "3"],
      ].sort(),
    );
    const other = (data: Json) =>
      admin.request("PATCH", `${path}?fieldManager=n`, { ...object, data }, APPLY);
    await other({ b: "1" });
    t.deepEqual((await other({})).json.data, applied.json.data);
  });

  test(`${key} in a Secret's stringData is stored`, async (t) => {
    const secret = { metadata: { name: nameOf(key) }, stringData: withKey(key, "a") };
    const { json } = await t.context.admin.post(`${BASE}/secrets`, secret);
    t.deepEqual(Object.entries(json.data), [[key, "YQ=="]]);
  });

  test(`${key} is no kind, no month, no label of a pod and no property of a CRD`, async (t) => {
    const outcomes = async (word: string) => {
      const term = { topologyKey: "zone", labelSelector: {}, matchLabelKeys: [word] };
      const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
      const spec = { containers: [{ name: "c", image: "i" }], restartPolicy: "Never", affinity };
      const list = {
        type: "array",
        items: { type: "object", properties: { a: { type: "string" } } },
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": [word],
      };
      const schema = { openAPIV3Schema: { type: "object", properties: { list } } };
      const metadata = { name: "a", labels: { app: "a" } };
      const requests = {
        [`${BASE}/configmaps`]: { apiVersion: "v1", kind: word, metadata },
        [`${BASE}/pods`]: { metadata, spec },
        "/apis/batch/v1/namespaces/default/cronjobs": {
          metadata,
          spec: { schedule: `0 0 1 ${word} *`, jobTemplate: { spec: { template: { spec } } } },
        },
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions": {
          metadata: { name: "dials.example.com" },
          spec: {
            group: "example.com",
            scope: "Cluster",
            names: { plural: "dials", kind: "Dial" },
            versions: [{ name: "v1", served: true, storage: true, schema }],
          },
        },
      };
      const found = [];
      for (const [path, body] of Object.entries(requests)) {
        const { status, json } = await t.context.admin.post(`${path}?dryRun=All`, body);
        found.push(
          `${status} ${json.message ?? JSON.stringify(json.spec.affinity)}`.replaceAll(word, "WORD"),
        );
      }
      return found;
    };
    t.deepEqual(await outcomes(key), await outcomes(key.startsWith("_") ? "__ordinary__" : "ordinary"));
  });
}
