/** The flags that name a continuous backup and a moment in it. */
import type { BackupSource } from "@quorate/backup/backup-settings";
import type { Moment } from "@quorate/backup/timelines";
import { CodedError } from "@quorate/base";
import { duration, integer } from "@quorate/server/flag-values";
import { type Command, InvalidArgumentError } from "commander";

/** As commander returns them. */
export interface MomentFlags {
  readonly from?: string;
  readonly backupEncryptionKeyFile?: string;
  readonly timeline?: string;
  readonly toTime?: number;
  readonly toRevision?: number;
}

/** The description of `--from`. */
export const FROM_HELP = "the cluster's --backup-url: a folder or s3://bucket/prefix";

const RFC_3339 = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::(\d\d)([.,]\d+)?)? ?(Z|UTC|[+-]\d\d:?\d\d)$/i;

/**
 * RFC 3339, or a duration before now (`10m ago`), as milliseconds since 1970. A time zone is never guessed.
 */
export function pointInTime(text: string): number {
  const ago = /^(\d\S*) ago$/.exec(text.trim())?.[1];
  if (ago) return Date.now() - duration(ago);
  const [, date, minute, second = "00", fraction = ".0", zone = ""] = RFC_3339.exec(text.trim()) ?? [];
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.slice(-2)}` : "Z";
  const time = Date.parse(`${date}T${minute}:${second}${offset}`);
  // Date.parse takes February 30 for a day in March.
  if (Number.isNaN(time) || !new Date(`${date}T00:00Z`).toISOString().startsWith(date!)) {
    throw new InvalidArgumentError('Give a time with its zone, like 2026-03-01T14:30:00Z, or "10m ago".');
  }
  return time + Number(`0.${fraction.slice(1)}`) * 1000;
}

/** Adds the flags to a command. */
export function withMomentFlags(command: Command): Command {
  return command
    .option("--from <url>", FROM_HELP)
    .option("--to-time <time>", 'a moment, like 2026-03-01T14:30:00Z or "10m ago"', pointInTime)
    .option("--to-revision <number>", "the moment at which this revision was written", integer(1))
    .option("--timeline <name>", "which cluster's history, if several at the URL have that moment")
    .option("--backup-encryption-key-file <file>", "the key that the backup is encrypted with");
}

/** What the flags name; undefined if the backup is `file`. Throws BAD_FLAGS unless exactly one is given. */
export function readMomentFlags(
  file: string | undefined,
  flags: MomentFlags,
): { readonly source: BackupSource; readonly moment: Moment } | undefined {
  const { from, backupEncryptionKeyFile: keyFile, timeline, toTime: time, toRevision: revision } = flags;
  const bad = (message: string) => new CodedError("BAD_FLAGS", message);
  if ((file === undefined) === (from === undefined)) {
    throw bad("give either a snapshot file, or --from with the URL of a continuous backup");
  }
  if (time !== undefined && revision !== undefined) throw bad("give --to-time or --to-revision, not both");
  if (from !== undefined) return { source: { url: from, keyFile }, moment: { time, revision, timeline } };
  const given = { "to-time": time, "to-revision": revision, timeline, "backup-encryption-key-file": keyFile };
  const flag = Object.entries(given).find(([, value]) => value !== undefined)?.[0];
  if (flag) throw bad(`--${flag} is for a continuous backup: give --from URL instead of the file`);
  return undefined;
}
