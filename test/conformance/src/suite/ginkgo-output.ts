/**
 * Reads results from the verbose output of Ginkgo with several processes, which prints a block for each test
 * as it ends. Its JSON report comes only at the very end, too late for progress and for resuming.
 *
 *     ------------------------------
 *     • [FAILED] [12.345 seconds]
 *     [sig-apps] Job [It] should run [Conformance] [sig-apps, Conformance]
 */
import type { Result } from "./results.ts";

const DELIMITER = "-".repeat(30);
const FAILED_NODE = /\[(TOP-LEVEL|It|(Just)?(Before|After)Each|DeferCleanup[^\]]*)\]/g;
const OUTCOME = /^(•|S)[^[]*(?:\[([A-Z]+)\] )?\[([\d.]+) seconds\]$/;

/** Yields each of `tests` that ends, with its output. */
export async function* readGinkgoOutput(
  lines: AsyncIterable<string> | Iterable<string>,
  tests: readonly string[],
): AsyncGenerator<{ result: Result; output: string }> {
  let block: string[] = [];
  for await (const line of lines) {
    if (line !== DELIMITER) {
      block.push(line);
      continue;
    }
    const result = findResult(block, tests);
    if (result) yield { result, output: block.join("\n") };
    block = [];
  }
}

function findResult(
  [head = "", title = ""]: readonly string[],
  tests: readonly string[],
): Result | undefined {
  const [, mark, problem, seconds] = OUTCOME.exec(head) ?? [];
  if (mark === undefined) return undefined;
  // Ginkgo marks the node that failed within the title, and appends the labels.
  const name = `${squeeze(title.replace(FAILED_NODE, ""))} `;
  const matches = tests.filter((test) => name.startsWith(`${squeeze(test)} `));
  const test = matches.sort((a, b) => b.length - a.length)[0];
  if (test === undefined) return undefined;
  const status = mark === "S" ? "skipped" : problem === undefined ? "passed" : "failed";
  return { test, status, seconds: Number(seconds) };
}

function squeeze(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}
