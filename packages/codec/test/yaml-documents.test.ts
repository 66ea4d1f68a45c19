import test from "ava";
import { load } from "js-yaml";
import { yaml12Scalar, yamlDocuments, yamlText, yamlValues } from "../src/yaml/index.ts";

const read = (text: string) => yamlDocuments(text)[0]?.value;

test("scalars are what they are to Go, keys too", (t) => {
  t.deepEqual(
    read("[yes, Off, n, ~, 0644, 0o17, 0x1f, 09, 1_000, -1.5e3, .5, !!int '7']"),
    JSON.parse("[true, false, false, null, 420, 15, 31, 9, 1000, -1500, 0.5, 7]"),
  );
  const texts = ["1:30", "2026-01-01", "1.2.3", "123e4567", "100m", ".", "e3", "yEs"];
  t.deepEqual(read(`[${texts}, "no", !!str 1]`), [...texts, "no", "1"]);
  t.is(JSON.stringify(read("on: a\n1.0:\n__proto__: {}")), '{"1":null,"true":"a","__proto__":{}}');
});

test("digits with a base prefix stay a string beyond 64 bits, as in hashes and addresses", (t) => {
  const texts = [`0x${"5e".repeat(20)}`, "0x10000000000000000", "-0x8000000000000001", `0b${"1".repeat(65)}`];
  t.deepEqual(read(`[${texts}]`), texts);
  t.deepEqual(read("[0xffffffffffffffff, 0x7fffffffffffffff]"), [2 ** 64, 2n ** 63n - 1n]);
});

test("texts that look like other values come back from our own YAML", (t) => {
  const value = { "<<": ["y", "", "~", "0644", "0o17", "0X1F", "09", "1e3", "-_1", "a\n b\n"] };
  t.deepEqual(read(yamlText(value)), value);
  t.is(yamlText({ a: "b\n\n" }), "a: |+\n  b\n\n");
});

test("aliases are copies, as many as people write", (t) => {
  const { all } = read(`one: &a {x: 1}\nall: [${"*a,".repeat(5_000)}]`) as { all: object[] };
  t.is(new Set(all).size, 5_000);
});

test("a merge overrides the keys before it and yields to those after it, as in Go", (t) => {
  const [merged] = yamlDocuments("- &a {x: 1, z: 1}\n- {x: 3, <<: [*a, {z: 2, w: 2, v: 2}], w: 3}");
  t.deepEqual(merged, { value: JSON.parse('[{"x":1,"z":1}, {"x":1,"z":1,"w":3,"v":2}]'), repeated: [] });
  t.deepEqual(read("<<: {x: 1}\n<<: {x: 2}"), { x: 2 });
  t.throws(() => yamlValues("<<: {x: 1}\nx: 2\nx: 3"), { message: /"x".* line 3/ });
  t.throws(() => yamlValues("x: 1\n<<: {x: 2}\nx: 3"), { message: /"x".* line 3/ });
});

test("what would grow without end is rejected with its place, and without the text", (t) => {
  const doubling = Array.from({ length: 40 }, (_, i) => `- &a${i + 1} [*a${i}, *a${i}]`).join("\n");
  for (const [text, message] of [
    [`- &a0 x\n${doubling}`, /excessive aliasing at line \d+/],
    [`- &a ${"x".repeat(100_000)}\n- [${"*a,".repeat(100)}]`, /excessive aliasing at line 2/],
    ["&a [*a]", /no anchor that ends before it at line 1/],
    ["[".repeat(1_000_000), /1000.* at line 1/],
    ["a: 1\nsecret: b: c", /^(?!.*secret).* at line 2, column \d+$/],
    ["<<: 1", /takes a map/],
    ["[a]: 1", /a key must be a text/],
  ] as const) {
    t.throws(() => read(text), { message });
  }
});

test("brackets and quotes go on at any indentation, as for Go", (t) => {
  t.deepEqual(read("a: [\n  b, # it's ]\nit's\n]"), { a: ["b", "it's"] });
  t.deepEqual(read('- a: &x {\r\n\t"b\\"": 1\r\n}\r\n  c: "d\r\ne"'), [{ a: { 'b"': 1 }, c: "d e" }]);
  t.deepEqual(read("%YAML 1.1\n---\na:\n  b: 'c''\n\nd'"), { a: { b: "c'\nd" } });
  t.throws(() => read("a: [\n]\nb: [\n---\n]"), { message: /at line 4/ });
});

test("brackets and quotes within texts stay as they are beside those", (t) => {
  const text = 'a: |\n  b: [\n\n  ]\nc: d\n  "e\nf: [\n]\n';
  t.deepEqual(read(text), { a: "b: [\n\n]\n", c: 'd "e', f: [] });
});

test("missing indentation is made up for many lists, but not without end", (t) => {
  t.is((read("- a: [\n]\n".repeat(20_000)) as unknown[]).length, 20_000);
  t.throws(() => read(`${" ".repeat(50_000)}a: [${"\nb,".repeat(50_000)}]`), { message: /indentation/ });
});

test("a block of text ends in a line break only where the file has one", (t) => {
  const texts = ["|\n  b", ">\n  b", "|+\n  b", "|\n  b\n", "|\n  b\n  ", "|\n  b\n# c"];
  t.deepEqual(
    texts.flatMap((text) => read(`- ${text}`)),
    ["b", "b", "b", "b\n", "b\n", "b\n"],
  );
});

test("with YAML 1.2's scalars a text reads as it does with js-yaml", (t) => {
  const words =
    "y n on Off yes true False tRUE ~ null 010 -010 0o17 0x1f 0X1F -0x1 0b1 1_0 +1 1. .5 1e3 1e999 1:30";
  for (const word of [...words.split(" "), "8589934592", "2026-01-01", "5s"]) {
    t.deepEqual(yamlValues(`a: ${word}`, { scalar: yaml12Scalar }), [load(`a: ${word}`)], word);
  }
});

test("yamlValues rejects duplicate keys, and aliases where they are forbidden", (t) => {
  t.throws(() => yamlValues("a: 1\r\na: 2"), { message: /"a".* line 2/ });
  t.deepEqual(yamlValues("[&a 1, *a]"), [[1, 1]]);
  t.throws(() => yamlValues("[&a 1, *a]", { aliasedMax: 0 }), { message: /aliasing/ });
});
