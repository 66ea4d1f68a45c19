/** Custom resources: pruning, defaults, CEL rules, ratcheting, subresources, versions, selectors and tables. */
import { cases, literal, long } from "../../src/cases.ts";
import { any, crd, int, list, mapList, object, ruled, text, version } from "./crd.ts";

export default cases({}, (c) => {
  const group = "resources.example.com";
  const short = { ...text, maxLength: 30 };
  const formats = "bsonobjectid uri email hostname ipv4 ipv6 cidr mac uuid uuid3 uuid4 uuid5 isbn isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte password date duration date-time datetime k8s-short-name k8s-long-name".split(" ");
  const spec = object({
    a: text, n: int, on: { type: "boolean" }, f: { type: "number" }, when: text, free: any, tags: list(text),
    small: { ...int, format: "int32" }, single: { type: "number", format: "float" },
    optional: { ...text, nullable: true },
    defaults: object({ a: { ...text, default: "a" }, b: { ...text, default: "b", nullable: true }, inner: object({ c: { ...int, default: 1 } }, { default: {} }), items: list({ ...text, default: "i" }), map: { type: "object", additionalProperties: { ...int, default: 2 } } }),
    mixed: { ...any, properties: { pruned: object({ a: text }) } },
    embedded: { ...any, "x-kubernetes-embedded-resource": true },
    ports: mapList({ name: short, port: ruled(int, "self >= oldSelf") }),
    set: list(text, { "x-kubernetes-list-type": "set" }),
    formats: object(Object.fromEntries(formats.map((format) => [format, { ...text, format }]))),
    range: ruled(object({ min: int, max: int }), { rule: "self.min <= self.max", messageExpression: "self.min > 1 ? 'large' : 'small'", reason: "FieldValueForbidden", fieldPath: ".min" }),
    reasons: ruled(int, { rule: "self != 1", reason: "FieldValueRequired" }, { rule: "self != 2", reason: "FieldValueDuplicate", message: "m" }, { rule: "self != 3", messageExpression: "''", message: "fallback" }, { rule: "self != 4", messageExpression: "'a\\nb'" }, { rule: "self != 0", messageExpression: "1 / self > 0 ? 'a' : 'b'" }),
    once: ruled(short, { rule: "!oldSelf.hasValue() ? self == 'first' : self != oldSelf.value()", optionalOldSelf: true }),
    typed: ruled(object({ d: { ...short, format: "duration" }, t: { ...short, format: "date-time" }, b: { ...short, format: "byte" }, s: { "x-kubernetes-int-or-string": true, maxLength: 9 } }), "!has(self.d) || self.d < duration('1h')", "!has(self.t) || self.t.getFullYear() == 2020", "!has(self.b) || size(self.b) == 1", "!has(self.s) || (type(self.s) == int ? self.s > 1 : self.s.endsWith('%'))"),
  });
  const schema = ruled(object({ spec, status: object({ n: int, selector: text, phase: { ...text, enum: ["A", "B"] } }), metadata: object({ name: { ...text, maxLength: 20 } }) }), "self.metadata.name != 'reserved'");
  const columns = [["string", ".spec.a"], ["integer", ".spec.n"], ["boolean", ".spec.on"], ["number", ".spec.f"], ["date", ".spec.when"], ["string", ".spec.tags"], ["string", ".spec.tags[*]"], ["string", ".spec.n"], ["integer", ".spec.f"], ["integer", ".spec.a"], ["string", '.spec.ports[?(@.name=="b")].port'], ["string", ".spec.free"], ["string", ".metadata.labels.a\\.b/c"]];
  const subresources = { status: {}, scale: { specReplicasPath: ".spec.n", statusReplicasPath: ".status.n", labelSelectorPath: ".status.selector" } };
  c.given(crd(group, "Thing", [
    version("v1", schema, { subresources, additionalPrinterColumns: columns.map(([type, jsonPath], i) => ({ name: `C${i}`, type, jsonPath })), selectableFields: [".spec.a", ".spec.n", ".spec.on"].map((jsonPath) => ({ jsonPath })) }),
    version("v2", object({ spec: object({ a: text, extra: { ...text, default: "e" } }), status: any }), { deprecated: true }),
    version("v3", any, { deprecated: true, deprecationWarning: "use v1" }),
    version("v4", any, { served: false }),
  ]));
  c.given(crd(group, "Global", [version("v1", any)], { scope: "Cluster" }));
  const loose = c.given(crd(group, "Old", [version("v1", object({ spec: any, status: any }), { subresources: { status: {} } })]));

  const t = c.kind({ apiVersion: `${group}/v1`, kind: "Thing", spec: {} });
  const s = t.at("spec");
  t.create("valid");
  t.create("status is dropped", { status: { n: 1 } });
  for (const mode of ["Ignore", "Warn", "Strict"]) t.create(`unknown fields, ${mode}`, { z: 1, "spec.z": 1, "metadata.z": 1, "spec.ports": [{ name: "a", z: 1 }], "spec.embedded": { apiVersion: "v1", kind: "A", metadata: { z: 1 } } }, { query: `fieldValidation=${mode}` });
  t.each("metadata.name", ["reserved", long(21), "A", "a.b", undefined]);
  t.each("metadata", [{ name: "a", labels: { a: 1 } }, { name: "a", labels: { "a b": "c d" } }, { name: "a", finalizers: ["plain", "a b"] }, { name: "a", generation: 7, creationTimestamp: null, annotations: {} }, { name: "a", ownerReferences: [{}] }, "a"]);
  t.each("kind", ["Other", "thing"]);
  t.each("apiVersion", [`${group}/v2`, "v1"]);
  t.each("spec", [null, [], undefined]);
  s.create("nulls", { a: null, optional: null, tags: [null], "free.a": null });
  s.each("defaults", [{}, { a: null, b: null, inner: null }, { a: "", inner: { c: 0 } }, { items: [null, "a"], map: { k: null } }]);
  s.create("pruning starts again below a preserved field", { mixed: { z: 1, pruned: { a: "a", z: 1 } } });
  s.each("embedded", [{}, { apiVersion: "v1", kind: "A" }, { apiVersion: "a/b/c", kind: "a b" }, { apiVersion: 1, kind: "" }, { apiVersion: "v1", kind: "A", metadata: { name: "a/b", namespace: "N", labels: { "": "" } } }, { apiVersion: "v1", kind: "A", metadata: { labels: 1 } }, { apiVersion: "v1", kind: "A", metadata: { generateName: "%", creationTimestamp: null } }]);
  s.each("n", [literal("1.0"), literal("1e2"), 1.5, "1", 2n ** 63n - 1n, literal("9223372036854775808")]);
  s.each("small", [2 ** 31 - 1, 2 ** 31, -(2 ** 31) - 1]);
  s.each("single", [1.5, 1e39]);
  s.each("ports", [[{ name: "a" }, { name: "a" }, { name: "a" }], [{}], [{}, {}], [1], [null]]);
  s.each("set", [["a", "b", "a", "b", "a"], [1, 1]]);
  const samples = ["", "a", "a.b", "A_b", "507f1f77bcf86cd799439011", "/a", "a b <a@b.c>", "010.1.1.1", "::ffff:1.2.3.4", "1.2.3.4/8", "00-11-22-33-44-55", "00000000000040008000000000000001", "0-306-40615-2", "9780306406157", "4111 1111 1111 1111", "123-45-6789", "#fff", "rgb(1, 2, 3)", "YQ==", "YQ", "2020-02-30", "2020-02-29", "3 weeks", "1.5h", "2020-01-02t03:04:05z", "2020-01-02T24:00:00Z", "2020-01-02T03:04:05"];
  for (const sample of samples) s.create(`every format with "${sample}"`, { formats: Object.fromEntries(formats.map((format) => [format, sample])) });
  s.each("range", [{ min: 2, max: 1 }, { min: 1 }, { min: "a", max: 1 }]);
  s.each("reasons", [0, 1, 2, 3, 4, 5]);
  s.each("once", ["first", "second"]);
  s.each("typed", [{ d: "2h", t: "2021-01-02T03:04:05Z", b: "YWI=", s: 1 }, { d: "1m", t: "2020-01-02T03:04:05Z", b: "YQ==", s: "1%" }, { d: "x" }, { s: "a" }, { s: true }]);
  t.create("as protobuf", {}, { accept: "application/vnd.kubernetes.protobuf" });

  const ports = s.using({ from: { ports: [{ name: "a", port: 2 }, { name: "b", port: 5 }], once: "first", n: 2 } });
  ports.update("transition rules follow keys", { ports: [{ name: "b", port: 4 }, { name: "c", port: 0 }, { name: "a", port: 2 }] });
  ports.update("a rule with optionalOldSelf is not ratcheted", { a: "a" });
  const next = ports.using({ from: { once: undefined }, fromStatus: { status: { n: 1, selector: "a=b" } } });
  next.update("the spec counts a generation", { a: "a" });
  next.update("labels and status do not", { "/metadata.labels.a": "b", "/status.n": 7 });
  next.update("without a resourceVersion", { "/metadata.resourceVersion": undefined });
  next.status("only the status is written", { a: "a", "/metadata.labels.a": "b", "/status.n": 7, "/status.z": 1 });
  next.status("an invalid status", { "/status.phase": "C", n: "x" });
  next.status("removed", { "/status": undefined });
  next.update("a bad selector and negative replicas", { n: -1 });
  next.status("negative replicas", { "/status.n": -1 });
  next.update("too many replicas", { n: 2 ** 31 });
  next.get("scale", { sub: "scale" });
  next.get("scale as a table", { sub: "scale", accept: "application/json;as=Table;v=v1;g=meta.k8s.io", only: ["columnDefinitions[*].name", "rows[0].cells[1]", "rows[0].cells[2]"] });
  const scale = (replicas: number, more = {}) => ({ apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "subject", ...more }, spec: { replicas } });
  next.put("scale", scale(3), { sub: "scale" });
  next.put("negative scale", scale(-1), { sub: "scale" });
  next.put("stale scale", scale(3, { resourceVersion: "1" }), { sub: "scale" });
  next.merge("scale to nothing", { spec: { replicas: null } }, { sub: "scale" });
  next.patch("scale", { spec: { replicas: 4 } }, { sub: "scale" });
  next.apply("scale", { "/": scale(4) }, { sub: "scale" });
  next.patch("not for custom resources", { spec: { a: "a" } });
  next.jsonPatch("an unknown field", [{ op: "add", path: "/spec/z", value: 1 }]);
  next.merge("kind", { kind: "Other" });
  next.merge("metadata of the wrong type", { metadata: { labels: 1 } });
  next.apply("a list by keys", { ports: [{ name: "c", port: 1 }, { name: "a", port: 2 }], set: ["a"] });
  next.apply("a conflict in an item", { ports: [{ name: "a", port: 3 }] });
  next.apply("status", { "/status.phase": "A", a: "a" }, { sub: "status" });
  t.get("scale without replicas", { sub: "scale" });
  t.merge("scale without replicas", { metadata: { labels: { a: "b" } } }, { sub: "scale" });
  t.get("an unknown subresource", { sub: "other" });
  t.table("empty");
  const full = { a: "a", n: 2, on: true, f: 1.5, when: "2020-01-02T03:04:05Z", tags: ["x", "y"], ports: [{ name: "b", port: 1 }], free: { k: [1] }, "/metadata.labels[a.b/c]": "d" };
  s.table("a bad date", { when: "soon" });
  s.table("full", full);
  const selected = s.using({ from: full });
  for (const selector of ["spec.a=a", "spec.a!=a", "spec.a=", "spec.n=2", "spec.n=02", "spec.on=true,spec.a==a", "spec.f=1.5", "metadata.namespace=x"]) selected.list(`fieldSelector=${selector}`);
  for (const other of ["v2", "v3", "v4", "v5"]) c.request(`get as ${other}`, `GET /apis/${group}/${other}/namespaces/{ns}/things/subject`);
  c.request("a selectable field of another version", `GET /apis/${group}/v2/namespaces/{ns}/things?fieldSelector=spec.a=a`);
  c.request("default columns", `GET /apis/${group}/v2/namespaces/{ns}/things`, undefined, { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" });
  c.request("no status in this version", `GET /apis/${group}/v1/globals/subject/status`);
  c.request("without its namespace", `GET /apis/${group}/v1/things/subject`);
  c.request("discovery of the group", `GET /apis/${group}`);
  c.request("discovery of a version", `GET /apis/${group}/v2`);
  t.delete("plain");
  t.delete("with a finalizer", undefined, { from: { "metadata.finalizers": ["a.b/c"] } });
  t.delete("in the foreground", { propagationPolicy: "Foreground" });
  const second = c.kind({ apiVersion: `${group}/v2`, kind: "Thing", metadata: { name: "second" }, spec: { a: "a" }, status: { n: 1, z: 1 } }).absent();
  second.create("in another version than the stored one");
  second.update("its status is part of the object", { "status.n": 2 });
  c.request("read as stored", `GET /apis/${group}/v1/namespaces/{ns}/things/second`);

  const global = c.kind({ apiVersion: `${group}/v1`, kind: "Global", top: 1 });
  global.create("with a namespace", { "metadata.namespace": "n" });
  global.update("any top-level field counts a generation", { status: 1 });
  global.list("fieldSelector=metadata.namespace=");
  c.request("cluster-scoped in a namespace", `GET /apis/${group}/v1/namespaces/{ns}/globals`);

  const old = c.given({ apiVersion: `${group}/v1`, kind: "Old", spec: { a: "long", keyed: [{ name: "a", v: 9 }], atomic: [9], set: ["a", "a"], rule: 9, gone: 1, all: 9 }, status: { n: 9 } });
  const low = { ...int, maximum: 5 };
  const strict = object({ a: { ...text, maxLength: 2 }, b: text, needed: text, keyed: mapList({ name: text, v: low }), atomic: list(low), set: list(text, { "x-kubernetes-list-type": "set" }), rule: ruled(int, "self < 5"), all: { ...int, allOf: [{ maximum: 5 }] }, added: { ...text, default: "d" } });
  loose.update("a stricter schema", { "spec.versions[0].schema.openAPIV3Schema": object({ spec: strict, status: object({ n: low, m: int }) }) }, { quiet: true });
  old.get("read with the new schema", { until: { "spec.added": "d" } });
  const kept = old.using({ query: "dryRun=All" });
  kept.update("other fields", { "spec.b": "b" });
  kept.update("still invalid, but changed", { "spec.a": "longer", "spec.rule": 8, "spec.all": 8 });
  kept.update("a new item beside an invalid one", { "spec.keyed[+]": { name: "b", v: 1 }, "spec.atomic[+]": 1 });
  kept.update("another duplicate", { "spec.set[+]": "a" });
  kept.status("other fields", { "status.m": 1 });
  kept.status("still invalid, but changed", { "status.n": 8 });
});
