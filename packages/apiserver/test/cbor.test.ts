import { FeatureGates } from "@quorate/base/feature-gates";
import { decodeCbor, encodeCbor, SELF_DESCRIBED } from "@quorate/codec/cbor";
import { yamlText } from "@quorate/codec/yaml";
import { builtinSchema } from "@quorate/kinds";
import { type JsonValue, objectJson } from "@quorate/object";
import { CONFIG_MAPS } from "./support/objects.ts";
import { testWithServer } from "./support/with-server.ts";

const gates = new FeatureGates({ overrides: { CBORServingAndStorage: true } });
const test = testWithServer({ schema: builtinSchema({ gates }) });
const SECRETS = "/api/v1/namespaces/default/secrets";
const CBOR = { "content-type": "application/cbor", accept: "application/cbor" };

test("values go through CBOR unchanged", (t) => {
  const value: JsonValue = {
    text: "café",
    empty: "",
    numbers: [0, 23, 24, 255, 256, 65_536, 2 ** 32, -1, -500, 1.5, -0.1],
    int64: [2 ** 53 - 1, 2n ** 53n, -(2n ** 53n), 2n ** 63n - 1n, -(2n ** 63n)],
    nothing: null,
    isTrue: true,
    isFalse: false,
    list: [[], {}, "x".repeat(300)],
  };
  t.deepEqual(decodeCbor(encodeCbor(value)), value);
});

test("what others write is read: texts, tags, short floats, pieces without a length", (t) => {
  const read = (hex: string) => decodeCbor(Buffer.from(hex, "hex"));
  t.is(read("6161"), "a", "a text");
  t.is(read("d9d9f74161"), "a", "a byte string, self-described");
  t.is(read("d643010203"), "AQID", "bytes that are to be base64");
  t.is(read("f93e00"), 1.5);
  t.is(read("f90001"), 2 ** -24);
  t.deepEqual(read("9f0102ff"), [1, 2]);
  t.deepEqual(read("bf616101ff"), { a: 1 });
  t.is(read("5f41614162ff"), "ab");
  t.throws(() => read("a2616101616102"), { message: 'cbor: found duplicate map key "a"' });
  t.throws(() => read("8201"), { message: "cbor: unexpected end of data" });
  t.throws(() => read("0101"), { message: "cbor: 1 bytes of extraneous data" });
  t.throws(() => read("f97e00"), { message: /^cbor: NaN/ });
  t.notThrows(() => read(`${"81".repeat(1_000)}00`), "as deep as JSON may be");
  t.throws(() => read("81".repeat(2_000)), { message: "cbor: exceeded max nested level 1000" });
});

test("a client may write and read in CBOR", async (t) => {
  const { admin } = t.context;
  const secret = { metadata: { name: "in-cbor" }, stringData: { k: "v" } };
  const made = await admin.post(SECRETS, encodeCbor(secret), CBOR);
  t.is(made.status, 201);
  t.is(made.headers["content-type"], "application/cbor");
  t.deepEqual(made.bytes.subarray(0, 3), SELF_DESCRIBED);
  t.is((decodeCbor(made.bytes) as { data: { k: string } }).data.k, "dg==");
  const applied = await admin.request(
    "PATCH",
    `${CONFIG_MAPS}/in-cbor?fieldManager=m`,
    encodeCbor({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "in-cbor" }, data: { a: "b" } }),
    { "content-type": "application/apply-patch+cbor", accept: "application/json" },
  );
  t.is(applied.status, 201);
  const all = await admin.get(CONFIG_MAPS, { accept: "application/cbor, application/json;q=0.5" });
  t.is((decodeCbor(all.bytes) as { kind: string }).kind, "ConfigMapList");
  const missing = await admin.get(`${CONFIG_MAPS}/missing`, { accept: "application/cbor" });
  t.is(missing.status, 404);
  t.is((decodeCbor(missing.bytes) as { reason: string }).reason, "NotFound");
  const broken = await admin.post(CONFIG_MAPS, Buffer.from([0x82, 1]), CBOR);
  t.is(broken.status, 400);
});

test("events of a watch are a sequence of documents", async (t) => {
  const { admin } = t.context;
  await admin.post(CONFIG_MAPS, { metadata: { name: "seen" } });
  const query = "?watch=1&fieldSelector=metadata.name=seen&timeoutSeconds=1";
  const watched = await admin.get(CONFIG_MAPS + query, { accept: "application/cbor-seq" });
  t.is(watched.headers["content-type"], "application/cbor-seq");
  const event = decodeCbor(watched.bytes) as { type: string; object: { metadata: { name: string } } };
  t.deepEqual([event.type, event.object.metadata.name], ["ADDED", "seen"]);
});

test("an int64 is exact in every media type, in both directions", async (t) => {
  const { admin } = t.context;
  const path = "/apis/apps/v1/namespaces/default/controllerrevisions";
  const revision = 2n ** 63n - 2n;
  const object = (name: string, padding = "") => ({
    metadata: { name },
    revision,
    data: { revision, padding },
  });
  await admin.post(path, encodeCbor(object("cbor")), CBOR);
  // Large YAML is converted in a worker thread.
  for (const [name, padding] of Object.entries({ small: "", large: "x".repeat(70_000) })) {
    await admin.post(path, yamlText(object(name, padding)), { "content-type": "application/yaml" });
  }
  const count = async (query: string, accept: string) => {
    const { bytes } = await admin.get(path + query, { accept });
    const text = accept === "application/cbor" ? objectJson(decodeCbor(bytes)) : bytes.toString();
    return text.match(new RegExp(`revision"?: ?${revision}\\b`, "g"))?.length;
  };
  for (const type of ["json", "yaml", "cbor"]) t.is(await count("", `application/${type}`), 6, type);
  t.is(await count("?pretty=true", "application/json"), 6);
  t.is(await count("/large", "application/yaml"), 2);
  t.is(await count("?includeObject=Object", "application/json;as=Table;g=meta.k8s.io;v=v1"), 6);
});

test("the version is JSON for who takes that too, and a body above the limit is too large", async (t) => {
  const { admin } = t.context;
  t.is((await admin.get("/version", { accept: "application/cbor, */*" })).json.major, "1");
  t.is((await admin.get("/api/v1", CBOR)).headers["content-type"], "application/cbor");
  t.is((await admin.post(SECRETS, encodeCbor({ type: "x".repeat(4 << 20) }), CBOR)).status, 413);
});
