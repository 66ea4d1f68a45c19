/**
 * Whether another program holds a lock on a file, for programs that lock what they use, as etcd does. Node
 * has no API for file locks, so this uses LevelDB, which locks the file LOCK of its folder.
 */
import { mkdtemp, open, readFile, realpath, rm, stat, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasCode } from "@quorate/base";
import { errnoOf } from "./disk-error.ts";
import { LevelStore } from "./level-store.ts";

/** Of either kind of lock (flock, fcntl); false if there is no such file. Nothing is changed. */
export async function isLocked(path: string): Promise<boolean> {
  const place = await realpath(path).catch(() => undefined);
  if (place === undefined) return false;
  if (process.platform === "win32") return isUnreadable(place);
  return (await isListedAsLocked(place)) || (await isRefused(place));
}

/** A locked file can't be read on Windows. */
async function isUnreadable(path: string): Promise<boolean> {
  try {
    const file = await open(path, "r");
    await file.read(Buffer.alloc(1), 0, 1, 0).finally(() => file.close());
    return false;
  } catch (error) {
    return errnoOf(error) === "EBUSY" || errnoOf(error) === "EPERM";
  }
}

/**
 * Linux lists all locks: `1: FLOCK  ADVISORY  WRITE 4711 08:01:1234 0 EOF`, with the device and the inode.
 */
export async function isListedAsLocked(path: string): Promise<boolean> {
  const file = await stat(path, { bigint: true }).catch(() => undefined);
  if (!file) return false;
  const { dev, ino } = file;
  const locks = await readFile("/proc/locks", "latin1").catch(() => "");
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
  const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn);
  const hex = (number: bigint): string => number.toString(16).padStart(2, "0");
  return locks.includes(` ${hex(major)}:${hex(minor)}:${ino} `);
}

/** A LevelDB that is opened for its lock alone. Throws DIRECTORY_LOCKED. */
export function openLockStore(folder: string): Promise<LevelStore> {
  return LevelStore.open(folder, { writeBufferBytes: 65_536, cacheBytes: 65_536 });
}

/** Locks the file at `path`, which must exist, until the store in the empty `folder` is closed. */
export async function lockThroughLink(path: string, folder: string): Promise<LevelStore> {
  await symlink(await realpath(path), join(folder, "LOCK"));
  return openLockStore(folder);
}

/** Has LevelDB try to lock it, under another name. */
async function isRefused(path: string): Promise<boolean> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-lock-")).catch(() => undefined);
  // A container without a place for temporary files: the system's list has to do.
  if (folder === undefined) return false;
  try {
    await (await lockThroughLink(path, folder)).close();
    return false;
  } catch (error) {
    // Without write permission the file can't be locked, so the result is unknown.
    return hasCode(error, "DIRECTORY_LOCKED");
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
