import { CustomDefinition, compileJsonPath, findFormat } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import type { JsonObject, KubernetesObject } from "@quorate/object";
import { compareVersions } from "@quorate/schema";
import test from "ava";
import { loadDescriptions } from "../src/descriptions.ts";
import { openApiV3Document } from "../src/openapi-v3.ts";
import { CONTEXT, texts, widgets } from "./support/defined-kind.ts";

const { strategy } = builtinSchema().kindOf({
  group: "apiextensions.k8s.io",
  version: "v1",
  kind: "CustomResourceDefinition",
});

function findings(definition: KubernetesObject): string[] {
  return texts(strategy.validateCreate(definition, CONTEXT));
}

const SCHEMA = "spec.validation.openAPIV3Schema";

test("a definition like those of real projects is fine", (t) => {
  t.deepEqual(
    findings(widgets({ type: "object", properties: { size: { type: "integer", default: 1 } } })),
    [],
  );
});

test("findings about the schema of a single version stand above the versions", (t) => {
  const cases: readonly (readonly [JsonObject, string])[] = [
    [{ type: "array" }, "items: Required value: must be specified"],
    [{}, "type: Required value: must not be empty for specified object fields"],
    [{ type: "string", pattern: "(" }, "pattern: Invalid value"],
    [
      { type: "integer", default: 0, "x-kubernetes-validations": [{ rule: "self > 0" }] },
      "default: Invalid value: 0: failed rule: self > 0",
    ],
    [
      { "x-kubernetes-preserve-unknown-fields": true, "x-kubernetes-validations": [{ rule: "false" }] },
      "x-kubernetes-validations: Internal error: rules need a value with a type",
    ],
    [{ type: "integer", default: "x" }, "default: Invalid value"],
    [{ type: "object", default: { a: 1 } }, 'default: Invalid value: {"a":1}: must not have unknown fields'],
    [
      { type: "string", anyOf: [{ type: "string" }] },
      "anyOf[0].type: Forbidden: must be empty to be structural",
    ],
    [
      { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "map" },
      "x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map",
    ],
    [
      { type: "string", "x-kubernetes-validations": [{ rule: "self.x" }] },
      'x-kubernetes-validations[0].rule: Invalid value: {"Rule":"self.x"',
    ],
    [
      {
        type: "array",
        items: { type: "string", "x-kubernetes-validations": [{ rule: "self.matches('a')" }] },
      },
      "items.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of ",
    ],
  ];
  for (const [schema, text] of cases) {
    const [first = ""] = findings(widgets({ type: "object", properties: { a: schema } }));
    t.true(first.startsWith(`${SCHEMA}.properties[spec].properties[a].${text}`), `${first}\nfor ${text}`);
  }
});

test("names, scope, versions and the group's approval", (t) => {
  const definition = widgets({ type: "object" });
  const { spec = {} } = definition;
  definition.spec = { ...spec, group: "example.k8s.io", scope: "Sometimes", preserveUnknownFields: true };
  definition.spec.versions = [
    ...(spec.versions as JsonObject[]),
    { name: "v1", served: true, storage: true },
  ];
  const found = findings(definition).map((text) => text.replace(/: (?:Invalid|Unsupported|Required).*/s, ""));
  t.deepEqual(found, [
    "metadata.name",
    "spec.scope",
    "spec.versions[1].schema.openAPIV3Schema",
    "spec.versions",
    "spec.versions",
    "metadata.annotations[api-approved.kubernetes.io]",
    "spec.preserveUnknownFields",
  ]);
});

test("a version with stored objects stays, and so do names that are in use", (t) => {
  const before = widgets({ type: "object" });
  before.metadata.resourceVersion = "1";
  before.status = { ...before.status, conditions: [{ type: "Established", status: "True" }] };
  const after = structuredClone(before);
  const [version] = after.spec!.versions as JsonObject[];
  version!.name = "v2";
  (after.spec!.names as JsonObject).kind = "Gadget";
  const found = texts(strategy.validateUpdate(after, before, CONTEXT));
  t.is(found[0], 'spec.names.kind: Invalid value: "Gadget": field is immutable');
  t.regex(found[1] ?? "", /^status\.storedVersions\[0\]: Invalid value: "v1": missing from spec\.versions/);
});

