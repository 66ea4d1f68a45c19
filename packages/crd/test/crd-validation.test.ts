import type { JsonObject, KubernetesObject } from "@quorate/object";
import test from "ava";
import { validateCrd } from "../src/crd-validation.ts";
import { crdWarnings } from "../src/crd-warnings.ts";
import { texts, widgets } from "./support/widgets.ts";

function errorsOf(crd: KubernetesObject): string[] {
  return texts(validateCrd(crd, undefined));
}

const SCHEMA = "spec.validation.openAPIV3Schema";

test("a CRD like those of real projects is fine", (t) => {
  t.deepEqual(
    errorsOf(widgets({ type: "object", properties: { size: { type: "integer", default: 1 } } })),
    [],
  );
});

test("field errors about the schema of a single version stand above the versions", (t) => {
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
    const [first = ""] = errorsOf(widgets({ type: "object", properties: { a: schema } }));
    t.true(first.startsWith(`${SCHEMA}.properties[spec].properties[a].${text}`), `${first}\nfor ${text}`);
  }
});

test("names, scope, versions and the group's approval", (t) => {
  const crd = widgets({ type: "object" });
  const { spec = {} } = crd;
  crd.spec = { ...spec, group: "example.k8s.io", scope: "Sometimes", preserveUnknownFields: true };
  crd.spec.versions = [...(spec.versions as JsonObject[]), { name: "v1", served: true, storage: true }];
  const found = errorsOf(crd).map((text) => text.replace(/: (?:Invalid|Unsupported|Required).*/s, ""));
  t.deepEqual(found, [
    "metadata.name",
    "spec.scope",
    "spec.versions[1].schema.openAPIV3Schema",
    "spec.versions",
    "spec.versions",
    "status.storedVersions",
    "metadata.annotations[api-approved.kubernetes.io]",
    "spec.preserveUnknownFields",
  ]);
});

test("generateName must be the CRD's name too, and a missing name is left to the check of metadata", (t) => {
  t.deepEqual(errorsOf({ ...widgets({ type: "object" }), metadata: { generateName: "w-" } }), [
    'metadata.generateName: Invalid value: "w-": must be spec.names.plural+"."+spec.group',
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
  const found = texts(validateCrd(after, before));
  t.is(found[0], 'spec.names.kind: Invalid value: "Gadget": field is immutable');
  t.is(found[1], 'status.storedVersions: Invalid value: ["v1"]: must have the storage version v2');
  t.regex(found[2] ?? "", /^status\.storedVersions\[0\]: Invalid value: "v1": missing from spec\.versions/);
});

test("formats that nobody knows and sets of objects are warned of, once for a CRD", (t) => {
  const set = { type: "array", "x-kubernetes-list-type": "set", items: { type: "object" } };
  const odd = { type: "string", format: "semver" };
  const fine = { type: "string", format: "date-time" };
  const made = widgets({ type: "object", properties: { odd, again: odd, fine, set } });
  t.deepEqual(crdWarnings(made, undefined), [
    'unrecognized format "semver"',
    'x-kubernetes-list-type: set for items of type "object" is not supported ' +
      "by server-side apply or CEL validation rules",
  ]);
  t.deepEqual(crdWarnings(made, structuredClone(made)), []);
});

test("the default of an embedded object's metadata needs no schema of its fields", (t) => {
  const properties = { metadata: { type: "object", default: { labels: { a: "b" } } } };
  t.deepEqual(errorsOf(widgets({ type: "object", "x-kubernetes-embedded-resource": true, properties })), []);
});

test("a default must leave an embedded object's kind and metadata valid", (t) => {
  const errorOf = (more: JsonObject) => {
    const embedded = { "x-kubernetes-embedded-resource": true, "x-kubernetes-preserve-unknown-fields": true };
    return errorsOf(widgets({ type: "object", ...embedded, ...more })).join();
  };
  t.regex(
    errorOf({ properties: { kind: { type: "string", default: "" } } }),
    /valid metadata: kind: Invalid/,
  );
  const finalizers = { type: "array", items: { type: "string", default: "a b" } };
  t.regex(
    errorOf({ properties: { metadata: { type: "object", properties: { finalizers } } } }),
    /items\.default: Invalid value: "a b": must result in valid metadata: metadata\.finalizers/,
  );
  t.regex(
    errorOf({ default: { apiVersion: "v1", kind: "A", metadata: { name: 5 } } }),
    /default\.metadata: Invalid value: \{"name":5\}: json: cannot unmarshal number/,
  );
});

test("`$schema` is rejected, and spares a schema no other rule", (t) => {
  const $schema = "http://json-schema.org/draft-04/schema#";
  t.regex(errorsOf(widgets({}, {}, { $schema })).join(), /'schema' is not supported/);
  t.regex(errorsOf(widgets({ type: "object", $schema })).join(), /'schema' is not supported/);
});

test("selectable fields and schemas must both be the same in all versions, or both differ", (t) => {
  const versionOf = (name: string, selected: string, more: JsonObject = {}) => {
    const properties = { a: { type: "string" }, b: { type: "string" }, ...more };
    const own = { name, storage: name === "v1", selectableFields: [{ jsonPath: `.spec.${selected}` }] };
    return (widgets({ type: "object", properties }, own).spec!.versions as JsonObject[])[0]!;
  };
  const fieldsWith = (second: JsonObject) => {
    const crd = widgets({});
    crd.spec!.versions = [versionOf("v1", "a"), second];
    return validateCrd(crd, undefined).map(({ field }) => field);
  };
  const more = { c: { type: "string" } };
  t.deepEqual(fieldsWith(versionOf("v2", "a")), []);
  t.deepEqual(fieldsWith(versionOf("v2", "b", more)), []);
  t.deepEqual(fieldsWith(versionOf("v2", "a", more)), ["spec.selectableFields"]);
  t.deepEqual(fieldsWith(versionOf("v2", "b")), [
    "spec.versions[0].selectableFields",
    "spec.versions[1].selectableFields",
  ]);
});

function updateErrors(before: KubernetesObject, after: KubernetesObject): string {
  for (const { metadata } of [before, after]) metadata.resourceVersion = "1";
  return texts(validateCrd(after, before)).join();
}

test("a status subresource needs a plain root, also where it comes later", (t) => {
  const status = { subresources: { status: {} } };
  const root = { anyOf: [{ required: ["spec"] }] };
  const spec = { type: "object" };
  t.regex(updateErrors(widgets(spec, {}, root), widgets(spec, status, root)), /allowed at the root/);
  const schema = { openAPIV3Schema: { "x-kubernetes-preserve-unknown-fields": true } };
  t.deepEqual(errorsOf(widgets(spec, { ...status, schema })), []);
});

test("a legacy CRD needs a structural schema once it prunes or uses an extension", (t) => {
  const old = (spec: JsonObject, more?: JsonObject) => {
    const crd = widgets(spec, more);
    crd.spec!.preserveUnknownFields = true;
    return crd;
  };
  t.is(updateErrors(old({}), old({ minimum: 1 })), "");
  t.regex(updateErrors(old({}), old({ "x-kubernetes-validations": [{ rule: "true" }] })), /type: Required/);
  t.regex(updateErrors(old({}), widgets({})), /type: Required/);
  t.regex(updateErrors(old({}, { schema: {} }), widgets({}, { schema: {} })), /all fields are pruned/);
});

test("of very many faults of a schema the first are reported", (t) => {
  const allOf = Array(150_000).fill({ type: "object" });
  t.is(errorsOf(widgets({ type: "object", allOf })).length, 100);
});
