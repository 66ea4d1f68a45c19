/** The results folder. Each test is appended to results.jsonl as it ends, so that a run can resume. */
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findUnsupportedReason } from "./selection.ts";

/** One attempt at one test. */
export interface Result {
  readonly test: string;
  readonly status: "passed" | "failed" | "skipped";
  readonly seconds: number;
  /** The file with its output, relative to the folder; only if it did not pass. */
  readonly log?: string;
}

/** All attempts, oldest first. */
export function readResults(folder: string): Result[] {
  const file = join(folder, "results.jsonl");
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.filter(Boolean).map((line) => JSON.parse(line) as Result);
}

/** Appends a result, and keeps the output of a test that did not pass. */
export function recordResult(folder: string, result: Result, output: string): void {
  let log: string | undefined;
  if (result.status !== "passed") {
    log = `failures/${createHash("sha256").update(output).digest("hex").slice(0, 12)}.log`;
    mkdirSync(join(folder, "failures"), { recursive: true });
    writeFileSync(join(folder, log), output);
  }
  appendFileSync(join(folder, "results.jsonl"), `${JSON.stringify({ ...result, log })}\n`);
}

/** The tests that can run and have not passed yet. */
export function pendingTests(tests: readonly string[], results: readonly Result[]): string[] {
  const passed = new Set(results.filter(({ status }) => status === "passed").map(({ test }) => test));
  return tests.filter((test) => !passed.has(test) && findUnsupportedReason(test) === undefined);
}

/** A line for each test that did not pass at the first attempt, then the totals. */
export function summarize(tests: readonly string[], results: readonly Result[]): string {
  const attemptsOf = Map.groupBy(results, ({ test }) => test);
  const counts = { passed: 0, repeated: 0, failed: 0, skipped: 0, unsupported: 0, notRun: 0 };
  const lines: string[] = [];
  for (const test of tests) {
    const attempts = attemptsOf.get(test) ?? [];
    const passedAt = attempts.findIndex(({ status }) => status === "passed");
    const reason = findUnsupportedReason(test);
    const last = attempts.at(-1);
    if (passedAt >= 0) {
      counts.passed++;
      if (passedAt === 0) continue;
      counts.repeated++;
      lines.push(`passed at attempt ${passedAt + 1}: ${test} (${attempts[0]!.log})`);
    } else if (reason !== undefined) {
      counts.unsupported++;
      lines.push(`can't run here: ${test} (${reason})`);
    } else if (last) {
      counts[last.status]++;
      lines.push(`${last.status}: ${test} (${last.log})`);
    } else counts.notRun++;
  }
  const totals =
    `${tests.length} tests: ${counts.passed} passed (${counts.repeated} of them when repeated), ` +
    `${counts.failed} failed, ${counts.skipped} skipped, ${counts.unsupported} can't run here, ` +
    `${counts.notRun} not run`;
  return [...lines.sort(), totals].join("\n");
}
