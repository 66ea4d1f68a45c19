/**
 * The data directory of a member that does not run, read without writing a byte to it: for `quorate verify`
 * and `quorate snapshot recover`. LevelDB can't be opened without writing, so it is opened in a temporary
 * folder that has copies of its manifest and write logs, and links to its tables.
 *
 * Bound: that folder holds the write logs (some 16 MiB) and what LevelDB compacts while it is read.
 */
import { chmod, copyFile, mkdir, mkdtemp, readdir, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { CodedError, hasCode } from "@quorate/base";
import type { StatePoint } from "@quorate/mvcc";
import { directoryLocked, lockFileOf } from "./directory-lock.ts";
import { type DiskErrorCode, diskError, errnoOf } from "./disk-error.ts";
import { isListedAsLocked, lockThroughLink } from "./file-lock.ts";
import { checkLevelFiles } from "./level-check.ts";
import { findLevelLogCut, type LevelLogCut, repairLevelLogs } from "./level-log-repair.ts";
import { LevelStore } from "./level-store.ts";
import { type DirectoryIdentity, readMemberFile } from "./member-file.ts";
import { deletedRecordsOf, dropRecords } from "./migrations/level-rewrite.ts";
import { NodeFileSystem } from "./node-file-system.ts";
import { FIRST_STATE, readStateFile } from "./state-file.ts";
import { WriteAheadLog } from "./write-ahead-log.ts";

const fs = new NodeFileSystem();

/** The applied state as a start would find it. What is written to `store` is thrown away with it. */
export interface StateCopy {
  /** The folder that it is a copy of. */
  readonly path: string;
  readonly store: LevelStore;
  readonly installedAt: StatePoint | undefined;
  /** Where a start would cut the state's own logs. */
  readonly cut: LevelLogCut | undefined;
  /** Whether a start would rewrite it, and how many resurrected records it would drop. */
  readonly isRewriteDue: boolean;
  readonly dropped: number;
}

/** An open directory; no member starts on it meanwhile. */
export class StoppedDirectory {
  readonly path: string;
  readonly identity: DirectoryIdentity;
  readonly #scratch: string;
  readonly #open: LevelStore[] = [];

  private constructor(path: string, identity: DirectoryIdentity, scratch: string) {
    this.path = path;
    this.identity = identity;
    this.#scratch = scratch;
  }

  /** Throws DIRECTORY_LOCKED while a member runs on it, DIRECTORY_MISMATCH if it is none. */
  static async open(given: string): Promise<StoppedDirectory> {
    const path = resolve(given);
    const identity = await readMemberFile(fs, path).catch((error: unknown) => {
      if (errnoOf(error) !== "ENOTDIR") throw diskError(error, "reading the data directory", path);
    });
    if (!identity) {
      const message = `${given} is not a member's data directory: it has no member.json`;
      throw new CodedError<DiskErrorCode>("DIRECTORY_MISMATCH", message, { details: { path } });
    }
    if (await isListedAsLocked(lockFileOf(path))) throw await directoryLocked(fs, path);
    // A container may have no place for temporary files.
    const scratch = await mkdtemp(join(tmpdir(), "quorate-read-"))
      .catch(() => mkdtemp(join(dirname(path), ".quorate-read-")))
      .catch((error: unknown) =>
        Promise.reject(diskError(error, "making a temporary folder (TMPDIR) in", tmpdir())),
      );
    const directory = new StoppedDirectory(path, identity, scratch);
    try {
      directory.#open.push(await lockThroughLink(lockFileOf(path), scratch));
    } catch (error) {
      // Without write permission, as on a read-only mount, the file can't be locked.
      if (!hasCode(error, "DIRECTORY_LOCKED")) return directory;
      await directory.close();
      throw await directoryLocked(fs, path);
    }
    return directory;
  }

  /** Reads all of the log. Rejects with LOG_DAMAGED, LOG_INCONSISTENT or DIRECTORY_MISMATCH. */
  async readLog(): ReturnType<typeof WriteAheadLog.open> {
    const { clusterId, memberId } = this.identity;
    const folder = join(this.path, "log");
    const opened = await WriteAheadLog.open({ fs, folder, clusterId, memberId, readOnly: true });
    await opened.log.close();
    return opened;
  }

  /** Checks the state's files and opens it, once. Rejects with STATE_DAMAGED. */
  async openState(): Promise<StateCopy> {
    const states = join(this.path, "state");
    const copy = join(this.#scratch, "state");
    try {
      const found = await readStateFile(fs, states);
      const { folder, snapshot, unheld, deleted = [] } = found ?? FIRST_STATE;
      const path = join(states, String(folder));
      if (found || (await fs.list(path)).includes("CURRENT")) await copyLevel(path, copy);
      const cut = await findLevelLogCut(path);
      const store = await LevelStore.open(copy, { shownAs: path });
      this.#open.push(store);
      const dropped = unheld ? 0 : await dropRecords(store, [...deleted, ...(await deletedRecordsOf(path))]);
      return { path, store, installedAt: snapshot ?? undefined, cut, isRewriteDue: !unheld, dropped };
    } catch (error) {
      throw diskError(error, "reading the state in", states);
    }
  }

  async close(): Promise<void> {
    for (const store of this.#open.splice(0).reverse()) await store.close();
    await rm(this.#scratch, { recursive: true, force: true });
  }
}

async function copyLevel(from: string, to: string): Promise<void> {
  const { manifest, tables } = await checkLevelFiles(from);
  await mkdir(to);
  const logs = (await readdir(from)).filter((name) => name.endsWith(".log"));
  const copy = async (name: string): Promise<void> => {
    await copyFile(join(from, name), join(to, name));
    await chmod(join(to, name), 0o600);
  };
  for (const name of ["CURRENT", manifest, ...logs]) await copy(name);
  // Safety: only the tables in use, which LevelDB never writes to. Compat: Windows may allow no links.
  for (const name of tables) await symlink(join(from, name), join(to, name)).catch(() => copy(name));
  await repairLevelLogs(to);
}
