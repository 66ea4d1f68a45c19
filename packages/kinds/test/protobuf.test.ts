import {
  goJson,
  type JsonObject,
  type KubernetesObject,
  objectJson,
  RAW_EXTENSION_PATHS,
} from "@quorate/object";
import {
  checkObject,
  decodeMessage,
  decodeProtobuf,
  encodeMessage,
  encodeProtobuf,
  encodeWatchFrame,
  hasProtobuf,
  ITEM_HEAD_BYTES_MAX,
  parseApiVersion,
  protobufListFrame,
  StoredMessages,
  unwrapProtobuf,
  writeItemHead,
} from "@quorate/schema";
import type { Pod } from "@quorate/schema/api/core/v1";
import test from "ava";
import { builtinSchema } from "../src/builtin-schema.ts";
import { type CodecRow, type DecodeRow, readFixture } from "./support/fixture.ts";

const schema = builtinSchema();
const resolve = (ref: string) => schema.resolve(ref);

function gvkOf(object: JsonObject) {
  return { ...parseApiVersion(object.apiVersion as string)!, kind: object.kind as string };
}

for (const row of readFixture<CodecRow>("codec")) {
  const object = JSON.parse(row.json) as JsonObject;
  const title = `${object.apiVersion} ${object.kind}`;
  test(`a filled ${title} is encoded to the reference's bytes`, (t) => {
    t.is(encodeProtobuf(schema, gvkOf(object), object).toString("base64"), row.proto);
  });
  test(`a filled ${title} is read from the reference's bytes`, (t) => {
    const read = decodeProtobuf(schema, Buffer.from(row.proto, "base64"));
    t.is(JSON.stringify(read), JSON.stringify(object));
  });
}

for (const [i, row] of readFixture<DecodeRow>("decode").entries()) {
  if (row.decoded === undefined || row.proto === undefined) continue;
  const object = checkObject(
    schema.typeOf(gvkOf(JSON.parse(row.input))),
    JSON.parse(row.input),
    resolve,
  ).object;
  const title = `${i}: ${row.input.slice(0, 120)}`;
  test(`input ${title} is encoded to the reference's bytes`, (t) => {
    t.is(encodeProtobuf(schema, gvkOf(object), object).toString("base64"), row.proto!);
  });
  test(`bytes of input ${title} are read and give the same bytes again`, (t) => {
    const read = decodeProtobuf(schema, Buffer.from(row.proto!, "base64"));
    t.is(encodeProtobuf(schema, gvkOf(read), read).toString("base64"), row.proto!);
  });
}

test("the JSON of a stored message escapes any byte at any place, and may outgrow its buffer", (t) => {
  const messages = new StoredMessages(schema, { group: "", version: "v1", kind: "ConfigMap" });
  const characters = [...Array.from({ length: 0x81 }, (_, code) => String.fromCharCode(code)), "é", "😀"];
  const texts = characters.flatMap((one) => [0, 1, 2, 3, 4, 9].map((at) => `${"a".repeat(at)}${one}bcd`));
  const samples = [texts, ["x".repeat(200_000), `${"\u0001".repeat(50_000)}`]];
  // Each key, value and brace comes to lie across the end of the first buffer.
  for (let length = 65_350; length < 65_540; length++) samples.push(["x".repeat(length), "", "é"]);
  for (const values of samples) {
    const data = Object.fromEntries(values.map((value, i) => [`k${String(i).padStart(4, "0")}`, value]));
    const metadata = { name: "a", resourceVersion: "1" };
    const object = { kind: "ConfigMap", apiVersion: "v1", metadata, immutable: true, data };
    const json = messages.peekJson(messages.served(messages.encode(object), 1)!).toString();
    t.true(json === objectJson(object));
  }
});

test("large objects share the buffer of their JSON, and encoded ones share nothing", (t) => {
  const messages = new StoredMessages(schema, { group: "", version: "v1", kind: "Secret" });
  const secrets = [1_000_000, 100_000, 900_000].map((bytes, i) => ({
    kind: "Secret",
    apiVersion: "v1",
    metadata: { name: "a", resourceVersion: "1" },
    data: { release: Buffer.alloc(bytes, i).toString("base64") },
  }));
  const buffers = secrets
    .map((secret) => messages.encode(secret))
    .map((stored, i) => {
      const json = messages.peekJson(messages.served(stored, 1)!);
      t.true(json.toString() === objectJson(secrets[i]));
      return json.buffer;
    });
  t.is(new Set(buffers).size, 1);
});

