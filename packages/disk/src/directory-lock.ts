/**
 * The lock that keeps a second process out of a data directory: an empty LevelDB in `lock/`, whose lock on
 * the file LOCK dies with the process, and `member.pid`, which names the process in error messages.
 *
 * Safety: LOCK is never removed, and never opened here: a process loses its lock when it closes any
 * descriptor of the file.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CodedError, hasCode } from "@quorate/base";
import type { DiskErrorCode } from "./disk-error.ts";
import { isListedAsLocked, openLockStore } from "./file-lock.ts";
import { type FileSystem, writeFileAtomically } from "./file-system.ts";
import type { LevelStore } from "./level-store.ts";

const PID_FILE = "member.pid";

/** The file that is locked while a process works on the directory. */
export function lockFileOf(directory: string): string {
  return join(directory, "lock", "LOCK");
}

/** DIRECTORY_LOCKED, naming the process. */
export async function directoryLocked(fs: FileSystem, path: string): Promise<CodedError<DiskErrorCode>> {
  const pid = await fs.readFile(join(path, PID_FILE)).catch(() => undefined);
  const number = pid && /^\d+/.exec(Buffer.from(pid).toString("latin1"))?.[0];
  const who = number ? `process ${number}` : "another process";
  const message = `the data directory ${path} is in use by ${who}: stop it, or choose another directory`;
  return new CodedError("DIRECTORY_LOCKED", message, { details: { path } });
}

/** The files that taking the lock changes. */
function filesOf(directory: string): readonly string[] {
  const folder = join(directory, "lock");
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name !== "LOCK") : [];
  return [...names.map((name) => join(folder, name)), join(directory, PID_FILE)];
}

function contentsOf(directory: string): ReadonlyMap<string, Buffer> {
  const contents = new Map<string, Buffer>();
  for (const path of filesOf(directory)) {
    try {
      contents.set(path, readFileSync(path));
    } catch {
      // Absent or unreadable: there is nothing to restore.
    }
  }
  return contents;
}

/** A lock that is held. */
export class DirectoryLock {
  readonly #path: string;
  readonly #store: LevelStore;
  readonly #found: ReadonlyMap<string, Buffer>;

  private constructor(path: string, store: LevelStore, found: ReadonlyMap<string, Buffer>) {
    this.#path = path;
    this.#store = store;
    this.#found = found;
  }

  /** Throws DIRECTORY_LOCKED. */
  static async take(fs: FileSystem, path: string): Promise<DirectoryLock> {
    const found = contentsOf(path);
    // LevelDB begins a new LOG before it takes the lock.
    const isHeld = found.has(join(path, PID_FILE)) && (await isListedAsLocked(lockFileOf(path)));
    if (isHeld) throw await directoryLocked(fs, path);
    const store = await openOrRemake(path).catch(async (error: unknown) => {
      throw hasCode(error, "DIRECTORY_LOCKED") ? await directoryLocked(fs, path) : error;
    });
    try {
      await writeFileAtomically(fs, path, PID_FILE, Buffer.from(`${process.pid}\n`));
    } catch (error) {
      await store.close();
      throw error;
    }
    return new DirectoryLock(path, store, found);
  }

  /** With `asFound`, its files are restored to how they were before it was taken. */
  async release(asFound: boolean): Promise<void> {
    try {
      rmSync(join(this.#path, PID_FILE), { force: true });
      if (asFound) {
        for (const path of filesOf(this.#path)) rmSync(path, { force: true });
        for (const [path, content] of this.#found) writeFileSync(path, content, { mode: 0o600 });
      }
    } catch {
      // The next start copes with whatever these files hold.
    }
    await this.#store.close();
  }
}

/**
 * The database holds nothing. LevelDB reads it only once it has the lock, so nobody uses one that is damaged.
 */
async function openOrRemake(directory: string): Promise<LevelStore> {
  const folder = join(directory, "lock");
  try {
    return await openLockStore(folder);
  } catch (error) {
    if (!hasCode(error, "STATE_DAMAGED") && !hasCode(error, "DISK_FAILED")) throw error;
    for (const path of filesOf(directory)) rmSync(path, { force: true });
    return openLockStore(folder);
  }
}
