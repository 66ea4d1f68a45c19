/**
 * `quorate reencrypt`: rewrites stored objects with the current encryption configuration, as after a key
 * rotation.
 */
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { integer } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { renderTable } from "../../terminal/render-table.ts";
import type { RewriteProgress, RewriteResult } from "./rewrite-objects.ts";

interface ReencryptFlags {
  readonly kubeconfig: string;
  readonly requests: number;
  readonly output: OutputForm;
}

const FAILURES_SHOWN = 10;

async function reencrypt(wanted: readonly string[], flags: ReencryptFlags): Promise<void> {
  const [{ ApiClient }, { storedResources }, { rewriteObjects }, { ProgressLine }, { readKubeconfig }] =
    await Promise.all([
      import("@quorate/client/api-client"),
      import("./stored-resources.ts"),
      import("./rewrite-objects.ts"),
      import("../../terminal/progress-line.ts"),
      import("@quorate/client/kubeconfig"),
    ]);
  const client = new ApiClient(await readKubeconfig("--kubeconfig", flags.kubeconfig), {
    connections: flags.requests,
  });
  const stopping = untilAskedToStop();
  const controller = new AbortController();
  const { signal } = controller;
  void stopping.asked.then(() => {
    controller.abort(new CodedError("INTERRUPTED", "interrupted: run the same command to resume"));
  });
  const line = new ProgressLine(process.stderr);
  const progress = (now: RewriteProgress) => line.show(() => textOf(now), now.seen >= now.total);
  const results: RewriteResult[] = [];
  try {
    for (const resource of await storedResources(client, wanted, signal)) {
      results.push(await rewriteObjects(resource, { client, signal, atOnce: flags.requests, progress }));
    }
  } finally {
    line.end();
    stopping.close();
    client.close();
  }
  await printOutput(results, flags.output, () => render(results));
  if (results.some(({ failed }) => failed.length > 0)) process.exitCode = 1;
}

function textOf({ resource, seen, total, written }: RewriteProgress): string {
  const percent = total === 0 ? 100 : Math.floor((seen * 100) / total);
  return `${resource}: ${seen} of ${total} (${percent} %), ${written} written anew`;
}

function render(results: readonly RewriteResult[]): string {
  const shown = results.filter(({ written, failed }) => written > 0 || failed.length > 0);
  const seen = results.reduce((sum, result) => sum + result.seen, 0);
  const written = results.reduce((sum, result) => sum + result.written, 0);
  const failed = results.flatMap((result) =>
    result.failed.map(({ object, why }) => `${result.resource} ${object}: ${why}`),
  );
  const table = renderTable([
    ["RESOURCE", "OBJECTS", "WRITTEN ANEW", "FAILED"],
    ...shown.map((result) => [
      result.resource,
      ...[result.seen, result.written, result.failed.length].map(String),
    ]),
  ]);
  return [
    ...(shown.length > 0 ? [table] : []),
    `${seen} objects checked, ${written} rewritten.`,
    ...(written > 0
      ? ["Former values stay in the store's history until it is compacted, and in older backups."]
      : []),
    ...(failed.length > 0 ? ["", "Not written:", ...failed.slice(0, FAILURES_SHOWN)] : []),
    ...(failed.length > FAILURES_SHOWN ? [`and ${failed.length - FAILURES_SHOWN} more (-o json)`] : []),
    "",
  ].join("\n");
}

/** The command with its flags. */
export function reencryptCommand(): Command {
  return new Command("reencrypt")
    .description("rewrite stored objects with the current encryption configuration, as after a key rotation")
    .argument(
      "[resources...]",
      "only these, like secrets, deployments.apps or '*.apps' (default: all but events)",
    )
    .option("--kubeconfig <file>", "the administrator's", join(".quorate", "kubeconfig"))
    .option("--requests <number>", "concurrent requests", integer(1, 100), 8)
    .addOption(outputOption("text"))
    .action(reencrypt);
}
