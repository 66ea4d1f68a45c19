/**
 * `quorate reencrypt`: rewrites stored objects with the current encryption configuration, as after a key
 * rotation.
 */

import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client/api-client";
import { untilAskedToStop } from "@quorate/host/stop-signals";
import { integer } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { renderTable } from "../../terminal/render-table.ts";
import { type ClusterFlags, clusterOf, withClusterFlags } from "../cluster-flags.ts";
import type { RewriteProgress, RewriteResult } from "./rewrite-objects.ts";

interface ReencryptFlags extends ClusterFlags {
  readonly requests: number;
  readonly output: OutputForm;
}

const FAILURES_SHOWN = 10;
/** A long run outlasts the restart of a member. */
const BACKOFF_MS = [200, 400, 800, 1_600, 3_200, 6_400, 12_800];

async function reencrypt(wanted: readonly string[], flags: ReencryptFlags): Promise<void> {
  const [{ withClient }, { storedResources }, { rewriteObjects }, { ProgressLine }] = await Promise.all([
    import("@quorate/client/find-cluster"),
    import("./stored-resources.ts"),
    import("./rewrite-objects.ts"),
    import("../../terminal/progress-line.ts"),
  ]);
  const cluster = await clusterOf(flags);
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
    const rewrite = async (client: ApiClient) => {
      for (const resource of await storedResources(client, wanted, signal)) {
        results.push(await rewriteObjects(resource, { client, signal, atOnce: flags.requests, progress }));
      }
    };
    await withClient(cluster, rewrite, { connections: flags.requests, backoffMs: BACKOFF_MS });
  } finally {
    line.end();
    stopping.close();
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
  return withClusterFlags(new Command("reencrypt"))
    .description("rewrite stored objects with the current encryption configuration, as after a key rotation")
    .argument(
      "[resources...]",
      "only these, like secrets, deployments.apps or '*.apps' (default: all but events)",
    )
    .option("--requests <number>", "concurrent requests", integer(1, 100), 8)
    .addOption(outputOption("text"))
    .action(reencrypt);
}
