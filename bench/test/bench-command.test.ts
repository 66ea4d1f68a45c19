import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { readBenchOptions } from "../src/bench-options.ts";
import { experiments } from "../src/experiments/index.ts";
import type { Measurement } from "../src/measure.ts";
import type { Skipped } from "../src/run-plan.ts";
import { workloads } from "../src/workloads/index.ts";
import { runCommand } from "./run-command.ts";
import { findSvgProblem } from "./svg-check.ts";

interface Results {
  readonly measurements: Measurement[];
  readonly findings: { experiment: string }[];
  readonly skipped: Skipped[];
}

/** Experiments that start servers of their own take two minutes together: `npm run test:reference` runs them. */
const IN_PROCESS = ["test-planes", "expressions", "libraries"];
const chosen = experiments
  .filter(
    ({ name, needsReference }) => !needsReference && (process.env["TEST_ALL"] || IN_PROCESS.includes(name)),
  )
  .map(({ name }) => name);

test("--smoke runs every workload and the experiments, and leaves JSON, a table and plots", async (t) => {
  const out = await mkdtemp(join(tmpdir(), "quorate-bench-test-"));
  t.teardown(() => rm(out, { recursive: true, force: true }));
  const only = [...workloads.map(({ name }) => name), ...chosen].join();
  const end = await runCommand("main.ts", ["--smoke", "--only", only, "--out", out]);
  t.is(end.code, 0, end.stdout.slice(-3_000) + end.stderr.slice(-1_000));
  const { measurements, findings, skipped } = JSON.parse(
    await readFile(join(out, "bench.json"), "utf8"),
  ) as Results;
  t.deepEqual(
    skipped.filter(({ unsupported }) => !unsupported),
    [],
  );
  const unsupported = skipped.length;
  const seen = new Set(measurements.map(({ workload }) => workload));
  t.is(seen.size + unsupported, workloads.length);
  t.deepEqual([...new Set(findings.map(({ experiment }) => experiment))], chosen);
  for (const measurement of measurements) {
    t.true(measurement.operations > 0 && measurement.operationsPerSecond > 0, measurement.workload);
    t.deepEqual(measurement.errors, {}, `${measurement.workload} on ${measurement.surface}`);
  }
  t.true((await readFile(join(out, "bench.md"), "utf8")).includes("| store-put | embedded |"));
  const plots = (await readdir(out)).filter((file) => file.endsWith(".svg"));
  t.true(plots.length > 10);
  for (const plot of plots) t.is(findSvgProblem(await readFile(join(out, plot), "utf8")), undefined, plot);
});

test("a flag that can't be used is refused in one line that names it", async (t) => {
  const unknown = await runCommand("main.ts", ["--only", "creat"]);
  t.is(unknown.code, 1);
  t.regex(unknown.stderr, /^bench: --only: there is no "creat"; there are: create, /);
  t.throws(() => readBenchOptions(["--rounds", "0"]), {
    message: '--rounds must be a whole number from 1 on, not "0"',
  });
  t.throws(() => readBenchOptions(["--protocol", "h3"]), {
    message: '--protocol must be h2 or http1, not "h3"',
  });
});
