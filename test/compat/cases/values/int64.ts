/** Integers beyond 2^53 and other numbers, in built-in kinds and custom resources. */
import { cases, literal } from "../../src/cases.ts";
import { ANY, things } from "./things.ts";

const [N, MAX, MIN] = [1700000000123456789n, 2n ** 63n - 1n, -(2n ** 63n)];
const EDGES = [2n ** 53n - 1n, 2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, N, MAX, MIN, MAX + 1n, MIN - 2000n, 10n ** 20n];
const FLOATS = ["1.0", "1e3", "1.5", "1e18", "1e19", "1e400"].map(literal);

export default cases({}, (c) => {
  const revision = c.kind({ apiVersion: "apps/v1", kind: "ControllerRevision", revision: 1, data: { id: N } });
  revision.each("revision", [...EDGES, ...FLOATS]);
  revision.create("as protobuf", { revision: N }, { protobuf: true });
  revision.update("by one", { revision: N + 1n }, { from: { revision: N } });
  revision.update("immutable data by one", { "data.id": N + 1n });
  revision.patch("", { revision: N });
  revision.patch("whole float", { revision: literal("2.0") });
  revision.merge("", { revision: MAX });
  revision.merge("whole float", { revision: literal("2.0") });
  revision.jsonPatch("whole float", [{ op: "replace", path: "/revision", value: literal("2e0") }]);
  revision.jsonPatch("copy", [{ op: "test", path: "/data/id", value: N }, { op: "copy", from: "/data/id", path: "/revision" }]);
  revision.jsonPatch("test of a neighbour", [{ op: "test", path: "/data/id", value: N + 1n }]);
  revision.apply("forced", { revision: N }, { force: true });
  revision.table("", { revision: N });
  const lease = c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec: {} });
  lease.each("spec.leaseTransitions", [N, literal("1.0")]);
  lease.create("for a string", { "spec.holderIdentity": N });
  const quota = c.kind({ apiVersion: "v1", kind: "ResourceQuota", spec: {} });
  quota.each("spec.hard.memory", [N, literal("2.0"), literal("0.5")]);
  const pod = c.kind({ apiVersion: "v1", kind: "Pod", spec: { automountServiceAccountToken: false, containers: [{ name: "c", image: "i" }] } }).at("spec");
  pod.each("terminationGracePeriodSeconds", [MAX, MIN]);
  pod.each("activeDeadlineSeconds", [N]);
  pod.each("securityContext.runAsUser", [N]);
  pod.create("toleration", { tolerations: [{ key: "a", operator: "Exists", effect: "NoExecute", tolerationSeconds: N }] });

  const free = things(c, "Free", ANY, {
    additionalPrinterColumns: ["integer", "number", "string"].map((type) => ({ name: type, type, jsonPath: ".spec.n" })),
  });
  free.each("spec.n", [...EDGES, ...FLOATS]);
  free.update("by one", { "spec.n": N + 1n }, { from: { "spec.n": N } });
  free.merge("another field", { spec: { m: 1 } }, { from: { "spec.n": N } });
  free.apply("conflict by one", { "spec.n": N + 1n }, { from: { "spec.n": N } });
  free.apply("the same value", { "spec.n": N }, { from: { "spec.n": N } });
  for (const n of [N, 1500000.5]) free.table(`${n}`, { "spec.n": n });
  const yaml = `apiVersion: values-test.example.com/v1\nkind: Free\nmetadata: {name: y1}\nspec: {a: ${N}, b: ${MIN}, c: 0x7fffffffffffffff, d: 1e18, e: 0777777777777777777777}`;
  c.request("YAML", "POST /apis/values-test.example.com/v1/namespaces/{ns}/frees?dryRun=All", yaml, { contentType: "application/yaml" });

  const integer = (more = {}) => ({ type: "integer", ...more });
  const keyed = { type: "object", required: ["a", "b"], properties: { a: integer(), b: integer() } };
  const properties = {
    plain: integer(),
    small: integer({ format: "int32" }),
    max: integer({ maximum: 2n ** 53n }),
    min: integer({ minimum: 2n ** 60n, exclusiveMinimum: true }),
    top: integer({ format: "int64", maximum: MAX }),
    wide: integer({ format: "int32", maximum: 2 ** 32 }),
    half: integer({ minimum: 0.5 }),
    odd: integer({ multipleOf: 2 }),
    choice: integer({ enum: [N] }),
    filled: integer({ default: N }),
    real: { type: "number", minimum: 0.5, maximum: 2e6 },
    single: { type: "number", format: "float" },
    either: { "x-kubernetes-int-or-string": true },
    text: { type: "string", maxLength: MAX },
    set: { type: "array", maxItems: MAX, "x-kubernetes-list-type": "set", items: integer() },
    map: { type: "array", maxItems: 5, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["a", "b"], items: keyed, "x-kubernetes-validations": [{ rule: "self == oldSelf" }] },
    ruled: integer({ "x-kubernetes-validations": [{ rule: `self - 1 == ${N - 1n}`, messageExpression: "'not %d'.format([self])" }] }),
  };
  const typed = things(c, "Typed", { type: "object", properties }, { selectableFields: [{ jsonPath: ".spec.plain" }] }).at("spec");
  typed.each("plain", [MAX, MIN, MAX + 1n, ...FLOATS]);
  typed.each("small", [N, 2 ** 31, -(2 ** 31)]);
  typed.each("max", [2n ** 53n, 2n ** 53n + 1n]);
  typed.each("min", [2n ** 60n, 2n ** 60n + 1n]);
  for (const name of ["top", "wide", "half"]) typed.each(name, [1]);
  for (const name of ["odd", "choice", "ruled"]) typed.each(name, [N, N + 1n]);
  typed.each("real", [0, 0.25, N, 2000000.5]);
  typed.each("single", [N, 1e39]);
  for (const name of ["either", "text"]) typed.each(name, [N, "a"]);
  typed.each("set", [[N, N + 1n], [N, N]]);
  typed.update("keys differ by one", { map: [{ a: N + 1n, b: 1 }] }, { from: { map: [{ a: N, b: 1 }] } });
  typed.apply("keys in managed fields", { set: [N + 1n, N, 5] });
  const stored = typed.with({ plain: N });
  for (const n of [N, N + 1n]) stored.list(`fieldSelector=spec.plain=${n}`);

  const name = "values-int64";
  const rules = [{ apiGroups: ["apps"], apiVersions: ["v1"], operations: ["CREATE"], resources: ["controllerrevisions"] }];
  const matchConstraints = { resourceRules: rules, objectSelector: { matchLabels: { policy: name } } };
  const mutations = [
    { patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object{revision: object.revision + 1}" } },
    { patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/metadata/labels/seen', value: string(object.revision)}]" } },
  ];
  const apiVersion = "admissionregistration.k8s.io/v1";
  c.given({ apiVersion, kind: "MutatingAdmissionPolicy", metadata: { name }, spec: { matchConstraints, reinvocationPolicy: "Never", mutations } });
  c.given({ apiVersion, kind: "MutatingAdmissionPolicyBinding", metadata: { name }, spec: { policyName: name } });
  revision.create("mutated by a policy", { revision: N, "metadata.labels.policy": name }, { until: { revision: N + 1n } });
});
