import type { JsonValue } from "@quorate/object";
import test from "ava";
import { isCertainlyValid } from "../src/fast-validation.ts";
import { SchemaNode } from "../src/schema-node.ts";
import type { SchemaProps } from "../src/schema-props.ts";
import { validateValue } from "../src/validate-value.ts";

const TYPES = [undefined, "string", "integer", "number", "boolean", "array", "object"];
const text = { type: "string" };
const RULES = [
  ...[{}, { nullable: true }, { enum: ["a", 1, null] }, { "x-kubernetes-int-or-string": true }],
  ...[{ format: "int32" }, { format: "date" }, { format: "float" }, { pattern: "^a" }],
  ...[{ minLength: 2 }, { maxLength: 1 }, { minimum: 1 }, { maximum: 1 }, { multipleOf: 2 }],
  ...[{ exclusiveMinimum: true }, { exclusiveMaximum: true }, { minItems: 1 }, { maxItems: 0 }],
  ...[{ items: text }, { properties: { a: text } }, { required: ["a"] }, { minProperties: 1 }],
  ...[{ maxProperties: 0 }, { additionalProperties: false }, { additionalProperties: text }],
  ...[{ anyOf: [text, { minimum: 2 }] }, { allOf: [text, {}] }, { oneOf: [text, {}] }, { not: text }],
];
const VALUES: JsonValue[] = [
  ...[null, true, "", "a", "bcd", "😀", "2026-01-01", 0, 1, 1.5, 2, 2 ** 31, 2 ** 63],
  ...[[], ["a"], [1], {}, { a: "a" }, { a: 1 }, { b: null }],
];

test("what surely fits has no error, under any two rules", (t) => {
  let sure = 0;
  const pairs = RULES.flatMap((one, at) => RULES.slice(at).map((other) => ({ ...one, ...other })));
  for (const props of pairs.flatMap((pair) => TYPES.map((type) => ({ type, ...pair }) as SchemaProps))) {
    const node = new SchemaNode(props);
    // The quick look is never sure of `oneOf`: all within is validated in full.
    const thorough = new SchemaNode({ oneOf: [{ items: props }] });
    for (const value of VALUES.filter((value) => isCertainlyValid(node, value))) {
      sure++;
      if (validateValue(thorough, [value], undefined).length > 0) t.fail(JSON.stringify([props, value]));
    }
  }
  t.true(sure > 5_000, `${sure}`);
});
