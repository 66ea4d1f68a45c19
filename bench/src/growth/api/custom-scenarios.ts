/** Scenarios with CRDs: large definitions, and custom resources with long lists and maps. */
import {
  type Call,
  dryRun,
  mapOf,
  NAMESPACE,
  type Plan,
  patch,
  post,
  type Scenario,
  times,
} from "./scenario.ts";

const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const STRING = { type: "string", maxLength: 20 };

const objectOf = (properties: object, more = {}) => ({ type: "object", properties, ...more });
const listOf = (items: object, more = {}) => ({ type: "array", items, ...more });
const ruleOf = (rule: string) => ({ "x-kubernetes-validations": [{ rule }] });

function definitionOf(name: string, spec: object, versions = 1): object {
  const schema = { openAPIV3Schema: objectOf({ spec }) };
  return {
    metadata: { name: `things.${name}.io` },
    spec: {
      group: `${name}.io`,
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: times(versions, (i) => ({ name: `v${i + 1}`, served: true, storage: i === 0, schema })),
    },
  };
}

const thingsOf = (name: string) => `/apis/${name}.io/v1/namespaces/${NAMESPACE}/things`;
const thingOf = (name: string, spec: unknown) => ({
  apiVersion: `${name}.io/v1`,
  kind: "Thing",
  metadata: { name },
  spec,
});

const KEYED = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] };
const keyed = (more = {}, value: object = { type: "integer" }) =>
  listOf(objectOf({ name: STRING, value }, { required: ["name"], ...more }), KEYED);
const named = (count: number, value: unknown = 1) => times(count, (i) => ({ name: `a${i}`, value }));

type Spec = (items: number) => unknown;

/** The schema of `spec`, a valid one, and an invalid one. */
const SHAPES: Record<string, [schema: object, valid: Spec, invalid: Spec]> = {
  "set list": [
    listOf(STRING, { "x-kubernetes-list-type": "set" }),
    (n) => times(n, (i) => `a${i}`),
    (n) => times(n, (i) => `a${i >> 1}`),
  ],
  "map list": [keyed(), named, (n) => named(n, "a")],
  "atomic list": [listOf({ type: "integer" }), (n) => times(n, () => 0), (n) => times(n, () => "")],
  map: [
    { type: "object", additionalProperties: { ...STRING, pattern: "^a+$" } },
    (n) => mapOf(n, () => "a"),
    (n) => mapOf(n, () => "b"),
  ],
  defaults: [
    listOf(objectOf({ a: { ...STRING, default: "a" } })),
    (n) => times(n, () => ({})),
    (n) => times(n, () => ({ b: 1 })),
  ],
  "free JSON": [
    { type: "object", "x-kubernetes-preserve-unknown-fields": true },
    (n) => mapOf(n, () => ({ a: [] })),
    (n) => times(n, () => ({})),
  ],
  "embedded objects": [
    listOf({
      type: "object",
      "x-kubernetes-embedded-resource": true,
      "x-kubernetes-preserve-unknown-fields": true,
    }),
    (n) => times(n, (i) => ({ apiVersion: "v1", kind: "A", metadata: { name: `a${i}` } })),
    (n) => times(n, () => ({})),
  ],
  "CEL rule on each item": [keyed(ruleOf("self.value > 0")), named, (n) => named(n, 0)],
  "CEL transition rule": [
    keyed({}, { type: "integer", ...ruleOf("self >= oldSelf") }),
    named,
    (n) => named(n, 0),
  ],
  "CEL rule on the list": [{ ...keyed(), ...ruleOf("self.all(a, a.value > 0)") }, named, (n) => named(n, 0)],
};

function* resourceScenarios(): Iterable<Scenario> {
  for (const [shape, [schema, valid, invalid]] of Object.entries(SHAPES)) {
    const reversed: Spec = (n) => {
      const spec = valid(n);
      return Array.isArray(spec) ? spec.reverse() : spec;
    };
    const verbs: Record<string, (n: number, name: string, path: string) => Call> = {
      "create valid": (n, name) =>
        post(thingsOf(name), { ...thingOf(name, valid(n)), metadata: { name: "new" } }),
      "create invalid": (n, name) =>
        post(thingsOf(name), { ...thingOf(name, invalid(n)), metadata: { name: "new" } }),
      "merge-patch valid": (n, _, path) => patch("merge", path, { spec: reversed(n) }),
      "merge-patch invalid": (n, _, path) => patch("merge", path, { spec: invalid(n) }),
      "apply valid": (n, name, path) =>
        patch("apply", `${path}?fieldManager=a&force=true`, thingOf(name, reversed(n))),
      "apply invalid": (n, name, path) => patch("apply", `${path}?fieldManager=a`, thingOf(name, invalid(n))),
    };
    for (const [verb, callOf] of Object.entries(verbs)) {
      const isCreate = verb.startsWith("create");
      const plan = (n: number, name: string): Plan => ({
        setUp: [
          post(CRDS, definitionOf(name, schema)),
          post(thingsOf(name), thingOf(name, valid(isCreate ? 1 : n))),
        ],
        call: dryRun(callOf(n, name, `${thingsOf(name)}/${name}`)),
      });
      yield { name: `custom ${shape} ${verb}`, group: `${shape} ${isCreate}`, plan };
    }
  }
}

const DEFINITIONS: Record<string, (items: number, name: string) => object> = {
  properties: (n, name) => definitionOf(name, objectOf(mapOf(n, () => STRING))),
  defaults: (n, name) => definitionOf(name, objectOf(mapOf(n, () => ({ type: "string", default: "a" })))),
  "CEL rules": (n, name) =>
    definitionOf(name, objectOf(mapOf(n, (i) => ({ type: "integer", ...ruleOf(`self < ${i + 2}`) })))),
  patterns: (n, name) =>
    definitionOf(name, objectOf(mapOf(n, (i) => ({ type: "string", pattern: `^a${i}[a-z]*$` })))),
  versions: (n, name) => definitionOf(name, objectOf({}), n),
};

function* definitionScenarios(): Iterable<Scenario> {
  for (const [what, definition] of Object.entries(DEFINITIONS)) {
    const setUp = (n: number, name: string) => [
      post(CRDS, definition(n, name)),
      post(thingsOf(name), thingOf(name, {})),
    ];
    const calls: Record<string, (name: string) => Call> = {
      "add a label": (name) =>
        patch("merge", `${CRDS}/things.${name}.io`, { metadata: { labels: { a: "b" } } }),
      discovery: () => ({ method: "GET", path: "/apis" }),
      openapi: (name) => ({ method: "GET", path: `/openapi/v3/apis/${name}.io/v1` }),
    };
    yield {
      name: `crd ${what} create`,
      plan: (n, name) => ({ call: dryRun(post(CRDS, definition(n, name))) }),
    };
    for (const [verb, callOf] of Object.entries(calls)) {
      yield {
        name: `crd ${what} ${verb}`,
        group: `crd ${what}`,
        plan: (n, name) => ({ setUp: setUp(n, name), call: callOf(name) }),
      };
    }
  }
}

/** Named `custom <shape> <verb> <variant>` and `crd <part> <verb>`. */
export function* customScenarios(): Iterable<Scenario> {
  yield* resourceScenarios();
  yield* definitionScenarios();
}
