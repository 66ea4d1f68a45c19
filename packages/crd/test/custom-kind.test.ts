import type { JsonObject, KubernetesObject } from "@quorate/object";
import test from "ava";
import { CONTEXT, errorsOf, kindOf, texts, updateErrors, widget, widgets } from "./support/widgets.ts";

const object = (properties: JsonObject, more: JsonObject = {}): JsonObject => ({
  type: "object",
  properties,
  ...more,
});

test("what the schema does not know is dropped and reported, null only where it has no place", (t) => {
  const spec = object({
    size: { type: "integer" },
    maybe: { type: "string", nullable: true },
    given: { type: "string", default: "x" },
    free: { type: "object", "x-kubernetes-preserve-unknown-fields": true, properties: { a: object({}) } },
    labels: { type: "object", additionalProperties: { type: "string" } },
    list: { type: "array", items: object({ a: { type: "string" } }) },
  });
  const kind = kindOf(widgets(spec));
  const given = {
    size: null,
    maybe: null,
    given: null,
    odd: 1,
    free: { a: { b: 1 }, c: 2 },
    labels: { k: "v" },
    list: [{ a: "1", b: "2" }],
  };
  const { object: read, unknownFields } = kind.check(widget(given, { extra: true }));
  t.deepEqual(unknownFields, ["extra", "spec.free.a.b", "spec.list[0].b", "spec.odd"]);
  kind.applyDefaults(read, CONTEXT);
  t.deepEqual(read.spec, {
    maybe: null,
    given: "x",
    free: { a: {}, c: 2 },
    labels: { k: "v" },
    list: [{ a: "1" }],
  });
});

test("defaults come from the outside in, and only where nothing is", (t) => {
  const spec = object({
    outer: object({ inner: { type: "integer", default: 1 } }, { default: {} }),
    list: { type: "array", items: object({ on: { type: "boolean", default: true } }) },
    none: object({ inner: { type: "integer", default: 1 } }),
  });
  const kind = kindOf(widgets(spec));
  const { object: read } = kind.check(widget({ list: [{}, { on: false }] }));
  kind.applyDefaults(read, CONTEXT);
  t.deepEqual(read.spec, { list: [{ on: true }, { on: false }], outer: { inner: 1 } });
});

test("the metadata in a default is decoded as that of a request is", (t) => {
  const metadata = { name: "", creationTimestamp: null, finalizers: [], labels: { a: null } };
  const embedded = { "x-kubernetes-embedded-resource": true, default: { metadata } };
  const made = widget({});
  kindOf(widgets(object({ inner: object({}, embedded) }))).applyDefaults(made, CONTEXT);
  t.deepEqual(made.spec, { inner: { metadata: { labels: { a: "" } } } });
});

test("defaults bring no unknown fields into the metadata of an embedded resource", (t) => {
  const embedded = { "x-kubernetes-embedded-resource": true };
  const odd = { name: "a", odd: "x" };
  const fields = object({ name: { type: "string", default: "a" }, odd: { type: "string", default: "x" } });
  const spec = object({
    fields: object({ metadata: fields }, embedded),
    list: { type: "array", items: object({ metadata: { type: "object", default: odd } }, embedded) },
    around: object({ inner: object({}, embedded) }, { default: { inner: { metadata: odd } } }),
  });
  const made = widget({ fields: { metadata: {} }, list: [{}] });
  kindOf(widgets(spec)).applyDefaults(made, CONTEXT);
  const pruned = { metadata: { name: "a" } };
  t.deepEqual(made.spec, { fields: pruned, list: [pruned], around: { inner: pruned } });
});

test("field errors name the field, the value and what is wrong, as kube-apiserver does", (t) => {
  const spec = object(
    {
      size: { type: "integer", minimum: 1, format: "int32" },
      name: { type: "string", maxLength: 3, pattern: "^[a-z]+$" },
      color: { type: "string", enum: ["red", "blue"] },
      when: { type: "string", format: "date-time" },
      hosts: { type: "array", maxItems: 1, items: { type: "string" } },
    },
    { required: ["size"] },
  );
  const kind = kindOf(widgets(spec));
  t.deepEqual(errorsOf(kind, { size: 1, name: "abc", when: "2026-12-18T00:00:00Z" }), []);
  t.deepEqual(errorsOf(kind, {}), ["spec.size: Required value"]);
  t.deepEqual(errorsOf(kind, { size: 0, name: "A", color: "green", when: "now", hosts: ["a", "b"] }), [
    "spec.size: Invalid value: 0: spec.size in body should be greater than or equal to 1",
    "spec.name: Invalid value: \"A\": spec.name in body should match '^[a-z]+$'",
    'spec.color: Unsupported value: "green": supported values: "red", "blue"',
    'spec.when: Invalid value: "now": spec.when in body must be of type date-time: "now"',
    "spec.hosts: Too many: 2: must have at most 1 item",
  ]);
  t.deepEqual(errorsOf(kind, { size: "1", name: "abcd" }), [
    'spec.size: Invalid value: "string": spec.size in body must be of type integer: "string"',
    "spec.name: Too long: may not be more than 3 bytes",
  ]);
});

