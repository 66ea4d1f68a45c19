/**
 * A member's data directory: who it belongs to, the lock that keeps a second process out, the log and the
 * state.
 *
 *   member.json       format version, cluster id, member id, name, and an id of the directory itself
 *   lock/, member.pid a LevelDB whose lock dies with the process, and the holder's pid for error messages
 *   log/              segments of the write-ahead log
 *   state/            state.json and the LevelDB folder that it names
 */
import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import type { StatePoint } from "@quorate/mvcc";
import { DirectoryLock } from "./directory-lock.ts";
import { diskError } from "./disk-error.ts";
import type { FileSystem } from "./file-system.ts";
import type { LevelStore, LevelStoreOptions } from "./level-store.ts";
import {
  DIRECTORY_FORMAT_VERSION,
  type DirectoryIdentity,
  readMemberFile,
  writeMemberFile,
} from "./member-file.ts";
import { NodeFileSystem } from "./node-file-system.ts";
import { StateFolder } from "./state-folder.ts";
import { WriteAheadLog, type WriteAheadLogOptions } from "./write-ahead-log.ts";

/** The directory's path, file system and memory limits. */
export interface DataDirectoryOptions {
  readonly path: string;
  readonly fs?: FileSystem;
  readonly level?: LevelStoreOptions;
}

/** An open and locked data directory. */
export class DataDirectory {
  readonly path: string;
  readonly #fs: FileSystem;
  readonly #level: LevelStoreOptions;
  readonly #lock: DirectoryLock;
  #identity: DirectoryIdentity | undefined;

  private constructor(path: string, fs: FileSystem, level: LevelStoreOptions, lock: DirectoryLock) {
    this.path = path;
    this.#fs = fs;
    this.#level = level;
    this.#lock = lock;
  }

  /** Makes the directory if absent and locks it. Throws DIRECTORY_LOCKED, DIRECTORY_NOT_WRITABLE, ... */
  static async open(options: DataDirectoryOptions): Promise<DataDirectory> {
    const path = resolve(options.path);
    const fs = options.fs ?? new NodeFileSystem();
    let lock: DirectoryLock | undefined;
    try {
      await fs.makeFolder(path);
      lock = await DirectoryLock.take(fs, path);
      const directory = new DataDirectory(path, fs, options.level ?? {}, lock);
      directory.#identity = await readMemberFile(fs, path);
      return directory;
    } catch (error) {
      await lock?.release(true);
      throw diskError(error, "opening the data directory", path);
    }
  }

  /** Undefined while the directory is fresh. */
  get identity(): DirectoryIdentity | undefined {
    return this.#identity;
  }

  /** Marks a fresh directory as a member's. */
  async writeIdentity(identity: Omit<DirectoryIdentity, "formatVersion" | "directoryId">): Promise<void> {
    const directoryId = randomBytes(8).readBigUInt64BE() | 1n;
    const whole = { ...identity, directoryId, formatVersion: DIRECTORY_FORMAT_VERSION };
    await writeMemberFile(this.#fs, this.path, whole);
    this.#identity = whole;
  }

  /** Opens the log of the directory's member, or of its future member. */
  openLog(
    options: Partial<WriteAheadLogOptions> = {},
    identity: Pick<DirectoryIdentity, "clusterId" | "memberId"> = this.#identity!,
  ): ReturnType<typeof WriteAheadLog.open> {
    const { clusterId, memberId } = identity;
    return WriteAheadLog.open({ ...options, fs: this.#fs, folder: `${this.path}/log`, clusterId, memberId });
  }

  openState(): Promise<StateFolder> {
    return StateFolder.open(this.#fs, `${this.path}/state`, this.#level);
  }

  /** See `StateFolder.openToCheck`. */
  openStateToCheck(): Promise<StateFolder> {
    return StateFolder.openToCheck(this.#fs, `${this.path}/state`, this.#level);
  }

  /** See `StateFolder.rebuild`. */
  rebuildState(fill: (store: LevelStore) => Promise<StatePoint>): Promise<StateFolder> {
    return StateFolder.rebuild(this.#fs, `${this.path}/state`, this.#level, fill);
  }

  /**
   * Releases the lock; log and state must be closed first. With `asFound`, for a failed start, the lock's own
   * files are restored.
   */
  close({ asFound = false } = {}): Promise<void> {
    return this.#lock.release(asFound);
  }
}
