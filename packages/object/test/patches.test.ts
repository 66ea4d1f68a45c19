import test from "ava";
import {
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  cloneJson,
  decodeJsonPatch,
  inKeyOrder,
  JSON_PATCH_COPY_BYTES_MAX,
  JSON_PATCH_OPERATIONS_MAX,
  type JsonObject,
  objectJson,
  type PatchField,
  type PatchSchema,
  parseJson,
  parseSentJson,
  StatusError,
  semanticEqual,
  unknownPatchField,
} from "../src/index.ts";
import { type PatchInput, type Row, reference } from "./support/reference.ts";

/** The patch strategies of the fields that the inputs touch, as they stand in the struct tags of a Pod. */
const STRATEGIES: Readonly<Record<string, readonly [string, string]>> = {
  containers: ["merge", "name"],
  initContainers: ["merge", "name"],
  env: ["merge", "name"],
  ports: ["merge", "containerPort"],
  volumes: ["merge,retainKeys", "name"],
  finalizers: ["merge", ""],
  ownerReferences: ["merge", "uid"],
};
const PLAIN = [
  "metadata",
  "labels",
  "spec",
  "command",
  "tolerations",
  "nodeSelector",
  "emptyDir",
  "hostPath",
];
const LEAVES = [
  "name",
  "image",
  "value",
  "containerPort",
  "protocol",
  "key",
  "operator",
  "uid",
  "path",
  "nodeName",
];

const schema: PatchSchema = {
  field(name: string): PatchField {
    const [strategies, mergeKey] = STRATEGIES[name] ?? ["", ""];
    if (!STRATEGIES[name] && !PLAIN.includes(name) && !LEAVES.includes(name))
      throw unknownPatchField(name, "v1.Pod");
    return { strategies: strategies === "" ? [] : strategies.split(","), mergeKey, schema };
  },
};

const apply = {
  json: ({ document, patch }: PatchInput) => applyJsonPatch(document, decodeJsonPatch(patch)),
  merge: ({ document, patch }: PatchInput) => applyMergePatch(document, patch),
  strategic: ({ document, patch }: PatchInput) => applyStrategicMergePatch(document, patch, schema),
};

for (const [kind, rows] of Object.entries(reference.patches)) {
  test(`${kind} patches do what kube-apiserver's do, and fail where they fail`, (t) => {
    for (const { input, output, error } of rows as readonly Row<PatchInput, JsonObject>[]) {
      const label = JSON.stringify(input.patch);
      const run = () => apply[kind as keyof typeof apply](cloneJson(input as never) as unknown as PatchInput);
      const message = /declared merge key|unknown patch type/.test(error ?? "") ? error! : /./;
      if (error !== undefined) t.throws(run, { instanceOf: StatusError, message }, `${label}: ${error}`);
      else t.deepEqual(run(), output!, label);
    }
  });
}

test("a JSON patch that can't be decoded is a 400, one that can't be applied a 422 that says why", (t) => {
  for (const body of [{}, "x", [1], [{ op: 1 }]]) {
    t.is(
      t.throws(() => decodeJsonPatch(body), { instanceOf: StatusError })?.status.code,
      400,
      JSON.stringify(body),
    );
  }
  const failed = t.throws(() => applyJsonPatch({}, [{ op: "remove", path: "/x" }]), {
    instanceOf: StatusError,
  });
  t.is(failed?.status.code, 422);
  t.regex(failed?.status.details?.causes?.[0]?.message ?? "", /remove operation|for path: '\/x'/);
});

test("only digits are a list's index within a path: an empty part does not name the first item", (t) => {
  const replace = (index: string) =>
    applyJsonPatch({ list: [{ a: 0 }, { a: 0 }] }, [{ op: "replace", path: `/list/${index}/a`, value: 1 }]);
  for (const index of ["", " ", "0x1", "1.0", "1e0"])
    t.is(t.throws(() => replace(index), { instanceOf: StatusError }, index)?.status.code, 422);
  for (const index of ["1", "01", "+1", "-1"]) t.deepEqual(replace(index), { list: [{ a: 0 }, { a: 1 }] });
});

test("a JSON patch is bounded in operations and in what it copies", (t) => {
  const many = Array.from({ length: JSON_PATCH_OPERATIONS_MAX + 1 }, () => ({
    op: "test",
    path: "/a",
    value: 1,
  }));
  t.is(t.throws(() => decodeJsonPatch(many), { instanceOf: StatusError })?.status.code, 413);
  const document = { a: "x".repeat(JSON_PATCH_COPY_BYTES_MAX / 2) };
  const copy = (to: string) => ({ op: "copy", from: "/a", path: to });
  t.throws(() => applyJsonPatch(document, [copy("/b"), copy("/c"), copy("/d")]), { instanceOf: StatusError });
});

