import test from "ava";
import { growsTooFast, measureRow } from "../src/growth/growth-row.ts";
import { runCommand } from "./run-command.ts";

test("--smoke sends valid and invalid cases of the API's suites, and none fails", async (t) => {
  const end = await runCommand("growth.ts", ["--smoke", "--all", "--only", "^(kinds|requests) "]);
  t.is(end.code, 0, end.stdout + end.stderr);
  t.regex(end.stdout, /^\| kinds .* valid \| 20 \| 20[01] \|/m);
  t.regex(end.stdout, /^\| kinds .* invalid \| 20 \| 422 \|/m);
  t.regex(end.stdout, /^\| requests custom .* \| 20 \| 20[01] \|/m);
});

test("--smoke sends the store's large requests beside a client that keeps its lease", async (t) => {
  const end = await runCommand("growth.ts", ["--smoke", "--all", "--only", "^store "]);
  t.is(end.code, 0, end.stdout + end.stderr);
  t.is(end.stdout.match(/^\| store .* \| 2000 \| OK \|/gm)?.length, 4);
});

test("a quadratic cost is told from one of n log n", async (t) => {
  const verdictOn = async (cost: (items: number) => number) => {
    const measure = async (items: number) => ({ items, cpuMs: cost(items), waitMs: 0, outcome: "200" });
    return growsTooFast(await measureRow("a", { name: "a", measure }, 10_000));
  };
  t.true(await verdictOn((items) => (items * items) / 1e5));
  t.false(await verdictOn((items) => (items * Math.log2(items)) / 100));
});