test("long base64 is checked and encoded as short base64 is", (t) => {
  const gvk = { group: "", version: "v1", kind: "Secret" };
  const digits = "QUJD".repeat(300);
  const check = (text: string) => checkObject(schema.typeOf(gvk), { data: { a: text } }, resolve).object.data;
  t.deepEqual(check(`${digits}QR==`), { a: `${digits}QQ==` });
  for (const end of [" QUI", " QU=", "  QQ", "    ", "-QUI", "\u00e9QUI", "=QUI", "=QQ=", "QQ"]) {
    t.throws(() => check(digits + end), { message: /illegal base64 data at input byte 1200$/ });
  }
  const encode = (text: string) => encodeProtobuf(schema, gvk, { data: { a: text } });
  t.deepEqual(encode(`${digits}\r\n\r\nQQ==`), encode(`${digits}QQ==`));
});

test("a stored Event becomes one of events.k8s.io without being decoded, with the same bytes", (t) => {
  const gvk = { group: "events.k8s.io", version: "v1", kind: "Event" };
  const kind = schema.kindOf(gvk);
  const [core, events] = [{ ...gvk, group: "" }, gvk].map((one) => new StoredMessages(schema, one));
  const objects = readFixture<CodecRow>("codec")
    .filter(({ json }) => json.startsWith('{"kind":"Event",'))
    .map(({ json }) => kind.toStorage(JSON.parse(json) as KubernetesObject));
  t.true(objects.some((object) => "series" in object && "related" in object));
  for (const object of [...objects, { kind: "Event", apiVersion: "v1", metadata: {} }]) {
    const stored = core!.served(core!.encode(object), 7)!;
    const expected = kind.fromStorage(core!.decode(stored));
    const message = kind.messageFromStorage!(stored);
    t.deepEqual(message, encodeMessage(schema.typeOf(gvk), expected as unknown as JsonObject, resolve));
    t.is(events!.peekJson(message).toString(), goJson(expected));
    const field99 = Buffer.from([0x98, 0x06, 0x01]);
    t.deepEqual(kind.messageFromStorage!(Buffer.concat([stored, field99])), message);
  }
});

test("a stored message gives the JSON, the values and the bytes that decoding it whole does", (t) => {
  const rows = [...readFixture<CodecRow>("codec"), ...readFixture<DecodeRow>("decode")];
  for (const { proto } of rows) {
    if (proto === undefined) continue;
    const read = decodeProtobuf(schema, Buffer.from(proto, "base64"));
    const gvk = gvkOf(read);
    const isStored = schema.findResourceOfKind(gvk.group, gvk.version, gvk.kind) !== undefined;
    if (!isStored || !read.metadata || RAW_EXTENSION_PATHS.has(`${gvk.group}/${gvk.kind}`)) continue;
    if (gvk.group === "apiextensions.k8s.io") continue;
    const messages = new StoredMessages(schema, gvk);
    t.is(messages.served(Buffer.from(proto, "base64"), 7), undefined, "kube-apiserver's value is not ours");
    const stored = messages.encode(read as unknown as KubernetesObject);
    const message = messages.withVersion(messages.served(stored, 7)!, 1234);
    const whole = decodeProtobuf(schema, stored);
    (whole.metadata as JsonObject).resourceVersion = "1234";
    t.deepEqual(message, encodeMessage(schema.typeOf(gvk), whole, resolve));
    const object = messages.decode(message) as unknown as JsonObject;
    t.deepEqual(object, whole);
    t.deepEqual(messages.encode(messages.decode(message, true)), stored, "untouched lazy fields are copied");
    const touched = messages.decode(message, true);
    t.is(objectJson(touched), objectJson(object));
    t.deepEqual(messages.encode(touched), stored);
    const changed = [true, false].map((isLazy) => messages.decode(message, isLazy));
    for (const one of changed) {
      delete one.spec;
      one.metadata.managedFields = [];
    }
    t.deepEqual(messages.encode(changed[0]!), messages.encode(changed[1]!));
    // Keys such as "1" come first in a JavaScript object.
    t.is(
      objectJson(JSON.parse(messages.peekJson(message).toString())),
      objectJson(JSON.parse(objectJson(object))),
    );
    t.deepEqual(
      JSON.parse(messages.peekMetadataJson(message).toString()),
      JSON.parse(objectJson(whole.metadata)),
    );
    for (const [name, value] of Object.entries(whole.metadata as JsonObject)) {
      t.deepEqual(messages.valueAt(message, `metadata.${name}`), value);
    }
  }
});

const configMap = { group: "", version: "v1", kind: "ConfigMap" };
const small: JsonObject = { metadata: { name: "a", uid: "x" }, data: { k: "v" } };

test("a list made of encoded items has the bytes of the list encoded at once", (t) => {
  const list = { group: "", version: "v1", kind: "ConfigMapList" };
  const metadata = { resourceVersion: "7", continue: "c" };
  const item = encodeMessage(schema.typeOf(configMap), small, resolve);
  const whole = encodeProtobuf(schema, list, { metadata, items: [small, small] });
  const { head, tail, length } = protobufListFrame(schema, list, metadata, [item, item]);
  const start = Buffer.alloc(ITEM_HEAD_BYTES_MAX);
  const itemHead = start.subarray(0, writeItemHead(start, 0, item.length));
  t.deepEqual(Buffer.concat([head, itemHead, item, itemHead, item, tail]), whole);
  t.is(length, whole.length);
});