test("of several schemas the field errors of the nearest are shown", (t) => {
  const spec = object(
    { a: { type: "string" }, b: { type: "string" } },
    { oneOf: [{ required: ["a"] }, { required: ["b"] }] },
  );
  const kind = kindOf(widgets(spec));
  t.deepEqual(errorsOf(kind, { a: "1" }), []);
  t.deepEqual(errorsOf(kind, { a: "1", b: "2" }), [
    '<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). ' +
      "Found 2 valid alternatives",
  ]);
  t.deepEqual(errorsOf(kind, {}), [
    '<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). Found none valid',
    "spec.a: Required value",
  ]);
});

test("an update may leave alone what was wrong before, told apart by the keys of a list", (t) => {
  const item = object({ name: { type: "string" }, size: { type: "integer", maximum: 5 } });
  const list = {
    type: "array",
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
    items: { ...item, required: ["name"] },
  };
  const kind = kindOf(widgets(object({ list, other: { type: "string" } })));
  const before = { list: [{ name: "a", size: 9 }] };
  t.deepEqual(updateErrors(kind, before, { list: [{ name: "b" }, { name: "a", size: 9 }], other: "x" }), []);
  t.deepEqual(updateErrors(kind, before, { list: [{ name: "a", size: 8 }] }), [
    "spec.list[0].size: Invalid value: 8: spec.list[0].size in body should be less than or equal to 5",
  ]);
  t.deepEqual(updateErrors(kind, before, { list: [{ name: "c" }, { name: "c" }] }), [
    'spec.list[1]: Duplicate value: {"name":"c"}',
  ]);
});

test("the root, and an object with fields that have no schema, never count as unchanged", (t) => {
  const wanting = { required: ["size"], "x-kubernetes-preserve-unknown-fields": true };
  const kind = kindOf(widgets(object({ known: { type: "integer" } }, wanting)));
  t.deepEqual(updateErrors(kind, { known: 1 }, { known: 1 }), []);
  t.deepEqual(updateErrors(kind, { other: 1 }, { other: 1 }), ["spec.size: Required value"]);
  const strict = kindOf(widgets(object({}), {}, { required: ["status"] }));
  t.deepEqual(updateErrors(strict, {}, {}), ["status: Required value"]);
});

test("rules see the old value, choose their words, and wait until the shape is right", (t) => {
  const rules = [
    {
      rule: "self.min <= self.max",
      messageExpression: "'not ' + string(self.min) + ' to ' + string(self.max)",
    },
    {
      rule: "oldSelf.min == self.min",
      message: "min stays",
      fieldPath: ".min",
      reason: "FieldValueForbidden",
    },
  ];
  const spec = object(
    { min: { type: "integer" }, max: { type: "integer" } },
    { "x-kubernetes-validations": rules, required: ["min", "max"] },
  );
  const kind = kindOf(widgets(spec));
  t.deepEqual(errorsOf(kind, { min: 1, max: 2 }), []);
  t.deepEqual(errorsOf(kind, { min: 3, max: 2 }), ["spec: Invalid value: not 3 to 2"]);
  t.deepEqual(errorsOf(kind, { min: 3 }), [
    "spec.max: Required value",
    "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; " +
      "correct the existing errors to complete validation",
  ]);
  t.deepEqual(updateErrors(kind, { min: 1, max: 2 }, { min: 2, max: 2 }), ["spec.min: Forbidden: min stays"]);
  t.deepEqual(updateErrors(kind, { min: 3, max: 2 }, { min: 3, max: 2 }), [], "it was so before");
});

test("a status write is judged by the schema of the status alone", (t) => {
  const root = {
    properties: { spec: object({ a: { type: "string" } }), status: object({ n: { type: "integer" } }) },
  };
  const kind = kindOf(widgets({}, { subresources: { status: {} } }, root));
  const make = (status: unknown) =>
    widget(
      { a: 1 },
      { status: status as JsonObject, metadata: { name: "a", namespace: "default", resourceVersion: "1" } },
    );
  const context = { ...CONTEXT, subresource: "status" as const };
  const [next, old] = [make({ n: "x" }), make({})].map((one) => one as unknown as KubernetesObject);
  t.deepEqual(texts(kind.strategy.validateUpdate(next!, old!, context)), [
    'status.n: Invalid value: "string": n in body must be of type integer: "string"',
  ]);
});

