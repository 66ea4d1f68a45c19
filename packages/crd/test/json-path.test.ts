import test from "ava";
import { compileJsonPath } from "../src/json-path.ts";

test("JSON paths lead where kubectl's do", (t) => {
  const value = {
    a: {
      "b.c": 1,
      list: [
        { n: "x", v: 1 },
        { n: "y", v: 2 },
      ],
    },
  };
  const at = (path: string) => compileJsonPath(path)(value);
  t.deepEqual(at(".a.b\\.c"), [1]);
  t.deepEqual(at(".a['b\\.c']"), [1]);
  t.deepEqual(at(".a['b.c']"), []);
  t.deepEqual(at("['a.list'][0].n"), ["x"]);
  t.deepEqual(at('.a.list[?(@.n!="\u2028")].v'), [1, 2]);
  t.deepEqual(compileJsonPath(".x\u00a0y")({ "x\u00a0y": 1 }), [1]);
  t.deepEqual(at(".a.list[1].n"), ["y"]);
  t.deepEqual(at(".a.list[-1].n"), ["y"]);
  t.deepEqual(at(".a.list[*].v"), [1, 2]);
  t.deepEqual(at('.a.list[?(@.n=="y")].v'), [2]);
  t.deepEqual(at(".a.list[?(@.v>1)].n"), ["y"]);
  t.deepEqual(at("..n"), ["x", "y"]);
  t.deepEqual(at(".no.such.field"), []);
  t.throws(() => compileJsonPath(".a[x"), { code: "BadPath" });
});
