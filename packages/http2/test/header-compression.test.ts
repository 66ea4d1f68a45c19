import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import test from "ava";
import { CompressionError, decodeHuffman, HeaderBlock, HpackDecoder } from "../src/index.ts";

const b = (text: string) => Buffer.from(text);
const bytes = (hex: string) => Buffer.from(hex.replaceAll(" ", ""), "hex");

test("coded strings of RFC 7541, appendix C are read, and what is no code is rejected", (t) => {
  const text = (hex: string) => decodeHuffman(bytes(hex), 0, bytes(hex).length);
  t.is(text("f1e3 c2e5 f23a 6ba0 ab90 f4ff"), "www.example.com");
  t.is(text("d07a be94 1054 d444 a820 0595 040b 8166 e082 a62d 1bff"), "Mon, 21 Oct 2013 20:13:21 GMT");
  t.is(text("ae c3771a4b"), "private");
  t.is(text("ff"), undefined, "padding of a whole byte");
  t.is(text("00"), undefined, "padding of zeros");
});

test("header blocks of RFC 7541, appendix C.4 and C.6 are read with their dynamic table", (t) => {
  const requests = new HpackDecoder(64 * 1024);
  const [method, scheme] = [
    [":method", "GET"],
    [":scheme", "http"],
  ];
  const authority = [":authority", "www.example.com"];
  t.deepEqual(requests.decode(bytes("8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff")), [
    method,
    scheme,
    [":path", "/"],
    authority,
  ] as never);
  t.deepEqual(requests.decode(bytes("8286 84be 5886 a8eb 1064 9cbf")), [
    method,
    scheme,
    [":path", "/"],
    authority,
    ["cache-control", "no-cache"],
  ] as never);
  t.deepEqual(requests.decode(bytes("8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf")).at(-1), [
    "custom-key",
    "custom-value",
  ] as never);
  for (const broken of ["ff", "80", "be", "40", "4001", "3fffffff0f", "408088"]) {
    t.throws(
      () => new HpackDecoder(64 * 1024).decode(bytes(broken)),
      { instanceOf: CompressionError },
      broken,
    );
  }
});

test("what a header block writes is read as it was, whatever its length", (t) => {
  const block = new HeaderBlock();
  const fields: [string, string][] = [
    ["content-type", "application/json"],
    ["x-of-no-table", ""],
    ["x-long", "y".repeat(70_000)],
    ["x-just-below", "z".repeat(126)],
    ["x-just-at", "z".repeat(127)],
    ["x-dots", "\t~"],
  ];
  for (const status of [200, 404, 418]) {
    block.begin(status);
    for (const [name, value] of fields) block.field(name, value);
    t.deepEqual(new HpackDecoder(100_000).decode(block.copy()), [[":status", String(status)], ...fields]);
  }
  t.deepEqual(new HpackDecoder(1_000).decode(block.clear().field("grpc-status", "0").view), [
    ["grpc-status", "0"],
  ]);
});

test("headers that are too large are left out, and the block is read to its end", (t) => {
  const large = new HeaderBlock().begin(200).field("x", "y".repeat(100)).field("z", "").copy();
  const decoder = new HpackDecoder(120);
  t.deepEqual(decoder.decode(large), [[":status", "200"]]);
  t.is(decoder.fault, "too large");
  t.deepEqual(decoder.decode(new HeaderBlock().begin(200).copy()), [[":status", "200"]]);
  t.is(decoder.fault, undefined);
});

test("what ends a header elsewhere is told, also where a later block refers to it", (t) => {
  const literal = (name: string, value: string) =>
    Buffer.concat([Buffer.of(0x40, name.length), b(name), Buffer.of(value.length), b(value)]);
  for (const [name, value] of [
    ["x", "a\r\nb"],
    ["x", "a\0"],
    ["x", "a\x7f"],
    ["X", "a"],
    ["", "a"],
    ["x y", "a"],
  ] as const) {
    const decoder = new HpackDecoder(1_000);
    decoder.decode(literal(name, value));
    t.is(decoder.fault, "malformed", JSON.stringify([name, value]));
    decoder.decode(Buffer.of(0x80 | 62));
    t.is(decoder.fault, "malformed", "by its index");
  }
});

test("values are UTF-8, and count in the header table as the bytes that they are", (t) => {
  const decoder = new HpackDecoder(64 * 1024);
  const insert = (name: string, value: Buffer) => {
    const length =
      value.length < 127
        ? [value.length]
        : [127, ((value.length - 127) & 127) | 128, (value.length - 127) >> 7];
    return Buffer.concat([Buffer.of(0x40, name.length), b(name), Buffer.from(length), value]);
  };
  t.deepEqual(decoder.decode(insert("user", b("müller 🚀"))), [["user", "müller 🚀"]]);
  t.deepEqual(decoder.decode(insert("user", Buffer.of(0x66, 0xfc))), [["user", "f\ufffd"]]);
  t.deepEqual(decoder.decode(bytes("00 0178 89 a7ff f8ff fff0 a282 d9")), [["x", "müller"]], "coded");
  // 2 * (1 + 2,000 + 32) bytes fill the table: the fields before are gone, these two are not.
  const filler = "ü".repeat(1_000);
  decoder.decode(Buffer.concat([insert("a", b(filler)), insert("b", b(filler))]));
  t.deepEqual(decoder.decode(Buffer.of(0x80 | 62, 0x80 | 63)), [
    ["b", filler],
    ["a", filler],
  ]);
  t.throws(() => decoder.decode(Buffer.of(0x80 | 64)), { instanceOf: CompressionError });
});

test("a decoder does not keep the memory of its last block", async (t) => {
  setFlagsFromString("--expose-gc");
  const decoder = new HpackDecoder(1024);
  const memory = new WeakRef(new ArrayBuffer(1));
  t.deepEqual(decoder.decode(Buffer.from(memory.deref()!).fill(0x82)), [[":method", "GET"]]);
  await new Promise(setImmediate);
  runInNewContext("gc")();
  t.deepEqual([memory.deref(), decoder.fault], [undefined, undefined]);
});
