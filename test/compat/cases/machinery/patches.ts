/** JSON patch, merge patch and strategic merge patch. */
import { cases, long, times } from "../../src/cases.ts";

export default cases({}, (c) => {
  const map = c.kind({ apiVersion: "v1", kind: "ConfigMap", metadata: { labels: { "a.b/c": "d" }, finalizers: ["a.b/one", "a.b/two"] }, data: { a: "1", b: "2" } });
  const operations = [
    { op: "add", path: "/data/c", value: "3" }, { op: "add", path: "/data/c" }, { op: "add", path: "/data/c", value: null }, { op: "add", path: "/data/c", value: 1 }, { op: "add", path: "/z/y", value: 1 }, { op: "add", path: "/z", value: 1 },
    ...["-", "0", "2", "3", "-1", "-3", "-4", "01", "x"].map((index) => ({ op: "add", path: `/metadata/finalizers/${index}`, value: "a.b/new" })),
    ...["-", "1", "2", "-1"].map((index) => ({ op: "remove", path: `/metadata/finalizers/${index}` })),
    { op: "remove", path: "/data/z" }, { op: "remove", path: "/metadata/labels/a.b~1c" }, { op: "remove", path: "" }, { op: "remove", path: "/metadata" }, { op: "remove", path: "/kind" }, { op: "remove", path: "/metadata/resourceVersion" },
    { op: "replace", path: "/data/z", value: "1" }, { op: "replace", path: "data/a", value: "x" }, { op: "replace", path: "", value: {} }, { op: "replace", path: "/metadata/name", value: "other" }, { op: "replace", path: "/metadata/uid", value: "x" }, { op: "replace", path: "/metadata/resourceVersion", value: "1" }, { op: "replace", path: "/apiVersion", value: "v2" },
    { op: "move", from: "/data/a", path: "/data/c" }, { op: "move", from: "/data/z", path: "/data/c" }, { op: "move", from: "/data", path: "/data/c" }, { op: "move", path: "/data/c" },
    { op: "copy", from: "/data", path: "/metadata/annotations" }, { op: "copy", from: "/data/z", path: "/data/c" },
    { op: "test", path: "/data/a", value: "1" }, { op: "test", path: "/data/a", value: 1 }, { op: "test", path: "/data/z", value: null }, { op: "test", path: "/data/z" }, { op: "test", path: "/z/y", value: null }, { op: "test", path: "/data", value: { b: "2", a: "1" } },
    { op: "other", path: "/data" }, { path: "/data" }, { op: "add", value: 1 }, null, 1,
  ];
  for (const operation of operations) map.jsonPatch("", [operation]);
  for (const body of ["[]", "{}", "", "[", "null"]) map.jsonPatch(`the text ${body}`, body);
  map.jsonPatch("too many operations", times(10001, () => ({ op: "test", path: "/data/a", value: "1" })));
  const bodies = [{}, { data: { a: null, c: "3" } }, { data: null }, { data: { a: 1 } }, { data: [] }, { metadata: null }, { metadata: { finalizers: ["a.b/new"] } }, { metadata: { finalizers: [null] } }, { metadata: { name: "other" } }, { metadata: { namespace: "other" } }, { metadata: { resourceVersion: "1" } }, { metadata: { uid: "x" } }, { metadata: { creationTimestamp: null, generation: 5 } }, { kind: "Secret" }, { kind: null }, { z: { y: null } }, { Data: { a: "x" } }, "[]", "1", "", "{", "null", '{"data":{"a":"x","a":"y"}}'];
  for (const body of bodies) for (const how of ["merge", "patch"] as const) map[how]("", body);
  for (const mode of ["Strict", "Ignore", "Other"]) map.merge(`an unknown field, ${mode}`, { z: 1 }, { query: `fieldValidation=${mode}` });
  map.merge("force", {}, { force: true });
  map.merge("a long manager", {}, { manager: long(129) });
  map.merge("as JSON", {}, { contentType: "application/json" });
  map.merge("with a charset", { data: { a: "x" } }, { contentType: "application/merge-patch+json; charset=utf-8" });
  c.request("patch of nothing", "PATCH /api/v1/namespaces/{ns}/configmaps/none", {}, { contentType: "application/merge-patch+json" });
  c.request("patch of a collection", "PATCH /api/v1/namespaces/{ns}/configmaps", {}, { contentType: "application/merge-patch+json" });
  for (const data of [{ $patch: "replace", c: "3" }, { $patch: "delete" }, { $patch: "merge" }, { $patch: "other" }, { $retainKeys: ["a"] }, { $retainKeys: ["a"], b: "3" }, { $retainKeys: "a" }]) map.patch("", { data });
  for (const metadata of [{ "$deleteFromPrimitiveList/finalizers": ["a.b/one"] }, { "$deleteFromPrimitiveList/finalizers": "a" }, { "$setElementOrder/finalizers": ["a.b/two", "a.b/one"] }, { "$setElementOrder/finalizers": ["a.b/new", "a.b/one"], finalizers: ["a.b/new"] }, { "$setElementOrder/finalizers": ["a.b/one"], finalizers: ["a.b/new"] }, { finalizers: [] }, { finalizers: ["a.b/two", "a.b/two"] }, { "$other/finalizers": [] }]) map.patch("", { metadata });
  map.patch("delete of the root", { $patch: "delete" });

  const containers = ["a", "b", "c"].map((name) => ({ name, image: "i", args: ["x"], ports: [{ containerPort: 53 }, { containerPort: 53, protocol: "UDP" }] }));
  const template = c.kind({ apiVersion: "v1", kind: "PodTemplate", template: { spec: { containers, volumes: [{ name: "v", emptyDir: {} }], tolerations: [{ key: "a", operator: "Exists" }] } } }).using({ only: ["template.spec"] });
  const order = (...names: string[]) => ({ "$setElementOrder/containers": names.map((name) => ({ name })) });
  const specs = [
    { containers: [{ name: "d", image: "i" }, { name: "b", image: "j" }] }, { containers: [{ name: "c" }, { name: "a" }] }, { containers: [{ image: "j" }] }, { containers: [{ name: "b", $patch: "delete" }] }, { containers: [{ name: "z", $patch: "delete" }] }, { containers: [{ $patch: "delete" }] },
    { containers: [{ $patch: "replace" }, { name: "d", image: "i" }] }, { containers: [{ name: "a", $patch: "replace", image: "j" }] }, { containers: [{ $patch: "merge" }] }, { containers: [{ name: "a", image: "j" }, { name: "a", image: "k" }] }, { containers: ["a"] }, { containers: [[]] }, { containers: {} }, { containers: [{ name: 1 }] },
    { containers: [{ name: "a", args: ["y"], ports: [{ containerPort: 53, name: "dns" }] }] }, { containers: [{ name: "a", ports: [{ containerPort: 53, $patch: "delete" }] }] }, { containers: [{ name: "d", image: "i", args: null, env: [{ name: "A", $patch: "delete" }] }] },
    order("c", "b", "a"), order("c", "a"), order("z"), order(), { ...order("d", "a"), containers: [{ name: "d", image: "i" }] }, { ...order("a", "b"), containers: [{ name: "b" }, { name: "a" }] }, { ...order("c", "a"), containers: [{ name: "b", $patch: "delete" }] },
    { volumes: [{ name: "v", secret: { secretName: "s" } }] }, { volumes: [{ name: "v", $retainKeys: ["name", "secret"], secret: { secretName: "s" } }] }, { tolerations: [{ key: "b", operator: "Exists" }] }, { tolerations: [{ $patch: "replace" }] }, { affinity: { $patch: "delete" } }, { affinity: { nodeAffinity: null } }, { initContainers: [{ name: "z", $patch: "delete" }] }, { z: [{ a: 1 }] },
  ];
  for (const spec of specs) template.patch(JSON.stringify(spec), { template: { spec } });
});
