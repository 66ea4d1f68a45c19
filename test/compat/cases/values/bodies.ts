/** Unusual forms of request bodies, of printer columns, and of a CRD's OpenAPI. */
import { cases } from "../../src/cases.ts";
import { ANY, things } from "./things.ts";

export default cases({}, (c) => {
  const secret = c.kind({ apiVersion: "v1", kind: "Secret" });
  secret.each("data.k", [[104, 105], [], [256], [-1], [1.5], ["a"], [null]]);

  const map = c.kind({ apiVersion: "v1", kind: "ConfigMap", data: JSON.parse('{"__proto__":"1","a":"b"}') });
  map.each("data.a", ["half \ud83d", "\ude80 half", "\ud83d\ud83d\ude80", "\\ud83d"]);
  map.merge("half an emoji", { data: { a: "\ud83d" } });
  for (const send of ["patch", "merge", "jsonPatch"] as const) map[send]("null", "null");
  for (const send of ["patch", "merge"] as const) {
    map[send]("__proto__ changed", '{"data":{"__proto__":"2"}}');
    map[send]("__proto__ removed", '{"data":{"__proto__":null}}');
  }

  const labels = { app: "a" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const d = c.kind({ apiVersion: "apps/v1", kind: "Deployment", spec: { selector: { matchLabels: labels }, template } });
  const free = things(c, "Body", ANY);
  const types = [{ kind: "Deployment" }, { kind: "Other" }, { kind: null }, { kind: "" }, { apiVersion: null }, { apiVersion: "apps/v1beta2" }, { apiVersion: "apps/v9" }, { apiVersion: "extensions/v1beta1" }];
  for (const type of types) {
    for (const send of ["patch", "merge"] as const) {
      for (const sub of [undefined, "scale"]) d[send](`${JSON.stringify(type)} ${sub ?? ""}`, { ...type, spec: { replicas: 2 } }, { sub });
    }
  }

  const post = (spec: string) => {
    const body = `apiVersion: values-test.example.com/v1\nkind: Body\nmetadata: {name: y1}\nspec: ${spec}`;
    c.request(`YAML ${spec}`, "POST /apis/values-test.example.com/v1/namespaces/{ns}/bodys?dryRun=All", body, { contentType: "application/yaml" });
  };
  for (const spec of ["{v: !!binary aGk=}", "{v: !!binary a}", "{on: 1, 0x10: 2, 1.0: 3, 1.50: 4, 'y': 5, .inf: 6}", "{v: .inf}", "{v: -.Inf}", "{v: .nan}", "{v: '.inf'}", "{~: 1}"]) post(spec);
  for (const stamp of ["null", ""]) {
    free.apply(`creationTimestamp "${stamp}"`, { "metadata.creationTimestamp": stamp });
    free.absent().apply(`new with creationTimestamp "${stamp}"`, { "metadata.creationTimestamp": stamp, "spec.a": 1 }, { query: "dryRun=All" });
    free.create(`creationTimestamp "${stamp}"`, { "metadata.creationTimestamp": stamp });
    map.apply(`creationTimestamp "${stamp}"`, { "metadata.creationTimestamp": stamp });
  }

  const paths = [".spec.l[].h", ".spec.a}/{.spec.b", ".spec.l[?(@.h==one)].h", '.spec.l[?(@.h="one")].h', ".spec.l[?(@.n > 1)].h", ".spec.l[?(@.h == 'two')].n", ".spec.a word", ".spec.m", ".spec.l", ".spec.a"];
  const additionalPrinterColumns = paths.map((jsonPath, at) => ({ name: `c${at}`, type: "string", jsonPath }));
  const spec = { a: "x", b: "y", l: [{ h: "one", n: 1 }, { n: 2, h: "two" }], m: { z: 1, a: "<", 9: 1, 10: 1 } };
  things(c, "Column", { ...ANY, properties: { a: { type: "string", default: "x" } } }, { additionalPrinterColumns }).table("odd paths", { spec });

  const path = "paths[/apis/values-test.example.com/v1/namespaces/{namespace}/columns]";
  const only = ["post.operationId", "post.tags", "post.requestBody", "get.responses"].map((part) => `${path}.${part}`);
  c.request("OpenAPI v3", "GET /openapi/v3/apis/values-test.example.com/v1", undefined, { only, until: { [`${path}.get.x-kubernetes-action`]: "list" } });
});