test("a definition brings its resources into discovery and OpenAPI, and takes them away", async (t) => {
  const schema = builtinSchema();
  const definition = widgets({ type: "object", description: "What it should be." });
  const { resources } = new CustomDefinition(schema, definition, () => definition);
  schema.setDefinedResources("widgets.example.com", resources);
  t.is(schema.findResource("example.com", "v1", "widgets")?.kind, "Widget");
  t.deepEqual(
    schema.findGroup("example.com")?.versions.map(({ version }) => version),
    ["v1"],
  );
  const document = openApiV3Document(schema, await loadDescriptions(), "apis/example.com/v1");
  const { schemas } = document!.components as { schemas: Record<string, JsonObject> };
  const { spec, metadata } = schemas["com.example.v1.Widget"]!.properties as Record<string, JsonObject>;
  t.is(spec!.description, "What it should be.");
  t.truthy(metadata);
  t.truthy(schemas["com.example.v1.WidgetList"]);
  t.regex(JSON.stringify(document!.paths), /application\/merge-patch/);
  t.notRegex(JSON.stringify(document!.paths), /application\/strategic/);
  schema.setDefinedResources("widgets.example.com", []);
  t.is(schema.findGroup("example.com"), undefined);
});

test("a version that is built in is never replaced, others of its group are added", (t) => {
  const schema = builtinSchema();
  const definition = widgets({ type: "object" });
  definition.spec!.group = "networking.k8s.io";
  (definition.spec!.versions as JsonObject[]).push({ name: "v7", served: true, storage: false });
  const { resources } = new CustomDefinition(schema, definition, () => definition);
  schema.setDefinedResources("widgets.networking.k8s.io", resources);
  t.is(schema.findResource("networking.k8s.io", "v1", "widgets"), undefined);
  t.truthy(schema.findResource("networking.k8s.io", "v7", "widgets"));
  t.truthy(schema.findResource("networking.k8s.io", "v1", "ingresses"));
});

test("stable versions are preferred, the newest first, odd names last", (t) => {
  const names = ["v1", "v1beta2", "foo", "v10", "v2alpha1", "v2", "bar", "v1beta10"];
  t.deepEqual(names.sort(compareVersions), [
    "v10",
    "v2",
    "v1",
    "v1beta10",
    "v1beta2",
    "v2alpha1",
    "bar",
    "foo",
  ]);
});

test("JSON paths lead where kubectl's do", (t) => {
  const value = {
    a: {
      "b.c": 1,
      list: [
        { n: "x", v: 1 },
        { n: "y", v: 2 },
      ],
    },
  };
  const at = (path: string) => compileJsonPath(path)(value);
  t.deepEqual(at(".a.b\\.c"), [1]);
  t.deepEqual(at(".a['b.c']"), [1]);
  t.deepEqual(at(".a.list[1].n"), ["y"]);
  t.deepEqual(at(".a.list[-1].n"), ["y"]);
  t.deepEqual(at(".a.list[*].v"), [1, 2]);
  t.deepEqual(at('.a.list[?(@.n=="y")].v'), [2]);
  t.deepEqual(at(".a.list[?(@.v>1)].n"), ["y"]);
  t.deepEqual(at("..n"), ["x", "y"]);
  t.deepEqual(at(".no.such.field"), []);
  t.throws(() => compileJsonPath(".a[x"), { code: "BadPath" });
});

test("formats that nobody knows and sets of objects are warned of, once for a definition", (t) => {
  const set = { type: "array", "x-kubernetes-list-type": "set", items: { type: "object" } };
  const odd = { type: "string", format: "semver" };
  const fine = { type: "string", format: "date-time" };
  const made = widgets({ type: "object", properties: { odd, again: odd, fine, set } });
  t.deepEqual(strategy.warnings!(made, undefined), [
    'unrecognized format "semver"',
    'x-kubernetes-list-type: set for items of type "object" is not supported ' +
      "by server-side apply or CEL validation rules",
  ]);
  t.deepEqual(strategy.warnings!(made, structuredClone(made)), []);
});