test("a printer names the fields that its columns read", (t) => {
  const fieldsOf = (...paths: string[]) => {
    const additionalPrinterColumns = paths.map((jsonPath, i) => ({
      name: `C${i}`,
      type: "string",
      jsonPath,
    }));
    return kindOf(widgets(object({}), { additionalPrinterColumns })).printer.printedFields;
  };
  const metadata = { name: true };
  t.deepEqual(fieldsOf(), { metadata: { ...metadata, creationTimestamp: true } });
  t.deepEqual(fieldsOf(".spec.a.b", ".spec.a", ".spec['c'].d", '.status.list[?(@.type=="A")].status'), {
    metadata,
    spec: { a: true, c: { d: true } },
    status: { list: true },
  });
  t.deepEqual(fieldsOf(".spec.*.a", ".status..a", ".metadata.labels.a\\.b"), {
    metadata: { ...metadata, labels: { "a.b": true } },
    spec: true,
    status: true,
  });
  t.is(fieldsOf("..a"), undefined);
});

test("columns are read by their paths, the scale where the CRD says", (t) => {
  const additionalPrinterColumns = [
    { name: "Ready", type: "string", jsonPath: '.status.conditions[?(@.type=="Ready")].status' },
    { name: "Size", type: "integer", jsonPath: ".spec.size" },
    { name: "Born", type: "date", jsonPath: ".metadata.creationTimestamp" },
  ];
  const scale = { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" };
  const kind = kindOf(widgets(object({}), { additionalPrinterColumns, subresources: { scale } }));
  const made = widget({ size: 3 }, { status: { size: 2, conditions: [{ type: "Ready", status: "True" }] } });
  const one = made as unknown as KubernetesObject;
  one.metadata.creationTimestamp = "2026-12-18T00:00:00Z";
  t.deepEqual(
    kind.printer.columns.map(({ name }) => name),
    ["Name", "Ready", "Size", "Born"],
  );
  t.deepEqual(kind.printer.print(one, Date.parse("2026-12-18T01:00:00Z")), ["a", "True", 3, "60m"]);
  t.deepEqual(kind.scale.read(one), { replicas: 3, statusReplicas: 2, selector: "" });
  kind.scale.write(one, 5);
  t.deepEqual(one.spec, { size: 5 });
});

test("a pattern that would stall others is answered at once", (t) => {
  const kind = kindOf(widgets(object({ a: { type: "string", pattern: "^(a+)+$" } })));
  t.is(errorsOf(kind, { a: `${"a".repeat(50_000)}!` }).length, 1);
});

test("a list by keys that no longer fits may change its order, and nothing else", (t) => {
  const items = object({ name: { type: "string" } }, { required: ["name"] });
  const list = {
    type: "array",
    items,
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
  };
  const spec = (...names: string[]) => ({ list: names.map((name) => ({ name })) });
  for (const limit of [{ maxItems: 1 }, { "x-kubernetes-validations": [{ rule: "size(self) < 2" }] }]) {
    const kind = kindOf(widgets(object({ list: { ...list, ...limit } })));
    t.deepEqual(updateErrors(kind, spec("a", "b"), spec("b", "a")), []);
    t.is(updateErrors(kind, spec("a", "b"), spec("b", "c")).length, 1);
  }
});

test("wrong metadata of an embedded object is named by its path", (t) => {
  const kind = kindOf(widgets(object({}, { "x-kubernetes-embedded-resource": true })));
  t.throws(() => kind.check(widget({ metadata: { name: 1 } })), { message: /^spec.metadata: Invalid value/ });
});

test("a null that an apply leaves is rejected, unless a default takes its place", (t) => {
  const kind = kindOf(widgets(object({ part: object({}), size: { type: "integer", default: 1 } })));
  const applied = kind.check(widget({ part: null, size: null }), true).object;
  kind.applyDefaults(applied, CONTEXT);
  t.deepEqual(texts(kind.strategy.validateCreate(applied as unknown as KubernetesObject, CONTEXT)), [
    'spec.part: Invalid value: "null": spec.part in body must be of type object: "null"',
  ]);
});

test("what an update leaves as it was does not make other alternatives fit", (t) => {
  const mode = (name: string) => ({ properties: { mode: { enum: [name] } } });
  const properties = { mode: { type: "string" }, size: { type: "integer" } };
  const update = (junctor: JsonObject) =>
    updateErrors(kindOf(widgets(object(properties, junctor))), { mode: "a", size: 1 }, { mode: "a" });
  t.deepEqual(update({ oneOf: [mode("a"), mode("b")] }), []);
  t.deepEqual(update({ not: mode("b") }), []);
  t.regex(update({ anyOf: [{ required: ["size"] }, mode("b")] }).join(), /at least one schema/);
});

test("a legacy CRD keeps unknown fields at every depth", (t) => {
  const crd = widgets(object({ known: object({}) }));
  crd.spec!.preserveUnknownFields = true;
  const kind = kindOf(crd);
  const spec = { known: { a: 1 }, b: 2 };
  t.deepEqual(kind.check(widget(structuredClone(spec))).object.spec, spec);
  t.false(kind.versions!.refit(widget(spec, { metadata: { generation: 2 } }), true));
});

test("names that JavaScript's objects inherit are fields like any other", (t) => {
  const scale = { specReplicasPath: ".spec.__proto__.leaked", statusReplicasPath: ".status.n" };
  const spec = object({ valueOf: { type: "string", default: "x" } }, { required: ["constructor"] });
  const kind = kindOf(widgets(spec, { subresources: { scale } }));
  t.deepEqual(errorsOf(kind, {}), ["spec.constructor: Required value"]);
  const made = widget({});
  kind.applyDefaults(made, CONTEXT);
  kind.scale.write(made as unknown as KubernetesObject, 3);
  t.is(JSON.stringify(made.spec), '{"valueOf":"x","__proto__":{"leaked":3}}');
  t.false("leaked" in {});
});

test("stored metadata of a wrong type is dropped, also of objects inside; a generation is added", (t) => {
  const kind = kindOf(widgets(object({}, { "x-kubernetes-embedded-resource": true })));
  const stored = widget({ metadata: { name: "b", odd: 1 } }, { metadata: { name: "a", labels: { n: 1 } } });
  t.true(kind.versions!.refit(stored, true));
  t.deepEqual([stored.metadata, stored.spec], [{ name: "a", generation: 1 }, { metadata: { name: "b" } }]);
  t.false(kind.versions!.refit(stored, true));
});

test("of very many faults the first are reported, and old ones hide no new one", (t) => {
  const list = (items: JsonObject) => ({ type: "array", items });
  const short = list({ type: "string", maxLength: 1 });
  const whole = list(object({}, { "x-kubernetes-embedded-resource": true }));
  const kind = kindOf(widgets(object({ a: short, b: short, whole })));
  const a = Array(500).fill("long");
  t.is(errorsOf(kind, { a }).length, 100);
  t.is(errorsOf(kind, { whole: Array(70_000).fill({}) }).length, 100);
  t.regex(updateErrors(kind, { a }, { a, b: ["long"] }).join(), /^spec.b\[0]: Too long/);
});

const ruled = (schema: JsonObject, rule: string) =>
  kindOf(widgets({ ...schema, "x-kubernetes-validations": [{ rule }] }));
const INTEGER = { type: "integer" };

test("a field of an immutable object can't become null, or give way to another", (t) => {
  const kind = ruled(
    object({ a: { ...INTEGER, nullable: true }, b: INTEGER, "1c": INTEGER }),
    "self == oldSelf",
  );
  t.is(updateErrors(kind, { a: 1, b: 1 }, { a: null, b: 1 }).length, 1);
  t.is(updateErrors(kind, { b: 1 }, { "1c": 1 }).length, 1);
});

test("an immutable set or list by keys may change its order, whatever type identifies its items", (t) => {
  const valuesOf = [
    [{ type: "number" }, [1, 2, 2.5]],
    [{ type: "string", format: "date-time" }, ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"]],
    [{ type: "string", format: "duration" }, ["1h", "2h"]],
    [{ type: "string", format: "byte" }, ["YQ==", "Yg=="]],
  ] as const;
  for (const [id, values] of valuesOf) {
    const set = { items: id, "x-kubernetes-list-type": "set" };
    const map = {
      items: object({ id }),
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["id"],
    };
    for (const [schema, list] of [
      [set, [...values]],
      [map, values.map((value) => ({ id: value }))],
    ] as const) {
      const kind = ruled({ type: "array", ...schema }, "self == oldSelf");
      t.deepEqual(updateErrors(kind, list, list.toReversed()), []);
      t.is(updateErrors(kind, [list[0]], [list[1]]).length, 1);
    }
  }
});

test("a rule reads every duration that the format allows", (t) => {
  const kind = ruled({ type: "string", format: "duration" }, "self == duration('36h')");
  for (const text of ["36h", "1d12h", "1 Day 12 hours", "2160 min"]) t.deepEqual(errorsOf(kind, text), []);
  t.regex(errorsOf(kind, "1wk").join(), /failed rule/);
  t.regex(errorsOf(kind, "1 year").join(), /must be of type duration/);
});

test("a rule may look into a large map or list once for each of its entries", (t) => {
  const list = Array.from({ length: 3000 }, (_, at) => ({ at }));
  const map = Object.fromEntries(list.map((item) => [`k${item.at}`, item]));
  const item = object({ at: INTEGER });
  const spec = object({
    map: { type: "object", additionalProperties: item },
    list: { type: "array", items: item },
  });
  const rules = [
    "self.map.all(k, self.map[k].at < size(self.map))",
    "self.list.all(i, i.at < size(self.list))",
  ];
  for (const rule of rules) t.deepEqual(errorsOf(ruled(spec, rule), { map, list }), []);
});

test("a null that is applied as the status of an object without one changes nothing", (t) => {
  const kind = kindOf(widgets(object({}), { subresources: { status: {} } }));
  const context = { ...CONTEXT, subresource: "status" as const };
  const metadata = { name: "a", namespace: "default", resourceVersion: "1" };
  const old = widget({}, { metadata }) as unknown as KubernetesObject;
  const next = kind.check({ ...old, status: null }, true).object as unknown as KubernetesObject;
  kind.strategy.prepareForUpdate(next, old, context);
  t.deepEqual(texts(kind.strategy.validateUpdate(next, old, context)), []);
  t.deepEqual(next, old);
});

test("null and what is no RFC 3339 time are printed as by kube-apiserver", (t) => {
  const columns = { a: "string", b: "date", c: "date" };
  const additionalPrinterColumns = Object.entries(columns).map(([name, type]) => ({
    name,
    type,
    jsonPath: `.spec.${name}`,
  }));
  const { printer } = kindOf(widgets(object({}), { additionalPrinterColumns }));
  const one = widget({ a: null, b: "2026-12-18", c: "" }) as unknown as KubernetesObject;
  t.deepEqual(printer.print(one, 0), ["a", "<no value>", "<invalid>", "<unknown>"]);
});

test("a schema prunes more if it loses a field, a null or unknown fields, at any depth", (t) => {
  const prunesMore = (before: JsonObject, now: JsonObject) =>
    kindOf(widgets(now)).versions!.prunesMoreThan(kindOf(widgets(before)).versions!);
  const text = { type: "string" };
  const free = { "x-kubernetes-preserve-unknown-fields": true };
  const [one, two] = [object({ a: text }), object({ a: text, b: text })];
  const narrowings: [JsonObject, JsonObject][] = [
    [two, one],
    [{ ...text, nullable: true }, text],
    [object({ a: text }, free), one],
    [object({}, free), object({ a: one }, free)],
    [
      { type: "array", items: one, ...free },
      { type: "array", items: object({ a: text, b: one }), ...free },
    ],
    [free, { type: "array", items: object({ b: one }), ...free }],
    [
      { type: "array", items: two },
      { type: "array", items: one },
    ],
    [
      { type: "object", additionalProperties: two },
      { type: "object", additionalProperties: one },
    ],
  ];
  for (const [wide, narrow] of narrowings) {
    t.deepEqual([prunesMore(wide, narrow), prunesMore(narrow, wide)], [true, false], JSON.stringify(wide));
  }
  const map = (additionalProperties: JsonObject | true) => ({ type: "object", additionalProperties });
  t.true(prunesMore(map(true), map(text)), "a null was kept");
});

test("pruning and defaults of a former storage version count while objects may be stored in it", (t) => {
  const text = { type: "string" };
  const withOld = (properties: JsonObject, storedVersions: string[]) => {
    const crd = widgets(object({ a: text }));
    const [old] = widgets(object(properties), { name: "v1beta1", storage: false }).spec!
      .versions as JsonObject[];
    (crd.spec!.versions as JsonObject[]).push(old!);
    crd.status!.storedVersions = storedVersions;
    return kindOf(crd).versions!;
  };
  const changes = (stored: string[]) => {
    const before = withOld({ a: text }, stored);
    const defaulted = withOld({ a: { ...text, default: "x" } }, stored);
    return [withOld({}, stored).prunesMoreThan(before), defaulted.readDefaults() !== before.readDefaults()];
  };
  t.deepEqual(changes(["v1beta1", "v1"]), [true, true]);
  t.deepEqual(changes(["v1"]), [false, false]);
});