test("no operation of a JSON patch nests an object deeper than a body may be", (t) => {
  const nested = (levels: number) => JSON.parse("[".repeat(levels) + "]".repeat(levels));
  const path = `/a${"/0".repeat(499)}`;
  for (const op of ["add", "replace", "copy", "move"]) {
    const run = (levels: number) =>
      applyJsonPatch({ a: nested(500), b: nested(levels) }, [
        { op, path, from: "/b", value: nested(levels) },
      ]);
    t.notThrows(() => run(500), op);
    const error = t.throws(() => run(501), { instanceOf: StatusError }, op);
    t.regex(JSON.stringify(error.status.details), /max depth of 1000/);
  }
  const stored = { a: nested(1500) };
  t.is(applyJsonPatch(stored, [{ op: "add", path: "/b", value: {} }]), stored);
});

test("no patch reaches a prototype", (t) => {
  const patch = JSON.parse(
    '{"__proto__":{"polluted":true},"a":{"__proto__":{"polluted":true}}}',
  ) as JsonObject;
  applyMergePatch({}, cloneJson(patch));
  applyJsonPatch({}, [{ op: "add", path: "/__proto__", value: { polluted: true } }]);
  t.is(({} as JsonObject).polluted, undefined);
});

test("patches that are no objects are rejected", (t) => {
  for (const patch of [[], "x", 1, null]) {
    t.is(t.throws(() => applyMergePatch({}, patch), { instanceOf: StatusError })?.status.code, 400);
    t.is(
      t.throws(() => applyStrategicMergePatch({}, patch, schema), { instanceOf: StatusError })?.status.code,
      400,
    );
  }
});

test("an empty list means no more than none, an empty object does", (t) => {
  t.true(semanticEqual({ a: [], b: [{ c: null }] }, { b: [{ c: [] }] }));
  t.false(semanticEqual({ selector: {} }, {}));
  t.false(semanticEqual({ a: [{}] }, { a: [] }));
  t.false(semanticEqual({ a: 1 }, { a: 1, b: 0 }));
  t.true(semanticEqual({ labels: {}, limits: {} }, {}));
});

test("quantities are equal by value, strings that look like them are not", (t) => {
  const holds = (make: (text: string) => object) => semanticEqual(make("1Gi"), make("1073741824"));
  t.true(holds((memory) => ({ containers: [{ resources: { limits: { memory } } }] })));
  t.true(holds((sizeLimit) => ({ emptyDir: { sizeLimit } })));
  t.true(holds((value) => ({ capacity: { memory: { value, requestPolicy: { validValues: [value] } } } })));
  t.false(holds((value) => ({ env: [{ name: "a", value }] })));
  t.false(holds((max) => ({ labels: { max } })));
  t.false(holds((max) => ({ selector: { max } })));
  t.false(holds((name) => ({ requests: [name] })));
  t.false(holds((string) => ({ attributes: { limits: { string } } })));
  t.true(semanticEqual({ cpu: "1" }, { cpu: "1000m" }, "requests"));
  t.false(semanticEqual({ cpu: "1" }, { cpu: "1001m" }, "requests"));
});

test("JSON keeps all of int64 at any offset, and leaves strings and other numbers alone", (t) => {
  const numbers = [
    2 ** 53 - 1,
    2n ** 53n,
    -(2n ** 53n) - 1n,
    2n ** 63n - 1n,
    -(2n ** 63n),
    2 ** 63,
    0.1 + 0.2,
    1e300,
    0,
  ];
  for (const number of numbers) {
    for (let length = 0; length < 20; length++) {
      const value = ["x".repeat(length), number];
      t.deepEqual(parseJson(objectJson(value)), value);
    }
  }
  const text = String.raw`{"__proto__":9007199254740993,"a\":9007199254740993":[1,"\\",9007199254740995]}`;
  t.is(objectJson(parseJson(text)), text);
  t.is(
    objectJson([Number.NaN, undefined, 1, 2n ** 60n], 1),
    "[\n null,\n null,\n 1,\n 1152921504606846976\n]",
  );
});

test("JSON of a client has no half surrogate pairs and no infinite numbers", (t) => {
  const sent = String.raw`["\ud83d", "\\ud83d", "\ud83d\uD83D\uDE80\ude80"]`;
  t.deepEqual(parseSentJson(sent), ["\ufffd", "\\ud83d", "\ufffd🚀\ufffd"]);
  t.throws(() => parseSentJson("[-1e400]"), { message: /cannot unmarshal number -1e400/ });
});

test("keys are sorted by their bytes, those that look like indexes too", (t) => {
  const value = { z: [{ b: 1, a: 2n ** 60n }], 9: 1, 10: { "🚀": 1, "\ufffd": 2 }, "-": 0 };
  const sorted = '{"-":0,"10":{"\ufffd":2,"🚀":1},"9":1,"z":[{"a":1152921504606846976,"b":1}]}';
  t.is(objectJson(inKeyOrder(value)), sorted);
});

test("an item that is added as another is deleted comes after those that the order does not name", (t) => {
  const named = (names: string) => names.split(" ").map((name) => ({ name }));
  const patched = (added: string) => {
    const env = [...named(added), { name: "OLD", $patch: "delete" }];
    const patch = { "$setElementOrder/env": named(`KEEP ${added}`), env };
    return applyStrategicMergePatch({ env: named("OLD KEEP INJECTED") }, patch, schema).env;
  };
  t.deepEqual(patched("NEW"), named("KEEP INJECTED NEW"));
  t.deepEqual(patched("NEW MORE"), named("KEEP INJECTED NEW MORE"));
});
