import test from "ava";
import { parseFieldSet, sharedFieldSetText } from "../src/apply/shared-field-sets.ts";

const ofLease = (node: number) => `{"f:metadata":{"f:ownerReferences":{"k:{\\"uid\\":\\"${node}\\"}":{}}}}`;

test("a short set is shared once an update has had it twice, also among other updates", (t) => {
  const texts = Array.from({ length: 32 }, (_, node) => ofLease(node));
  const sent = texts.map(parseFieldSet);
  t.true(sent.filter((set) => Object.isFrozen(set)).length < 4);
  const stored = texts.map(parseFieldSet);
  t.deepEqual(stored, sent);
  t.deepEqual(stored.map(sharedFieldSetText), texts);
  t.true(texts.every((text, at) => parseFieldSet(text) === stored[at]));
});

const ofVariables = (count: number) =>
  JSON.stringify(Object.fromEntries(Array.from({ length: count }, (_, at) => [`k:{"name":"V${at}"}`, {}])));

test("a large set that recurs is shared, up to a bound", (t) => {
  const lastOfMany = (text: string) => Array.from({ length: 20 }, () => parseFieldSet(text)).at(-1);
  const large = ofVariables(1000);
  const shared = lastOfMany(large);
  t.is(sharedFieldSetText(shared), large);
  t.is(parseFieldSet(large), shared!);
  t.false(Object.isFrozen(lastOfMany(ofVariables(5000))));
});
