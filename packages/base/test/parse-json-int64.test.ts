import test from "ava";
import { parseJsonInt64 } from "../src/index.ts";

test("integers beyond 2^53 keep their digits, and nothing else changes", (t) => {
  const text = String.raw`[18446744073709551615,-9007199254740993,9007199254740991,0.12345678901234567,1e21,"\"18446744073709551615\\"]`;
  t.deepEqual(parseJsonInt64(text), [
    "18446744073709551615",
    "-9007199254740993",
    ...JSON.parse(text).slice(2),
  ]);
  t.throws(() => parseJsonInt64("{18446744073709551615:1}"), { instanceOf: SyntaxError });
});

test("a request's worth of escapes is read", (t) => {
  const value = `${"\n".repeat(1_300_000)}1234567890123456`;
  t.true(parseJsonInt64(JSON.stringify(value)) === value);
});
