/** The settings of continuous backup, and their checks. Imports little, since flag parsers use it. */
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { CodedError } from "@quorate/base";

/** Where a backup is, and its key. */
export interface BackupSource {
  /** A folder, `file:///folder`, or `s3://bucket/prefix?endpoint=URL&region=NAME`. */
  readonly url: string;
  /** Holds 32 bytes in base64 or hexadecimal; absent: no encryption. */
  readonly keyFile?: string;
}

/** Plain data, so that it can be handed to a worker thread. */
export interface BackupSettings extends BackupSource {
  readonly snapshotIntervalMs: number;
  /** Every moment that is at most this old stays restorable. */
  readonly retentionMs: number;
  /** The time between two uploads of changes; default: a second. */
  readonly uploadIntervalMs?: number;
}

/** A parsed `s3://` URL. */
export interface S3Location {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
  readonly endpoint?: string;
  readonly region?: string;
}

/** The descriptions of the flags, which `serve`, `store` and `cluster` share. */
export const BACKUP_FLAG_HELP = {
  url: "back up continuously to this folder or s3://bucket/prefix (the same on every member)",
  keyFile: "file with a 32-byte key in base64 or hex that encrypts the backup",
  snapshotInterval: "time between two snapshots of the backup (default: 1h)",
  retention: "how far back the backup can be restored (default: 72h)",
} as const;

const HOUR_MS = 3_600_000;
const FORMS = "give a folder, or s3://bucket/prefix with an optional ?endpoint=URL&region=NAME";

function badFlags(message: string): CodedError {
  return new CodedError("BAD_FLAGS", message);
}

/**
 * Throws BAD_FLAGS, naming `flag` and the fix. The message never repeats the URL, which may hold a secret.
 */
export function parseBackupUrl(text: string, flag: string): { readonly folder: string } | S3Location {
  const bad = (why: string, fix = FORMS) => badFlags(`${flag} ${why}: ${fix}`);
  if (text.trim() === "") throw bad("is empty");
  if (!/^([a-z][a-z0-9+.-]*:\/\/|s3:|file:)/i.test(text)) return { folder: resolve(text) };
  if (!URL.canParse(text)) throw bad("is not a valid URL");
  const url = new URL(text);
  if (url.protocol === "file:") {
    if (url.host !== "") throw bad("names a host", "write file:///folder, with three slashes");
    return { folder: fileURLToPath(url) };
  }
  if (url.protocol !== "s3:") throw bad(`has the unsupported scheme ${url.protocol}`);
  if (url.username || url.password) {
    throw bad("holds credentials", "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead");
  }
  if (url.hostname === "" || url.port !== "") throw bad("does not begin with a bucket's name");
  const unknown = [...url.searchParams.keys()].find((name) => name !== "endpoint" && name !== "region");
  if (unknown !== undefined) throw bad(`has the unknown parameter ${JSON.stringify(unknown)}`);
  const endpoint = url.searchParams.get("endpoint") ?? undefined;
  if (endpoint !== undefined && !(/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint))) {
    throw bad("has an invalid endpoint", "write endpoint=https://host:port");
  }
  if (url.hash !== "" || /%(?![0-7][0-9a-f]|[c-f][0-9a-f]%|[89ab][0-9a-f])/i.test(url.pathname)) {
    throw bad("has an unescaped # or %", "write them as %23 and %25");
  }
  const path = decodeURIComponent(url.pathname).replace(/^\/+|\/+$/g, "");
  const region = url.searchParams.get("region") || undefined;
  return { bucket: url.hostname, prefix: path && `${path}/`, endpoint, region };
}

/** The settings for the flags that were given; undefined without `--backup-url`. Throws BAD_FLAGS. */
export function backupSettingsOf(given: Partial<BackupSettings>): BackupSettings | undefined {
  const { url, keyFile, snapshotIntervalMs, retentionMs } = given;
  const durations = [
    ["--backup-snapshot-interval", snapshotIntervalMs],
    ["--backup-retention", retentionMs],
  ] as const;
  if (url === undefined) {
    const flag =
      keyFile !== undefined
        ? "--backup-encryption-key-file"
        : durations.find(([, ms]) => ms !== undefined)?.[0];
    if (flag) throw badFlags(`${flag} has no effect without --backup-url: add that, or leave it out`);
    return undefined;
  }
  if (keyFile === "") throw badFlags("--backup-encryption-key-file is empty: name a file, or leave it out");
  const short = durations.find(([, ms]) => ms !== undefined && ms < 1000);
  if (short) throw badFlags(`${short[0]} is less than a second: give a duration like 30m or 72h`);
  const location = parseBackupUrl(url, "--backup-url");
  return {
    url: "folder" in location ? location.folder : url,
    keyFile: keyFile && resolve(keyFile),
    snapshotIntervalMs: snapshotIntervalMs ?? HOUR_MS,
    retentionMs: retentionMs ?? 72 * HOUR_MS,
  };
}
