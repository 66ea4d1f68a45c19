/** `quorate snapshot`: backup, restore and recovery from quorum loss. */
import { CodedError } from "@quorate/base";
import { type AdminFlags, openAdmin, withAdminFlags } from "@quorate/local-cluster/admin-flags";
import type { Survivor } from "@quorate/store-server/survivor";
import { Command } from "commander";
import { type OutputForm, outputOption, printOutput } from "../terminal/output.ts";
import { renderBytes, renderTable } from "../terminal/render-table.ts";
import { listCommand } from "./snapshot/list-command.ts";
import { restoreCommand, SKIP_HASH_CHECK } from "./snapshot/restore-command.ts";
import { verifyCommand } from "./snapshot/verify-command.ts";

function print(text: string): void {
  process.stdout.write(text);
}

function say(line: string): void {
  print(`${line}\n`);
}

async function save(file: string, flags: AdminFlags): Promise<void> {
  const admin = await openAdmin(flags);
  try {
    const { writeBackupFile } = await import("@quorate/backup/backup-file");
    const bytes = await writeBackupFile(file, admin.backup());
    say(`Saved ${renderBytes(bytes)} to ${file}.`);
  } finally {
    admin.close();
  }
}

function saveCommand(): Command {
  return withAdminFlags(new Command("save").description("save the key space of a running cluster to a file"))
    .argument("<file>", "output file; overwritten if it exists")
    .addHelpText("after", "\nThe stores of --etcd-servers-overrides are not included: save each by itself.")
    .action(save);
}

interface StatusFlags {
  readonly output: OutputForm;
  readonly skipHashCheck?: boolean;
}

function statusCommand(): Command {
  return new Command("status")
    .description("verify a backup and show what it holds")
    .argument("<file>", "the backup, of quorate or of etcd")
    .addOption(outputOption("table"))
    .option("--skip-hash-check", SKIP_HASH_CHECK)
    .action(async (file: string, { output, skipHashCheck }: StatusFlags) => {
      const { inspectBackup } = await import("@quorate/backup/backup-file");
      const summary = await inspectBackup(file, { skipHashCheck });
      const { hash, revision, records, keys, bytes, format, version } = summary;
      await printOutput(summary, output, () =>
        renderTable([
          ["HASH", "REVISION", "KEYS", "RECORDS", "SIZE", "FORMAT"],
          [
            ...[hash, revision, keys, records].map(String),
            renderBytes(bytes),
            version ? `${format} ${version}` : format,
          ],
        ]),
      );
    });
}

/** What is known and what is not of a cluster whose majority is gone. */
export function describeSurvivors(survivors: readonly Survivor[]): readonly string[] {
  const [best] = survivors;
  if (!best) return [];
  const lines = survivors.map(
    ({ path, name, lastTerm, lastIndex, commitIndex }) =>
      `${path}: member ${name} has entries up to ${lastIndex} (term ${lastTerm}), ` +
      `committed for certain up to ${commitIndex}`,
  );
  const open = best.lastIndex - best.commitIndex;
  return [
    ...lines,
    "",
    `${best.name} has most and is used, with all ${best.lastIndex} entries.`,
    ...(open > 0
      ? [
          `Entries ${best.commitIndex + 1} to ${best.lastIndex} may never have been acknowledged: ` +
            "they will count as written.",
        ]
      : []),
    survivors.length > best.members / 2
      ? `Nothing acknowledged is lost: these are ${survivors.length} of ${best.members} voting members. ` +
        "They could also simply be started."
      : `LOST may be whatever was acknowledged after entry ${best.lastIndex}: only ${survivors.length} of ` +
        `${best.members} voting members are here, and those that are gone may have had more.`,
  ];
}

async function recover(paths: readonly string[], flags: { to: string; yes: boolean }): Promise<void> {
  const { backUpSurvivor, compareSurvivors, inspectSurvivor } = await import(
    "@quorate/store-server/survivor"
  );
  const survivors: Survivor[] = [];
  for (const path of paths) survivors.push(await inspectSurvivor(path));
  const clusters = new Set(survivors.map(({ clusterId }) => clusterId));
  if (clusters.size > 1) {
    throw new CodedError(
      "DIRECTORY_MISMATCH",
      "the directories belong to different clusters: name those of one",
    );
  }
  survivors.sort(compareSurvivors);
  for (const line of describeSurvivors(survivors)) say(line);
  if (!flags.yes) {
    throw new CodedError("NOT_CONFIRMED", "nothing was done: give --yes where that may be lost");
  }
  const bytes = await backUpSurvivor(survivors[0]!.path, flags.to);
  say(
    `Saved ${renderBytes(bytes)} to ${flags.to}. ` +
      `Make a new cluster of it: quorate snapshot restore ${flags.to}`,
  );
}

function recoverCommand(): Command {
  return new Command("recover")
    .description("make a backup from the members that survived a quorum loss; first reports what may be lost")
    .argument("<dirs...>", "data directories of stopped members of one cluster")
    .requiredOption("--to <file>", "output file of the backup")
    .option("--yes", "write the backup; without this flag, only report what may be lost", false)
    .action(recover);
}

/** The command with its verbs. */
export function snapshotCommand(): Command {
  const command = new Command("snapshot").description("back up, restore, and recover from quorum loss");
  for (const verb of [
    saveCommand(),
    statusCommand(),
    listCommand(),
    verifyCommand(),
    restoreCommand(),
    recoverCommand(),
  ]) {
    command.addCommand(verb);
  }
  return command;
}
