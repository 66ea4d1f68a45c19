import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { summarizeWrites } from "../src/cluster/idle-writes.ts";
import { readGinkgoOutput } from "../src/suite/ginkgo-output.ts";
import { pendingTests, readResults, recordResult, summarize } from "../src/suite/results.ts";
import { parseTestList, selectTests } from "../src/suite/selection.ts";

const [A, B, C] = ["a", "b", "c"].map((name) => `[sig-x] Foo should ${name} [Conformance]`) as [
  string,
  string,
  string,
];

test("the parts of a run are disjoint and have every conformance test", (t) => {
  const listed = [C, "[sig-x] Foo is no conformance test", A, B].map((name) => `    x/foo.go:12: ${name}\n`);
  const tests = parseTestList(`The following spec names can be used:\n${listed.join("")}`);
  const parts = [1, 2].map((index) => selectTests(tests, { part: { index, count: 2 } }));
  t.deepEqual(parts, [[A, C], [B]]);
  t.deepEqual(selectTests(tests, { focus: /should [ab]/, skip: /should a/ }), [B]);
});

test("only a block that Ginkgo marks as passed counts as passed", async (t) => {
  const blocks = [
    "[SynchronizedBeforeSuite] PASSED [0.100 seconds]",
    `• [1.500 seconds]\n${A} [Serial] [sig-x, Conformance, Serial]\n  • [9.000 seconds]`,
    "• [FAILED] [2.000 seconds]\n[sig-x] Foo [It] should b [Conformance] [sig-x, Conformance]",
    "• [PANICKED] [3.000 seconds]\n[sig-x] Foo [DeferCleanup (Each)] should a [Conformance] [sig-x]",
    "S [SKIPPED] [4.000 seconds]\n[sig-x] Foo [BeforeEach] should c [Conformance] [sig-x]",
    `• [5.000 seconds]\n${C} [sig-x]\nthe output breaks off`,
  ];
  const lines = blocks.join(`\n${"-".repeat(30)}\n`).split("\n");
  const seen = [];
  for await (const { result } of readGinkgoOutput(lines, [A, `${A} [Serial]`, B, C])) seen.push(result);
  t.deepEqual(seen, [
    { test: `${A} [Serial]`, status: "passed", seconds: 1.5 },
    { test: B, status: "failed", seconds: 2 },
    { test: A, status: "failed", seconds: 3 },
    { test: C, status: "skipped", seconds: 4 },
  ]);
});

test("a run resumes with the tests that have not passed, and the summary shows repeats", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  recordResult(folder, { test: A, status: "failed", seconds: 1 }, "why a failed");
  recordResult(folder, { test: A, status: "passed", seconds: 1 }, "");
  recordResult(folder, { test: B, status: "failed", seconds: 1 }, "why b failed");
  const results = readResults(folder);
  t.is(readFileSync(join(folder, results[2]!.log!), "utf8"), "why b failed");
  const tests = [A, B, C, "[sig-node] ImageVolume should work [Conformance]"];
  t.deepEqual(pendingTests(tests, results), [B, C]);
  t.is(
    summarize(tests, results).split("\n").at(-1),
    "4 tests: 1 passed (1 of them when repeated), 1 failed, 0 skipped, 1 can't run here, 1 not run",
  );
});

test("writes are counted by key, and a watch that did not start is an error", (t) => {
  const events = (...keys: string[]) => ({ events: keys.map((key) => ({ kv: { key: btoa(key) } })) });
  const results = [{ created: true }, events("/b", "/a"), {}, events("/b")];
  const output = results.map((result) => `${JSON.stringify({ result })}\n`).join("");
  t.is(summarizeWrites(output), "1 /a\n2 /b\n3 writes");
  t.throws(() => summarizeWrites(""), { message: /did not start/ });
});
