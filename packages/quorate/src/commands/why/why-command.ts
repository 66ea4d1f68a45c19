/** `quorate why AUDIT-ID`: a request's latency breakdown; without an ID, the slow requests. */
import { join } from "node:path";
import type { RequestRecord } from "@quorate/apiserver";
import { CodedError, escapeControlCharacters } from "@quorate/base";
import { integer } from "@quorate/server/flag-values";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";

interface WhyFlags {
  readonly kubeconfig: string;
  readonly limit: number;
  readonly output: OutputForm;
}

const PATH = "/debug/slow_requests";

async function explain(auditId: string | undefined, { kubeconfig, limit, output }: WhyFlags): Promise<void> {
  const [{ queryMembers }, { renderRequest, renderRequests }] = await Promise.all([
    import("../reencrypt/query-members.ts"),
    import("./render-request.ts"),
  ]);
  const query = auditId === undefined ? "" : `?auditID=${encodeURIComponent(auditId)}`;
  const members = await queryMembers(kubeconfig, PATH + query, new AbortController().signal);
  const problems = members.flatMap(({ name, problem }) => (problem ? [`${name}: ${problem}`] : []));
  if (problems.length === members.length) throw new CodedError("API_REFUSED", problems.join("\n"));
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
  return new Command("why")
    .description("show the latency breakdown of a request, or list slow requests")
    .argument("[audit-id]", "the Audit-Id header of its response, or auditID in the audit log")
    .option("--kubeconfig <file>", "the administrator's", join(".quorate", "kubeconfig"))
    .option("--limit <number>", "number of requests to list, newest first", integer(1, 10_000), 20)
    .addOption(outputOption("text"))
    .action(explain);
}
