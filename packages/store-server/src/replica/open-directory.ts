/**
 * Opens a member's data directory: its own, a new one, or one left by etcd, which is migrated. On any error
 * the directory stays unchanged.
 */
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { DataDirectory, tableBytesFor } from "@quorate/disk";
import { leaveEtcdLog, placeLog } from "../store/wal-dir.ts";
import type { ReplicaSettings } from "./replica-settings.ts";

type Settings = Pick<ReplicaSettings, "dataDir" | "name" | "walDir"> & { readonly quotaBytes?: number };

/** Rejects with a one-line CodedError that names the fix. */
export async function openDirectory(
  settings: Settings,
  note: (line: string) => void,
): Promise<DataDirectory> {
  const { dataDir, walDir } = settings;
  const isOurs = await exists(join(dataDir, "member.json"));
  // etcd's data: the code that reads it is loaded only when needed.
  if (await exists(join(dataDir, "member", "snap", "db"))) {
    const directory = await (isOurs ? openAgain : takeOver)(settings, note);
    if (directory) return directory;
  }
  if (walDir !== undefined) await placeLog(dataDir, walDir);
  return DataDirectory.open({
    path: dataDir,
    level: { tableBytes: tableBytesFor(settings.quotaBytes ?? 0) },
  });
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined)) !== undefined;
}

async function takeOver(settings: Settings, note: (line: string) => void): Promise<DataDirectory> {
  const { dataDir, walDir, name } = settings;
  const [{ takeOverEtcd }, { hasEtcdLog, checkNotInUse }] = await Promise.all([
    import("@quorate/backup/take-over-etcd"),
    import("@quorate/backup/etcd-traces"),
  ]);
  const isElsewhere = walDir !== undefined && (await hasEtcdLog(walDir));
  const logFolder = isElsewhere ? walDir : join(dataDir, "member", "wal");
  await checkNotInUse(dataDir, logFolder);
  const before = new Set(await readdir(dataDir));
  let directory: DataDirectory | undefined;
  try {
    if (walDir !== undefined) await placeLog(dataDir, walDir);
    directory = await DataDirectory.open({
      path: dataDir,
      level: { tableBytes: tableBytesFor(settings.quotaBytes ?? 0) },
    });
    await takeOverEtcd(directory, name, note, logFolder);
    return directory;
  } catch (error) {
    await directory?.close();
    // Clean up only after having held the directory's lock.
    const made = directory ? (await readdir(dataDir)).filter((entry) => !before.has(entry)) : [];
    for (const entry of made) await rm(join(dataDir, entry), { recursive: true, force: true });
    if (walDir !== undefined) await leaveEtcdLog(walDir);
    throw error;
  }
}

/**
 * Opens a directory that was migrated from etcd earlier. If etcd ran on it since and this member wrote
 * nothing, it is migrated again. If both have written, the operator must choose.
 */
async function openAgain(
  settings: Settings,
  note: (line: string) => void,
): Promise<DataDirectory | undefined> {
  const { dataDir } = settings;
  const { findEtcdWritesSince } = await import("@quorate/backup/etcd-traces");
  const before = await findEtcdWritesSince(dataDir);
  if (!before) return undefined;
  const directory = await DataDirectory.open({
    path: dataDir,
    level: { tableBytes: tableBytesFor(settings.quotaBytes ?? 0) },
  });
  try {
    const { log, recovered } = await directory.openLog({ readOnly: true });
    await log.close();
    const lastIndex = recovered.entries.at(-1)?.index ?? recovered.start.index;
    if (lastIndex > before.lastIndex) {
      const member = join(dataDir, "member");
      throw new CodedError(
        "DIRECTORY_MISMATCH",
        `etcd has written to ${member} after its data was taken over, and so has this member ` +
          `to ${dataDir}: ` +
          `move ${member} away to discard what etcd has written since, or all but it to migrate again`,
      );
    }
    await rm(join(dataDir, "member.json"));
  } finally {
    await directory.close();
  }
  return takeOver(settings, note);
}