test("a watch frame is a length, then an event around the object", (t) => {
  const object = encodeProtobuf(schema, configMap, small);
  const frame = encodeWatchFrame("ADDED", configMap, unwrapProtobuf(object).message);
  t.is(frame.readUInt32BE(0), frame.length - 4);
  t.is(frame.subarray(4, 11).toString("latin1"), "\n\u0005ADDED");
  t.deepEqual(frame.subarray(frame.length - object.length), object);
});

test("unknown fields are passed over", (t) => {
  const { message } = unwrapProtobuf(encodeProtobuf(schema, configMap, small));
  const extra = Buffer.from([0xfa, 0x3f, 2, 1, 2, 0xf0, 0x3f, 0x96, 1]);
  const wrapped = Buffer.concat([
    Buffer.from("k8s\0"),
    Buffer.from([0x12]),
    lengthOf(message.length + extra.length),
    extra,
    message,
  ]);
  const read = decodeProtobuf(schema, wrapped, configMap);
  t.deepEqual(read.data, { k: "v" });
});

function lengthOf(length: number): Buffer {
  return length < 128 ? Buffer.from([length]) : Buffer.from([(length & 127) | 128, length >> 7]);
}

const readAs = (type: string, bytes: Iterable<number>) =>
  decodeMessage(schema.resolve(type), Buffer.from([...bytes]), resolve);

test("a list of numbers is read packed, unpacked or both", (t) => {
  const read = readAs("io.k8s.api.core.v1.PodSecurityContext", [0x20, 1, 0x22, 3, 2, 0x96, 1, 0x20, 4]);
  t.deepEqual(read, { supplementalGroups: [1, 2, 150, 4] });
});

test("a field with another wire type is rejected by name, in an embedded struct too", (t) => {
  const wrong = (field: string) => ({ message: `proto: wrong wireType = 0 for field ${field}` });
  t.throws(() => readAs("io.k8s.api.core.v1.Volume", [0x08, 1]), wrong("name"));
  t.throws(() => readAs("io.k8s.api.core.v1.Volume", [0x12, 2, 0x08, 1]), wrong("hostPath"));
});

test("unknown groups are passed over; field 0, overlong varints and an empty body are rejected", (t) => {
  const read = (bytes: number[]) => readAs("io.k8s.api.core.v1.LocalObjectReference", bytes);
  t.deepEqual(read([0x13, 0x1b, 0x08, 5, 0x1c, 0x14, 0x0a, 1, 0x61]), { name: "a" });
  t.throws(() => read([0x13, 0x08, 5]), { message: "unexpected EOF" });
  t.throws(() => read([0x14]), { code: "BadProtobuf" });
  t.throws(() => read([0, 0]), { message: /illegal tag 0/ });
  t.throws(() => read([0x10, ...Array(10).fill(0x80), 1]), { message: /overflow/ });
  t.throws(() => decodeProtobuf(schema, Buffer.from("k8s\0"), configMap), { message: "empty body" });
});

test("a nested message that occurs twice is rejected, so that no part of it is lost", (t) => {
  const twice = [0x0a, 3, 0x0a, 1, 0x61, 0x0a, 3, 0x1a, 1, 0x62];
  t.throws(() => readAs("io.k8s.api.core.v1.ConfigMap", twice), {
    message: /metadata occurs more than once/,
  });
  // `items`, which is a schema or a list of them.
  const props = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";
  const schemaOf = (id: number) => [0x0a, 3, 0x0a, 1, id];
  t.deepEqual(readAs(props, [0xc2, 1, 5, ...schemaOf(0x61)]), { items: { id: "a" } });
  t.throws(() => readAs(props, [0xc2, 1, 10, ...schemaOf(0x61), ...schemaOf(0x62)]), {
    message: /schema occurs more than once/,
  });
});

test("times of the years 0 to 9999 in UTC survive protobuf, and others are rejected", (t) => {
  const type = schema.resolve("io.k8s.api.coordination.v1.LeaseSpec");
  const check = (renewTime: string) => checkObject(type, { renewTime }, resolve).object;
  for (const renewTime of ["0000-01-01T00:00:00.000000Z", "9999-12-31T23:59:59.999999Z"]) {
    t.deepEqual(decodeMessage(type, encodeMessage(type, check(renewTime), resolve), resolve), { renewTime });
  }
  for (const text of ["0000-01-01T00:00:00.000000+01:00", "9999-12-31T23:59:59.000000-01:00"]) {
    t.throws(() => check(text), { message: /year is outside 0 to 9999/ });
  }
});

