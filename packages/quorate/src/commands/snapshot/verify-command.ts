/** `quorate snapshot verify`: proves a backup by restoring it in a temporary folder. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BackupSource } from "@quorate/backup/backup-settings";
import type { Moment } from "@quorate/backup/timelines";
import type { VerifiedTimeline } from "@quorate/backup/verify-backup";
import { CodedError } from "@quorate/base";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../../terminal/output.ts";
import { type MomentFlags, readMomentFlags, withMomentFlags } from "./moment-flags.ts";
import { withProgressBar } from "./with-progress-bar.ts";

interface VerifyFlags extends MomentFlags {
  readonly output: OutputForm;
}

function renderTimeline({ timeline, snapshots, segments, latest, problems, gaps }: VerifiedTimeline): string {
  const verdict = problems.length > 0 ? "DAMAGED" : "intact";
  const lines = [
    `${timeline}: ${snapshots} snapshots and ${segments} segments, ${verdict}`,
    ...(latest ? [`  restored up to ${latest.time}: revision ${latest.revision}, ${latest.keys} keys`] : []),
    ...gaps.map((gap) => `  gap: ${gap}`),
    ...problems.map((problem) => `  ${problem}`),
  ];
  return `${lines.join("\n")}\n`;
}

async function verifyAll(
  source: BackupSource,
  { timeline, output }: VerifyFlags,
  folder: string,
): Promise<void> {
  const { verifyBackup } = await import("@quorate/backup/verify-backup");
  const results = await withProgressBar("Verifying", (progress) =>
    verifyBackup(source, { folder, timeline, progress }),
  );
  await printOutput(results, output, () => results.map(renderTimeline).join(""));
  const [first, ...others] = results.flatMap(({ problems }) => problems);
  if (first)
    throw new CodedError(
      "BACKUP_DAMAGED",
      others.length > 0 ? `${first} (and ${others.length} more)` : first,
    );
}

async function verifyMoment(
  source: BackupSource,
  moment: Moment,
  output: OutputForm,
  folder: string,
): Promise<void> {
  const { withMoment } = await import("@quorate/backup/restore-moment");
  const result = await withProgressBar("Verifying", (progress) =>
    withMoment(
      source,
      { ...moment, folder, progress },
      async ({ timeline, time, revision, keys, warnings }) => {
        return { timeline, time: new Date(time).toISOString(), revision, keys, warnings };
      },
    ),
  );
  const { timeline, time, revision, keys, warnings } = result;
  const lines = [`${timeline}: restored ${time}: revision ${revision}, ${keys} keys`, ...warnings];
  await printOutput(result, output, () => `${lines.join("\n  warning: ")}\n`);
}

async function verifyFile(file: string, output: OutputForm, dataDir: string): Promise<void> {
  const { restoreBackup } = await import("@quorate/backup/restore-backup");
  const member = {
    name: "default",
    initialCluster: "default=http://localhost:2380",
    initialClusterToken: "",
  };
  const revision = (await restoreBackup({ ...member, file, dataDir, bumpRevision: 1 })).revision - 1;
  await printOutput({ file, revision }, output, () => `${file}: restored revision ${revision}\n`);
}

async function verify(file: string | undefined, flags: VerifyFlags): Promise<void> {
  const continuous = readMomentFlags(file, flags);
  const temporary = await mkdtemp(join(tmpdir(), "quorate-verify-"));
  const folder = join(temporary, "state");
  try {
    if (!continuous) await verifyFile(file!, flags.output, folder);
    else if ((flags.toTime ?? flags.toRevision) === undefined)
      await verifyAll(continuous.source, flags, folder);
    else await verifyMoment(continuous.source, continuous.moment, flags.output, folder);
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

/** The command; it fails after its output if an object is missing or damaged. */
export function verifyCommand(): Command {
  const command = new Command("verify")
    .description("prove a backup by restoring it in a temporary folder: all of it, or one moment")
    .argument("[file]", "a snapshot file; or give --from");
  return withMomentFlags(command).addOption(outputOption("text")).action(verify);
}
