import test from "ava";
import { yamlDocuments } from "../src/yaml/yaml-documents.ts";
import { yamlText } from "../src/yaml/yaml-text.ts";

function nested(levels: number, innermost: unknown): unknown {
  return levels === 0 ? innermost : { a: nested(levels - 1, innermost) };
}

test("a deeply nested value is written in about its own size, and reads back the same", (t) => {
  for (const innermost of [
    new Array(5000).fill(1),
    "x\n".repeat(5000),
    ["yes", "0X1F", "a, b", "?", "k: v"],
  ]) {
    const value = nested(700, innermost);
    const compact = JSON.stringify(value);
    const yaml = yamlText(value);
    t.true(yaml.length < 2 * compact.length);
    t.is(JSON.stringify(yamlDocuments(yaml)[0]!.value), compact);
  }
});
