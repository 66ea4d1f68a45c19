/**
 * Detects an etcd in a data directory: its database, the locks that it holds while it runs, and its position
 * when its data was migrated. etcd and Quorate never change each other's files, so without this either could
 * run on stale data unnoticed.
 */
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { BoltFile, isIntact, isLocked, parseJsonObject } from "@quorate/disk";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";

/** Whether a file name is that of an etcd WAL segment. */
export function isEtcdLogFile(name: string): boolean {
  return /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name);
}

/** The positions of etcd and of our log at the time of the migration. */
export interface TakeOver {
  /** The newest transaction of etcd's database: each start of etcd makes another. */
  readonly transaction: number;
  /** The last entry of our log then. */
  readonly lastIndex: number;
}

const NOTE = "taken-over.json";

/** The path of etcd's bbolt database. */
export function databaseOf(dataDir: string): string {
  return join(dataDir, "member", "snap", "db");
}

/** Whether etcd has left a database there. */
async function hasEtcdDatabase(dataDir: string): Promise<boolean> {
  return (await stat(databaseOf(dataDir)).catch(() => undefined)) !== undefined;
}

/** Whether a folder holds files of etcd's log. */
export async function hasEtcdLog(folder: string): Promise<boolean> {
  return (await readdir(folder).catch(() => [])).some(isEtcdLogFile);
}

/**
 * Throws DIRECTORY_LOCKED if etcd or one of its tools has the database or the WAL open. A running etcd locks
 * its last WAL segment.
 */
export async function checkNotInUse(dataDir: string, logFolder: string): Promise<void> {
  const last = (await readdir(logFolder).catch(() => [])).filter(isEtcdLogFile).sort().at(-1);
  const paths = [databaseOf(dataDir), ...(last === undefined ? [] : [join(logFolder, last)])];
  const locked = await Promise.all(paths.map(isLocked));
  const path = paths.find((_, i) => locked[i]);
  if (path === undefined) return;
  const message = `the data directory ${dataDir} is in use by an etcd, which locks ${path}: stop it first`;
  throw new CodedError("DIRECTORY_LOCKED", message, { details: { path } });
}

/** Durably records both positions. */
export async function writeTakeOver(dataDir: string, takeOver: TakeOver): Promise<void> {
  await writeFileAtomically(join(dataDir, NOTE), `${JSON.stringify(takeOver)}\n`, 0o600);
}

/**
 * The recorded positions if etcd has written to its database since; undefined if it has not, or nothing was
 * migrated.
 */
export async function findEtcdWritesSince(dataDir: string): Promise<TakeOver | undefined> {
  const path = join(dataDir, NOTE);
  const bytes = await readFile(path).catch(() => undefined);
  if (bytes === undefined || !(await hasEtcdDatabase(dataDir))) return undefined;
  const fields = parseJsonObject(bytes);
  if (!fields || !isIntact(fields, ["transaction", "lastIndex"])) {
    const wayOut = `unless etcd was started on ${join(dataDir, "member")} again, delete the file`;
    throw new CodedError("STATE_DAMAGED", `${path} is damaged: ${wayOut}`, { details: { path } });
  }
  const takeOver = fields as unknown as TakeOver;
  const file = await BoltFile.open(databaseOf(dataDir)).catch(() => undefined);
  // It is not needed any more.
  if (!file) return undefined;
  try {
    return file.transaction > takeOver.transaction ? takeOver : undefined;
  } finally {
    await file.close();
  }
}
