/** Runs e2e.test under Ginkgo, which runs the `[Serial]` tests alone after the others. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, openSync } from "node:fs";
import { createInterface } from "node:readline";
import { note } from "../rig/command.ts";
import type { Programs } from "../rig/go-programs.ts";
import { sandboxPath } from "../rig/machine.ts";
import { readGinkgoOutput } from "./ginkgo-output.ts";
import { recordResult } from "./results.ts";

/** Where and how the tests run. */
export interface SuiteOptions {
  readonly programs: Programs;
  readonly kubeconfig: string;
  readonly results: string;
  /** At least 2: with one process Ginkgo prints another format. */
  readonly parallel: number;
}

/** Records and prints each result as it comes. */
export async function runTests(tests: readonly string[], options: SuiteOptions): Promise<void> {
  const { programs } = options;
  const log = sandboxPath("logs/e2e.log");
  const args = [
    ...["-v", "--no-color", "--silence-skips", "--timeout=24h", `--procs=${options.parallel}`],
    ...tests.map((test) => `--focus=${test.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}\\s*$`),
    await programs("e2e.test"),
    "--",
    "--provider=skeleton",
    `--kubeconfig=${options.kubeconfig}`,
    `--kubectl-path=${await programs("kubectl")}`,
    "--disable-log-dump",
  ];
  const ginkgo = spawn(await programs("ginkgo"), args, {
    cwd: sandboxPath("state"),
    // kubectl keeps its discovery cache in the home directory.
    env: { ...process.env, HOME: sandboxPath("state") },
    stdio: ["ignore", "pipe", openSync(log, "a")],
  });
  const closed = once(ginkgo, "close");
  ginkgo.stdout!.pipe(createWriteStream(log, { flags: "a" }));
  let finished = 0;
  for await (const { result, output } of readGinkgoOutput(createInterface(ginkgo.stdout!), tests)) {
    recordResult(options.results, result, output);
    note(`${++finished}/${tests.length} ${result.status} in ${Math.round(result.seconds)} s: ${result.test}`);
  }
  await closed;
  if (finished < tests.length) note(`${tests.length - finished} tests did not run: see ${log}`);
}
