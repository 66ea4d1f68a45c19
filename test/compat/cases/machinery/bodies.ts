/** How the body and the options of a create or an update are read. */
import { cases, literal, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const map = c.kind({ apiVersion: "v1", kind: "ConfigMap" });
  const post = "POST /api/v1/namespaces/{ns}/configmaps?dryRun=All";
  const named = '"metadata":{"name":"a"}';
  for (const text of ["", " ", "null", "[]", "1", '"a"', "{", "{}", `{${named}}`, `{${named}} x`, `{${named},}`, `{${named},"data":{"a":"1","a":"2"}}`, `{${named},"data":{"a":"1"},"data":{"b":"2"}}`, `{${named},"Data":{"a":"1"}}`, `{${named},"KIND":"Secret"}`, `{${named},"data":{"a":"\\u0000\\ud83d"}}`, `{${named},"data":{"a":null}}`, `{${named},"binaryData":{"a":"YQ"}}`, `{${named},"binaryData":{"a":"Y\\nQ=="}}`, `{${named},"immutable":"true"}`]) {
    c.request(`the text ${text}`, post, text);
    c.request(`strictly, the text ${text}`, `${post}&fieldValidation=Strict`, text);
  }
  for (const text of ["metadata: {name: a}", "---\nmetadata: {name: a}\n...\n", "metadata: {name: a}\ndata: {a: 1}", "metadata: {name: a}\ndata: {1: a, true: b}", "metadata: {name: a}\nimmutable: on", "metadata: &m {name: a}\ndata: {<<: *m}", "metadata: {name: a}\nz: 1\nz: 2", "metadata: {name: a}\ndata:\n  a: |+\n    b\n\n  c: 2020-01-02", "metadata:\n\tname: a", "# nothing"]) c.request(`the YAML ${JSON.stringify(text)}`, post, text, { contentType: "application/yaml" });
  for (const contentType of ["", "text/plain", "application/json; charset=utf-8", "APPLICATION/JSON", "application/json;", "application/x-www-form-urlencoded", "application/vnd.kubernetes.protobuf", "application/merge-patch+json", "application/cbor"]) map.create(`as "${contentType}"`, {}, { contentType });
  map.each("kind", [undefined, "", "Secret", "Other", "ConfigMapList", 1]);
  map.each("apiVersion", [undefined, "/v1", "v2", "apps/v1", "a/b/c"]);
  map.each("metadata.namespace", ["", "other", c.namespace]);
  map.each("metadata.resourceVersion", ["1", "0", "x"]);
  map.each("metadata.generation", [5, -1, 1.5, literal("1.0"), literal("1e1"), literal("9223372036854775808")]);
  map.each("metadata.creationTimestamp", ["2020-01-02T03:04:05Z", "2020-01-02", "", 1]);
  map.create("fields of the server", { "metadata.uid": "x", "metadata.selfLink": "/a", "metadata.deletionTimestamp": "2020-01-02T03:04:05Z", "metadata.deletionGracePeriodSeconds": 1 });
  map.with({ "metadata.name": undefined }).each("metadata.generateName", ["a-", "a.", "A", long(100), long(254), ""]);
  for (const query of ["dryRun=Some", "fieldValidation=strict", "fieldManager=%01", `fieldManager=${long(129)}`, "force=true"]) map.create(query, {}, { query });
  c.request("in a namespace that does not exist", "POST /api/v1/namespaces/none/configmaps", map.base);
  c.request("without a namespace", "POST /api/v1/configmaps", map.base);
  c.request("to a name", "POST /api/v1/namespaces/{ns}/configmaps/subject", map.base);
  c.request("put of a collection", "PUT /api/v1/namespaces/{ns}/configmaps", map.base);
  c.request("put of nothing", "PUT /api/v1/namespaces/{ns}/configmaps/subject", map.base);
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease" };
  for (const metadata of [{}, { resourceVersion: "5" }, { uid: "x" }]) c.request(`put creates a lease with ${JSON.stringify(metadata)}`, "PUT /apis/coordination.k8s.io/v1/namespaces/{ns}/leases/a?dryRun=All", { ...lease, metadata: { name: "a", ...metadata } });
  for (const changes of [{ name: "other" }, { name: undefined }, { namespace: "other" }, { namespace: undefined }, { uid: "x" }, { uid: undefined }, { resourceVersion: "1" }, { resourceVersion: "0" }, { resourceVersion: "x" }, { resourceVersion: undefined }, { generation: 9 }, { creationTimestamp: "2020-01-02T03:04:05Z" }, { selfLink: "/a" }]) map.at("metadata").update("", changes);
  map.live().create("twice");
});
