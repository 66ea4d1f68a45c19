import test from "ava";
import { inFieldOrder } from "../src/apply/field-order.ts";

test("field sets are written in kube-apiserver's order", (t) => {
  const set = {
    'k:{"port":443}': { "f:port": {}, ".": {} },
    "f:name": {},
    'k:{"port":80}': {},
    'v:"b"': {},
    "f:image": {},
    ".": {},
    'v:"a"': {},
  };
  const ordered = [".", "f:image", "f:name", 'k:{"port":80}', 'k:{"port":443}', 'v:"a"', 'v:"b"'];
  t.deepEqual(Object.keys(inFieldOrder(set)), ordered);
  t.deepEqual(Object.keys(inFieldOrder(set)['k:{"port":443}']!), [".", "f:port"]);
  const done = inFieldOrder(set);
  t.is(inFieldOrder(done), done);
});

test("keys that begin alike are told apart by what follows", (t) => {
  const keys = [
    'k:{"name":"a"}',
    'k:{"name":"a!"}',
    'k:{"name":"a\\n"}',
    'k:{"name":"ab"}',
    'k:{"name":"b"}',
  ];
  const set = Object.fromEntries([...keys].reverse().map((key) => [key, {}]));
  t.deepEqual(Object.keys(inFieldOrder(set)), [keys[0], keys[2], keys[1], keys[3], keys[4]]);
});
