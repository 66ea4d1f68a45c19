import test from "ava";
import { TestCount } from "./test-count.mjs";

const FAILING = `
  ✔ a › one
  ✘ [fail]: a › two
  ─

  a › two

  Difference (- actual, + expected):
  ─

  1 test failed
`;
const PASSING = `
> ava
  ✔ b › three
  ─

  1 test passed
  2 tests skipped
`;

function summaryOf(output: string): string[] {
  const count = new TestCount();
  for (const line of output.split("\n")) count.readLine(line);
  return count.summary();
}

test("the end of the output repeats what failed, and why", (t) => {
  t.deepEqual(summaryOf(PASSING), ["1 passed, 0 failed, 2 skipped"]);
  t.deepEqual(summaryOf(FAILING + PASSING), [
    "== failures",
    "  a › two",
    "  Difference (- actual, + expected):",
    "  ✘ [fail]: a › two",
    "",
    "2 passed, 1 failed, 2 skipped",
  ]);
});
