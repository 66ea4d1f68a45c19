/**
 * Scans LevelDB's write logs before LevelDB does. They are not synced write by write, so after a power
 * failure later pages may have survived and earlier ones not; LevelDB would silently drop what is between,
 * and leave a hole in the applied state.
 *
 * The logs are truncated at the hole instead. Safety: every batch includes the applied index, which so goes
 * back with the truncation, and the WAL has the rest: it is trimmed only below what `syncLevelLogs` has made
 * durable. If the WAL does not reach back that far, the cause was damage and not a power failure, and the
 * state is rebuilt or the start fails.
 */
import { open, readdir, readFile, truncate } from "node:fs/promises";
import { join } from "node:path";
import { errnoOf } from "./disk-error.ts";
import { scanLevelLog } from "./level-log.ts";
import { readManifest, versionOf } from "./level-manifest.ts";

/** Where the logs must be cut: `path` at `offset`, the later ones at their start. */
export interface LevelLogCut {
  readonly path: string;
  readonly offset: number;
  readonly later: readonly string[];
}

/** The write logs in use, oldest first. */
async function logsOf(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => [] as string[]);
  const logs = names
    .filter((name) => /^\d+\.log$/.test(name))
    .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
  const needed = versionOf(await readManifest(folder)).logNumber ?? 0;
  return logs.filter((name) => Number.parseInt(name, 10) >= needed).map((name) => join(folder, name));
}

/** Where the state's logs have a hole; undefined if they have none, or only their tail is torn. */
export async function findLevelLogCut(folder: string): Promise<LevelLogCut | undefined> {
  const logs = await logsOf(folder);
  let expected: bigint | undefined;
  for (const [i, path] of logs.entries()) {
    const bytes = await readFile(path);
    const { goodBytes, nextSequence, hasLater } = scanLevelLog(bytes, expected);
    const later = await nonEmpty(logs.slice(i + 1));
    const endsHere = goodBytes < bytes.length || nextSequence === undefined;
    if (endsHere && (hasLater || later.length > 0)) return { path, offset: goodBytes, later };
    expected = nextSequence;
  }
  return undefined;
}

async function nonEmpty(paths: readonly string[]): Promise<readonly string[]> {
  const sizes = await Promise.all(paths.map(async (path) => (await readFile(path)).length));
  return paths.filter((_, i) => sizes[i]! > 0);
}

/** Truncates the logs at a hole; returns where that was. */
export async function repairLevelLogs(folder: string): Promise<LevelLogCut | undefined> {
  const cut = await findLevelLogCut(folder);
  if (cut) await cutLevelLogs(cut);
  return cut;
}

/** Durably truncates the logs. */
export async function cutLevelLogs(cut: LevelLogCut): Promise<void> {
  // The newest first: a crash in between leaves the hole to be found again.
  for (const path of [...cut.later].reverse()) await cutFile(path, 0);
  await cutFile(cut.path, cut.offset);
}

async function cutFile(path: string, size: number): Promise<void> {
  await truncate(path, size);
  await syncFile(path);
}

async function syncFile(path: string): Promise<void> {
  const file = await open(path, "r+");
  try {
    await file.datasync();
  } finally {
    await file.close();
  }
}

/**
 * Makes all that LevelDB has accepted durable. Safety: LevelDB's own sync covers its newest log only, not the
 * one before, whose content may still be on its way into a table.
 */
export async function syncLevelLogs(folder: string, onSync?: (path: string) => void): Promise<void> {
  // Compat: on Windows LevelDB opens its log for itself alone; there only its own sync is left.
  if (process.platform === "win32") return;
  for (const name of await readdir(folder)) {
    if (!/^\d+\.log$/.test(name)) continue;
    try {
      await syncFile(join(folder, name));
    } catch (error) {
      // Gone meanwhile: its content is in a table, which was synced.
      if (errnoOf(error) !== "ENOENT") throw error;
    }
    onSync?.(join(folder, name));
  }
  const handle = await open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
  onSync?.(folder);
}
