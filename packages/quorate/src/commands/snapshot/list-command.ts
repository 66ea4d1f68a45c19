/** `quorate snapshot list`: the moments that a continuous backup can restore. */
import type { RestorableSpan } from "@quorate/backup/list-backup";
import { CodedError } from "@quorate/base";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { renderBytes, renderTable } from "../../terminal/render-table.ts";
import { FROM_HELP } from "./moment-flags.ts";

function renderSpans(spans: readonly RestorableSpan[]): string {
  return renderTable([
    ["TIMELINE", "FROM", "TO", "REVISIONS", "SNAPSHOTS", "SIZE"],
    ...spans.map(({ timeline, from, to, fromRevision, toRevision, snapshots, bytes }) => [
      ...[timeline, from, to, `${fromRevision} to ${toRevision ?? "?"}`],
      ...[String(snapshots), renderBytes(bytes)],
    ]),
  ]);
}

/** The command; it fails after its output if an object is missing. */
export function listCommand(): Command {
  return new Command("list")
    .description("show the times and revisions that a continuous backup can restore")
    .requiredOption("--from <url>", FROM_HELP)
    .addOption(outputOption("table"))
    .action(async ({ from, output }: { from: string; output: OutputForm }) => {
      const { listBackup } = await import("@quorate/backup/list-backup");
      const listing = await listBackup({ url: from });
      await printOutput(listing, output, () => renderSpans(listing.spans));
      if (listing.problems.length > 0) throw new CodedError("BACKUP_MISSING", listing.problems.join("; "));
    });
}
