/** The flags of continuous backup, for `quorate serve` and `quorate cluster`. */
import { BACKUP_FLAG_HELP, type BackupSettings, backupSettingsOf } from "@quorate/backup/backup-settings";
import { duration } from "./flag-values.ts";

/** As commander returns them. */
export interface BackupFlags {
  readonly backupUrl?: string;
  readonly backupEncryptionKeyFile?: string;
  readonly backupSnapshotInterval?: number;
  readonly backupRetention?: number;
}

/** Each has a parser, so that an empty value, as of an unset variable, does not turn the backup off. */
export const BACKUP_FLAGS: readonly (readonly [string, string, (text: string) => unknown])[] = [
  ["--backup-url <url>", BACKUP_FLAG_HELP.url, (text) => text],
  ["--backup-encryption-key-file <file>", BACKUP_FLAG_HELP.keyFile, (text) => text],
  ["--backup-snapshot-interval <duration>", BACKUP_FLAG_HELP.snapshotInterval, duration],
  ["--backup-retention <duration>", BACKUP_FLAG_HELP.retention, duration],
];

/** Undefined without `--backup-url`. Throws BAD_FLAGS. */
export function readBackupFlags(flags: BackupFlags): BackupSettings | undefined {
  return backupSettingsOf({
    url: flags.backupUrl,
    keyFile: flags.backupEncryptionKeyFile,
    snapshotIntervalMs: flags.backupSnapshotInterval,
    retentionMs: flags.backupRetention,
  });
}

/** The same flags as arguments of `quorate serve`. Throws BAD_FLAGS. */
export function backupArgs(flags: BackupFlags): string[] {
  const settings = readBackupFlags(flags);
  if (!settings) return [];
  return [
    `--backup-url=${settings.url}`,
    `--backup-snapshot-interval=${settings.snapshotIntervalMs}ms`,
    `--backup-retention=${settings.retentionMs}ms`,
    ...(settings.keyFile ? [`--backup-encryption-key-file=${settings.keyFile}`] : []),
  ];
}
