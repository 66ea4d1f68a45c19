import { execFile } from "node:child_process";
import { join } from "node:path";
import test from "ava";

const SWEEP = join(import.meta.dirname, "../../../scripts/damage-sweep.ts");

test("damaged directories are served whole, rebuilt, or rejected and left as they were", async (t) => {
  const output = await new Promise<string>((resolve) => {
    execFile(process.execPath, [SWEEP, "--cases", "16"], (_, stdout, stderr) => resolve(stdout || stderr));
  });
  const summary = JSON.parse(output.trim().split("\n").at(-1)!);
  t.like(summary, { wrongReads: 0, aborts: 0, otherFailures: 0 }, output);
  const outcomes = Object.values<object>(summary.outcomes).flatMap((counts) => Object.keys(counts));
  t.deepEqual([...new Set(outcomes)].sort(), ["rebuilt", "refused", "served"]);
});
