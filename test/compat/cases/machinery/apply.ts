/** Server-side apply and managedFields. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const base = c.kind({ apiVersion: "v1", kind: "ConfigMap", data: { a: "1" } });
  base.apply("the same value is shared", { "data.a": "1" });
  base.apply("another value conflicts", { "data.a": "2" });
  base.apply("forced", { "data.a": "2" }, { force: true });
  base.apply("without a manager", {}, { manager: "" });
  for (const changes of [{}, { data: null }, { data: {} }, { "data.a": null }, { "data.a": 1 }, { z: 1 }, { kind: undefined }, { kind: "Secret" }, { apiVersion: undefined }, { apiVersion: "v2" }, { metadata: undefined }, { "metadata.name": "other" }, { "metadata.namespace": "other" }, { "metadata.uid": "x" }, { "metadata.resourceVersion": "1" }, { "metadata.managedFields": [] }, { "metadata.managedFields": [{}] }, { "metadata.creationTimestamp": null }, { "metadata.generation": 3 }, { "metadata.finalizers": ["a.b/c", "a.b/c"] }, { "metadata.ownerReferences": [{ name: "a" }] }]) base.apply("", changes);
  const yaml = { contentType: "application/apply-patch+yaml", manager: "applier" };
  const head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: subject}\n";
  for (const text of [`${head}data: {b: &x c, d: *x}`, `${head}data: {b: c, b: d}`, `${head}data: {b: yes}`, `${head}data: [`, "", "[]", "a"]) base.merge(JSON.stringify(text), text, yaml);
  base.merge("a key twice, strictly", `${head}data: {b: c, b: d}`, { ...yaml, query: "fieldValidation=Strict" });
  const entry = { manager: "m", operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:data": { "f:a": {} } } };
  for (const managedFields of [[], [{}], [{}, {}], undefined, [entry], [entry, entry], [{ ...entry, operation: "Other" }], [{ ...entry, fieldsType: "" }], [{ ...entry, apiVersion: "" }], [{ ...entry, apiVersion: "v9" }], [{ ...entry, fieldsV1: { "x:y": {} } }], [{ ...entry, fieldsV1: { bad: {} } }], [{ ...entry, manager: "a\nb" }], [{ ...entry, fieldsV1: undefined }]]) {
    base.update("", { "metadata.managedFields": managedFields, "data.b": "2" });
    base.create("", { "metadata.managedFields": managedFields });
  }
  base.create("the manager is the user agent's first word", {}, { headers: { "user-agent": "tool/v1 (a b)" } });
  base.create("a named manager", {}, { manager: "named" });

  const map = base.absent();
  map.apply("with a uid, of nothing", { "metadata.uid": "x" }, { manager: "one" });
  map.apply("creates", { data: { a: "1", b: "2" }, "metadata.finalizers": ["a.b/one"] }, { manager: "one" });
  map.apply("a second manager", { data: { b: "2", c: "3" }, "metadata.finalizers": ["a.b/two"] }, { manager: "two" });
  map.apply("conflicts with both", { data: { a: "x", b: "x", c: "x" } }, { manager: "three" });
  map.apply("a shared field stays", { "data.a": "1" }, { manager: "one" });
  map.update("an update takes a field", { "data.c": "4" }, { manager: "two" });
  map.apply("conflicts with its own update", { "data.c": "3" }, { manager: "two" });
  map.apply("gives up all", {}, { manager: "two" });
  map.update("managedFields are cleared", { "metadata.managedFields": [{}] });
  map.update("and not tracked", { "data.d": "5" });
  map.apply("until the first apply", { "data.d": "6" });
  const lastApplied = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "subject" }, data: { a: "1" } });
  const client = base.using({ from: { "metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]": lastApplied, "data.b": "2" }, manager: "kubectl" });
  client.apply("kubectl takes what it applied client-side", { "data.a": "2" });
  client.apply("but nothing else", { "data.b": "3" });

  const labels = { app: "a" };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers: [{ name: "a", image: "i", args: ["x"], ports: [{ containerPort: 80 }] }] } } };
  const d = c.kind({ apiVersion: "apps/v1", kind: "Deployment" }).absent();
  const pod = d.at("spec.template.spec");
  d.apply("status of nothing", { "status.replicas": 1 }, { sub: "status" });
  d.apply("creates, without status", { spec, "status.replicas": 1 }, { manager: "one" });
  pod.apply("a key's default is the same item", { containers: [{ name: "a", ports: [{ containerPort: 80, protocol: "TCP", name: "http" }] }] }, { manager: "two" });
  pod.apply("an atomic list", { containers: [{ name: "a", args: ["x", "y"] }] }, { manager: "two" });
  pod.apply("an item without its key", { containers: [{ image: "i" }] }, { manager: "two" });
  pod.apply("an item twice", { containers: [{ name: "b", image: "i" }, { name: "b", image: "j" }] }, { manager: "two" });
  pod.apply("a new item first", { containers: [{ name: "b", image: "i", resources: { limits: { cpu: 0.5 } } }, { name: "a" }] }, { manager: "two" });
  d.apply("an atomic struct", { "spec.selector": {} }, { manager: "two" });
  d.apply("status, without spec", { "spec.replicas": 9, "status.replicas": 1, "metadata.annotations.a": "b" }, { sub: "status", manager: "three" });
  const scale = { apiVersion: "autoscaling/v1", kind: "Scale", "spec.replicas": 4 };
  d.apply("scale conflicts", scale, { sub: "scale", manager: "scaler" });
  d.apply("scale forced", scale, { sub: "scale", manager: "scaler", force: true });
  d.apply("conflicts with the scale", { spec }, { manager: "one" });
  pod.update("duplicate keys by an update", { "containers[0].env": [{ name: "A", value: "1" }, { name: "A", value: "2" }] });
  pod.apply("over duplicate keys", { containers: [{ name: "b", image: "i", env: [{ name: "A", value: "3" }] }] }, { manager: "two", force: true });
  d.get("at the end");
});
