/**
 * `quorate verify DIR`: reads every record and key of a stopped member's data directory and reports damage.
 */

import type { DirectoryReport } from "@quorate/store-server/verify-member";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";
import { renderBytes } from "../terminal/render-table.ts";

/** The report in lines. */
function renderReport(report: DirectoryReport): string {
  const { log, state, content, problems } = report;
  const torn = log.tornBytes ? `, ${log.tornBytes} bytes of an interrupted write will be cut` : "";
  const lines = [
    `${report.path}: member ${report.name} (${report.memberId.toString(16)}) of cluster ` +
      `${report.clusterId.toString(16)}`,
    `log: entries ${log.firstIndex} to ${log.lastIndex} in ${log.segments} segments, term ${log.term}, ` +
      `committed up to ${log.commit}${torn}`,
    `state: ${state.entries} records, ${renderBytes(state.bytes)}`,
  ];
  if (content) {
    lines.push(
      `content: revision ${content.revision}, compacted below ${content.compactRevision}, ` +
        `${content.keys} keys, ` +
        `${content.leases} leases, applied up to entry ${content.appliedIndex}, hash ${content.hash}`,
      `members: ${content.members.join(", ") || "not known yet"}`,
    );
    if (content.alarms.length > 0) lines.push(`alarms: ${content.alarms.join(", ")}`);
  }
  if (state.dropped > 0) {
    lines.push(
      `${state.dropped} records that a compaction had dropped are back: the next start drops them again`,
    );
  }
  if (report.revived.length > 0) {
    const keys = report.revived.map((key) => JSON.stringify(key)).join(", ");
    const outlook = problems.length > 0 ? "" : ", and the next start drops them again";
    lines.push(`deleted keys have come back${outlook}: ${keys}`);
  }
  lines.push(...problems.map((problem) => `PROBLEM: ${problem}`));
  lines.push(problems.length > 0 ? "The directory is damaged." : "The directory is sound.");
  return `${lines.join("\n")}\n`;
}

/** The command. */
export function verifyCommand(): Command {
  return new Command("verify")
    .description("check a stopped member's data directory from end to end, without changing it")
    .argument("<dir>", "the member's data directory, for example .quorate/m1")
    .addOption(outputOption("text"))
    .action(async (path: string, { output }: { readonly output: OutputForm }) => {
      const { verifyMember } = await import("@quorate/store-server/verify-member");
      const report = await verifyMember(path);
      if (report.problems.length > 0) process.exitCode = 1;
      await printOutput(report, output, () => renderReport(report));
    });
}
