/**
 * `npm run damage -- [--cases N] [--seed N]`: damages one file of a real data directory after the other, and
 * checks what `verify`, a start and a backup make of it. The cases run in a child process, which is started
 * again behind one that has killed it. The last line is a summary in JSON; the exit code is 1 where any
 * failed.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { CaseReport } from "./damage/run-cases.ts";

const { values } = parseArgs({
  options: { cases: { type: "string", default: "1000" }, seed: { type: "string", default: "1" } },
});
const [cases, seed] = [Number(values.cases), Number(values.seed)];
if (![cases, seed].every((number) => Number.isSafeInteger(number) && number > 0)) {
  process.stderr.write("--cases and --seed take whole numbers above 0\n");
  process.exit(2);
}

const summary = {
  cases,
  seed,
  wrongReads: 0,
  aborts: 0,
  otherFailures: 0,
  /** By kind of file, how often each outcome came. */
  outcomes: {} as Record<string, Record<string, number>>,
};

function count({ number, kind, what, outcome, failure }: Required<CaseReport>): void {
  const outcomes = summary.outcomes[kind] ?? {};
  summary.outcomes[kind] = { ...outcomes, [outcome]: (outcomes[outcome] ?? 0) + 1 };
  if (outcome === "wrong read") summary.wrongReads++;
  else if (outcome === "abort") summary.aborts++;
  else if (outcome === "failed") summary.otherFailures++;
  if (failure) process.stdout.write(`case ${number} (${what}): ${outcome}: ${failure}\n`);
}

for (let next = 0; next < cases; ) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-damage-"));
  const child = fork(
    new URL("./damage/run-cases.ts", import.meta.url),
    [folder, seed, next, cases].map(String),
  );
  let begun: CaseReport | undefined;
  child.on("message", (report: CaseReport) => {
    next = report.number + 1;
    begun = report.outcome ? undefined : report;
    if (report.outcome) count({ failure: "", ...report, outcome: report.outcome });
  });
  const [code, signal] = await once(child, "close");
  await rm(folder, { recursive: true, force: true });
  if (begun) count({ ...begun, outcome: "abort", failure: `the process ended by ${signal ?? code}` });
  else if (code !== 0) throw new Error("the directories could not be made");
}
process.stdout.write(`${JSON.stringify(summary)}\n`);
if (summary.wrongReads + summary.aborts + summary.otherFailures > 0) process.exitCode = 1;