test("schemas nest up to a depth of 1,000", (t) => {
  const props = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";
  const nested = (depth: number) => {
    let object: JsonObject = {};
    for (let i = 1; i < depth; i++) object = { not: object };
    return encodeMessage(schema.resolve(props), object, resolve);
  };
  t.truthy(readAs(props, nested(1000)).not);
  t.throws(() => readAs(props, nested(1001)), { message: "proto: message nested too deep" });
});

test("every cut of a message is rejected or read, never more", (t) => {
  const bytes = encodeProtobuf(schema, configMap, small);
  for (let end = 0; end < bytes.length; end++) {
    try {
      decodeProtobuf(schema, bytes.subarray(0, end), configMap);
    } catch (error) {
      t.is((error as { code?: string }).code, "BadProtobuf", String(error));
    }
  }
  t.throws(() => decodeProtobuf(schema, Buffer.from("{}")), { code: "BadProtobuf" });
});

test("kinds without field numbers have no protobuf", (t) => {
  t.false(hasProtobuf(schema, { group: "meta.k8s.io", version: "v1", kind: "Table" }));
  t.true(hasProtobuf(schema, configMap));
});

test("the printed fields of a stored pod give the row that the whole pod does", (t) => {
  const gvk = { group: "", version: "v1", kind: "Pod" };
  const { printer } = schema.kindOf(gvk);
  const messages = new StoredMessages(schema, gvk);
  const filled = readFixture<CodecRow>("codec").find(({ json }) => json.startsWith('{"kind":"Pod",'))!;
  const changes = [
    () => {},
    (pod: Pod) => delete pod.metadata.deletionTimestamp,
    (pod: Pod) => delete pod.status.initContainerStatuses![0]!.state.terminated,
    (pod: Pod) => delete pod.status.initContainerStatuses,
    (pod: Pod) => delete pod.status.containerStatuses![0]!.state.waiting,
    (pod: Pod) => delete pod.status.containerStatuses![0]!.state.terminated,
    (pod: Pod) => Object.assign(pod, { status: { phase: "Failed" } }),
  ];
  const pod = JSON.parse(filled.json);
  const rows = changes.map((change) => {
    change(pod);
    const message = messages.served(messages.encode(pod), 7)!;
    const masked = messages.decodeMasked(message, printer.printedFields!);
    t.deepEqual(printer.print(masked, 0), printer.print(messages.decode(message), 0));
    t.false("volumes" in (masked.spec as JsonObject));
    return printer.print(masked, 0).join();
  });
  t.true(new Set(rows).size >= 5, rows.join("\n"));
});

for (const [gvk, unread] of [
  [{ group: "", version: "v1", kind: "Node" }, "images"],
  [{ group: "", version: "v1", kind: "Endpoints" }, "targetRef"],
  [{ group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice" }, "targetRef"],
] as const) {
  test(`the printed fields of a stored ${gvk.kind} give the row that the whole object does`, (t) => {
    const { printer } = schema.kindOf(gvk);
    const messages = new StoredMessages(schema, gvk);
    const { json } = readFixture<CodecRow>("codec").find((row) =>
      row.json.startsWith(`{"kind":"${gvk.kind}",`),
    )!;
    const message = messages.served(messages.encode(JSON.parse(json)), 7)!;
    const masked = messages.decodeMasked(message, printer.printedFields!);
    t.deepEqual(printer.print(masked, 0), printer.print(messages.decode(message), 0));
    t.true(json.includes(`"${unread}"`));
    t.false(objectJson(masked).includes(`"${unread}"`));
  });
}

test("the row of a stored Secret or ConfigMap counts its keys without decoding their values", (t) => {
  const metadata = { name: "a", creationTimestamp: "2026-01-01T00:00:00Z" };
  const data = { first: "YWJj", second: "ZGVm" };
  const nowMs = Date.parse("2026-01-01T00:05:00Z");
  const cases = [
    { kind: "Secret", more: { type: "helm.sh/release.v1" }, row: ["a", "helm.sh/release.v1", 2, "5m"] },
    { kind: "ConfigMap", more: { binaryData: { third: "Z2hp" } }, row: ["a", 3, "5m"] },
  ];
  for (const { kind, more, row } of cases) {
    const gvk = { group: "", version: "v1", kind };
    const { printer } = schema.kindOf(gvk);
    const messages = new StoredMessages(schema, gvk);
    const message = messages.served(messages.encode({ kind, apiVersion: "v1", metadata, data, ...more }), 7)!;
    const masked = messages.decodeMasked(message, printer.printedFields!);
    t.deepEqual(printer.print(masked, nowMs), row);
    t.false(Object.values(masked["data"]!).some(Boolean));
    t.deepEqual(messages.decode(message)["data"], data);
  }
});
