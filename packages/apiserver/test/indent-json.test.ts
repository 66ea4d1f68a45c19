import test from "ava";
import { indentJson, indentListChunks } from "../src/response/indent-json.ts";

function nested(levels: number, innermost: unknown): unknown {
  return levels === 0 ? innermost : { a: nested(levels - 1, innermost) };
}

const compact = (value: unknown) => Buffer.from(JSON.stringify(value));
const listText = (chunks: Buffer[]) => Buffer.concat([...indentListChunks(chunks)] as Buffer[]).toString();

test("JSON is indented the same wherever its chunks are cut", (t) => {
  const items = [{}, [], [[], {}], { 'k":,{': '\\"]}\\', "": "\u00e9 ,", n: [-1.5e-7, null, true] }, "\\"];
  const json = Buffer.from(`${JSON.stringify({ items })}\n`);
  const expected = JSON.stringify({ items }, null, 2);
  for (let cut = 0; cut <= json.length; cut++) {
    t.is(listText([json.subarray(0, cut), json.subarray(cut)]), expected);
  }
  t.is(listText([...json].map((byte) => Buffer.of(byte))), expected);
});

test("numbers and the order of keys stay as they are, and HTML is escaped", (t) => {
  const json = Buffer.from('{"b":9223372036854775807, "1":"\\u003c>&"}');
  t.is(indentJson(json).toString(), '{\n  "b": 9223372036854775807,\n  "1": "\\u003c\\u003e\\u0026"\n}');
});

test("long strings, and a value as deep and large as the largest CRDs, are indented", (t) => {
  for (const value of [nested(30, new Array(50_000).fill(1)), ["x".repeat(600_000), '"'.repeat(300_000)]]) {
    t.true(indentJson(compact(value)).toString() === JSON.stringify(value, null, 2));
  }
});

test("the indentation of a deeply nested item is bounded, and the next item is indented again", (t) => {
  const list = { items: [nested(700, new Array(5000).fill(1)), { next: 1 }] };
  const text = listText([compact(list)]);
  t.true(text.length < 400_000);
  t.is(JSON.stringify(JSON.parse(text)), JSON.stringify(list));
  t.true(text.endsWith('\n    {\n      "next": 1\n    }\n  ]\n}'));
});