test("formats of texts", (t) => {
  const right = {
    "date-time": "2026-12-18T01:02:03.5Z",
    date: "2024-02-29",
    duration: "1h30m",
    email: "Jane <jane@example.com>",
    hostname: "a.example.com",
    ipv4: "10.0.0.1",
    ipv6: "::1",
    cidr: "10.0.0.0/8",
    mac: "00:00:5e:00:53:01",
    uri: "https://example.com/a?b",
    uuid4: "9b1deb4d-3b7d-4bad-9bdd-2b0d7b3dcb6d",
    byte: "YQ==",
    isbn: "978-0321751041",
    "k8s-short-name": "a-b",
  };
  const wrong = {
    "date-time": "2026-12-18 01:02",
    date: "2023-02-29",
    duration: "long",
    email: "jane",
    hostname: "-a.example.com",
    ipv4: "10.0.0",
    ipv6: "10.0.0.1",
    cidr: "10.0.0.0",
    mac: "00:00",
    uri: "not a uri",
    uuid4: "9b1deb4d-3b7d-5bad-9bdd-2b0d7b3dcb6d",
    byte: "YQ=",
    isbn: "978-0321751042",
    "k8s-short-name": "A",
  };
  for (const [name, text] of Object.entries(right)) t.true(findFormat(name)?.(text), `${name} ${text}`);
  for (const [name, text] of Object.entries(wrong)) t.false(findFormat(name)?.(text), `${name} ${text}`);
  t.is(findFormat("strange"), undefined);
});

test("the default of an embedded object's metadata needs no schema of its fields", (t) => {
  const properties = { metadata: { type: "object", default: { labels: { a: "b" } } } };
  t.deepEqual(findings(widgets({ type: "object", "x-kubernetes-embedded-resource": true, properties })), []);
});

test("`$schema` is refused, and spares a schema no other rule", (t) => {
  const $schema = "http://json-schema.org/draft-04/schema#";
  t.regex(findings(widgets({}, {}, { $schema })).join(), /'schema' is not supported/);
  t.regex(findings(widgets({ type: "object", $schema })).join(), /'schema' is not supported/);
});

function updateFindings(before: KubernetesObject, after: KubernetesObject): string {
  for (const { metadata } of [before, after]) metadata.resourceVersion = "1";
  return texts(strategy.validateUpdate(after, before, CONTEXT)).join();
}

test("a status subresource needs a plain root, also where it comes later", (t) => {
  const status = { subresources: { status: {} } };
  const root = { anyOf: [{ required: ["spec"] }] };
  const spec = { type: "object" };
  t.regex(updateFindings(widgets(spec, {}, root), widgets(spec, status, root)), /allowed at the root/);
  const schema = { openAPIV3Schema: { "x-kubernetes-preserve-unknown-fields": true } };
  t.deepEqual(findings(widgets(spec, { ...status, schema })), []);
});

test("a definition of old needs a structural schema once it prunes or uses an extension", (t) => {
  const old = (spec: JsonObject, more?: JsonObject) => {
    const definition = widgets(spec, more);
    definition.spec!.preserveUnknownFields = true;
    return definition;
  };
  t.is(updateFindings(old({}), old({ minimum: 1 })), "");
  t.regex(updateFindings(old({}), old({ "x-kubernetes-validations": [{ rule: "true" }] })), /type: Required/);
  t.regex(updateFindings(old({}), widgets({})), /type: Required/);
  t.regex(updateFindings(old({}, { schema: {} }), widgets({}, { schema: {} })), /all fields are pruned/);
});

test("of very many faults of a schema the first are told", (t) => {
  const allOf = Array(150_000).fill({ type: "object" });
  t.is(findings(widgets({ type: "object", allOf })).length, 100);
});
