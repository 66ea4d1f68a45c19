import test from "ava";
import { FieldSetCache, stringifyObject } from "../src/cache/field-set-cache.ts";

const entry = (name: string, count = 30) => ({
  manager: name,
  fieldsV1: Object.fromEntries(Array.from({ length: count }, (_, i) => [`f:${name}-${i}`, {}])),
});
const textOf = (managedFields: object[], spec: unknown = {}) =>
  JSON.stringify({ metadata: { managedFields }, spec });

test("known sets are shared, and objects read and written as without them", (t) => {
  const sets = new FieldSetCache();
  const usual = textOf([entry("a"), entry("small", 1), entry("b")]);
  for (let i = 0; i < 20; i++) sets.parse(usual);
  const first = () => sets.parse(usual).metadata.managedFields![0]!.fieldsV1;
  t.is(first(), first());
  t.true(Object.isFrozen(first()));
  for (const text of [
    usual,
    textOf([entry("b"), entry("a"), entry("b"), { manager: "none" }]),
    textOf([entry("a", 31), entry("a", 29)]),
    textOf([entry("a")], entry("b")),
    textOf([], entry("a")),
    textOf([entry("b")], usual),
  ]) {
    t.deepEqual(sets.parse(text), JSON.parse(text));
    t.is(stringifyObject(sets.parse(text)), text);
  }
});
