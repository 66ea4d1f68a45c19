/**
 * Opens the data directory that a member is started on: its own, a fresh one, or one that an etcd has left,
 * which becomes the member's. Whatever is refused leaves the directory as it was.
 */
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { DataDirectory } from "@quorate/disk";
import { leaveEtcdLog, placeLog } from "../store/log-place.ts";
import type { ReplicaSettings } from "./replica-settings.ts";

type Settings = Pick<ReplicaSettings, "dataDir" | "name" | "walDir">;

/** Rejects with a CodedError of one line that says the way out. */
export async function openDirectory(
  settings: Settings,
  note: (line: string) => void,
): Promise<DataDirectory> {
  const { dataDir, walDir } = settings;
  const isOurs = await exists(join(dataDir, "member.json"));
  // Etcd's own data: what reads it is loaded only where there is any.
  if (await exists(join(dataDir, "member", "snap", "db"))) {
    const directory = await (isOurs ? openAgain : takeOver)(settings, note);
    if (directory) return directory;
  }
  if (walDir !== undefined) await placeLog(dataDir, walDir);
  return DataDirectory.open({ path: dataDir });
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined)) !== undefined;
}

async function takeOver(settings: Settings, note: (line: string) => void): Promise<DataDirectory> {
  const { dataDir, walDir, name } = settings;
  const [{ takeOverEtcd }, { hasEtcdLog, refuseWhileInUse }] = await Promise.all([
    import("@quorate/backup/take-over-etcd"),
    import("@quorate/backup/etcd-traces"),
  ]);
  const isElsewhere = walDir !== undefined && (await hasEtcdLog(walDir));
  const logFolder = isElsewhere ? walDir : join(dataDir, "member", "wal");
  await refuseWhileInUse(dataDir, logFolder);
  const before = new Set(await readdir(dataDir));
  let directory: DataDirectory | undefined;
  try {
    if (walDir !== undefined) await placeLog(dataDir, walDir);
    directory = await DataDirectory.open({ path: dataDir });
    await takeOverEtcd(directory, name, note, logFolder);
    return directory;
  } catch (error) {
    await directory?.close();
    // Only who has had the directory for itself may tidy it up.
    const made = directory ? (await readdir(dataDir)).filter((entry) => !before.has(entry)) : [];
    for (const entry of made) await rm(join(dataDir, entry), { recursive: true, force: true });
    if (walDir !== undefined) await leaveEtcdLog(walDir);
    throw error;
  }
}

/**
 * A directory that was taken over before. Where its etcd was started again meanwhile, and nothing was written
 * here, it is taken over anew; where both have gone on, nobody can tell which of them is wanted.
 */
async function openAgain(
  settings: Settings,
  note: (line: string) => void,
): Promise<DataDirectory | undefined> {
  const { dataDir } = settings;
  const { findEtcdGoneOn } = await import("@quorate/backup/etcd-traces");
  const before = await findEtcdGoneOn(dataDir);
  if (!before) return undefined;
  const directory = await DataDirectory.open({ path: dataDir });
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
          `move ${member} away to go on without what etcd has written since, or all but it to take that over`,
      );
    }
    await rm(join(dataDir, "member.json"));
  } finally {
    await directory.close();
  }
  return takeOver(settings, note);
}
