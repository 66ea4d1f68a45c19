/** `quorate why AUDIT-ID`: a request's latency breakdown; without an ID, the slow requests. */

import type { RequestRecord } from "@quorate/apiserver";
import { CodedError, escapeControlCharacters } from "@quorate/base";
import { integer } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { type ClusterFlags, clusterOf, withClusterFlags } from "../cluster-flags.ts";

interface WhyFlags extends ClusterFlags {
  readonly limit: number;
  readonly output: OutputForm;
}

const PATH = "/debug/slow_requests";

async function explain(auditId: string | undefined, flags: WhyFlags): Promise<void> {
  const { limit, output } = flags;
  const [{ queryMembers, requireResponse }, { renderRequest, renderRequests }] = await Promise.all([
    import("../query-members.ts"),
    import("./render-request.ts"),
  ]);
  const query = auditId === undefined ? "" : `?auditID=${encodeURIComponent(auditId)}`;
  const members = await queryMembers(await clusterOf(flags), PATH + query, new AbortController().signal);
  const problems = members.flatMap(({ name, problem }) => (problem ? [`${name}: ${problem}`] : []));
  requireResponse(members);
  for (const problem of problems) process.stderr.write(`quorate: ${escapeControlCharacters(problem)}\n`);
  const found = members
    .flatMap(({ name, response = [] }) =>
      (response as unknown as readonly RequestRecord[]).map((record) => ({ member: name, ...record })),
    )
    .sort((a, b) => b.receivedAt - a.receivedAt)
    .slice(0, limit);
  if (auditId !== undefined && found.length === 0) {
    throw new CodedError(
      "NOT_FOUND",
      `no member keeps a request with the audit id ${JSON.stringify(auditId)}: kept are the newest that ` +
        "took --slow-request-threshold or longer (500ms), and those with the header X-Quorate-Why",
    );
  }
  await printOutput(found, output, () => {
    if (auditId !== undefined) return found.map(renderRequest).join("\n");
    return found.length === 0 ? "No slow requests.\n" : renderRequests(found);
  });
}

/** The command. */
export function whyCommand(): Command {
  return withClusterFlags(new Command("why"))
    .description("show the latency breakdown of a request, or list slow requests")
    .argument("[audit-id]", "the Audit-Id header of its response, or auditID in the audit log")
    .option("--limit <number>", "number of requests to list, newest first", integer(1, 10_000), 20)
    .addOption(outputOption("text"))
    .action(explain);
}
