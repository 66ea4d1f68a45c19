/**
 * The applied state on disk: numbered LevelDB folders of which `state.json` names the one in use. A snapshot
 * from the leader is filled into a new folder and activated by replacing that one file, so that a crash at
 * any point leaves the old state or the new, whole.
 *
 * Invariant: only the folders of interrupted rebuilds are removed before the state in use has been accepted,
 * and a state that is closed without that is left as it was found.
 */
import { rmdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { hasCode } from "@quorate/base";
import type { StagedState, StatePoint } from "@quorate/mvcc";
import { diskError } from "./disk-error.ts";
import { diskSpaceOf } from "./disk-space.ts";
import { type FileSystem, writeFileAtomically } from "./file-system.ts";
import { checkLevelFiles } from "./level-check.ts";
import { CHECKPOINT_SUFFIX, LevelCheckpoint } from "./level-checkpoint.ts";
import { cutLevelLogs, findLevelLogCut, type LevelLogCut } from "./level-log-repair.ts";
import { LevelStore, type LevelStoreOptions } from "./level-store.ts";
import { deletedRecordsOf, type LevelRewrite, rewriteLevel } from "./migrations/level-rewrite.ts";
import {
  FIRST_STATE,
  readStateFile,
  STATE_FILE,
  type StateFile,
  stateFoldersIn,
  writeStateFile,
} from "./state-file.ts";

/** A rewrite leaves others on the disk some room, and LevelDB needs some of its own. */
const ROOM_FACTOR = 2;
/** Of an empty file beside a folder that a rebuild fills, until a state is accepted. */
const REBUILDING_SUFFIX = ".rebuilding";

/** The state folders of one data directory. The caller holds that directory's lock. */
export class StateFolder {
  readonly #fs: FileSystem;
  readonly #path: string;
  readonly #options: LevelStoreOptions;
  #file: StateFile = FIRST_STATE;
  #isFileWritten = false;
  #store!: LevelStore;
  #checkpoint: LevelCheckpoint | undefined;
  /** Undo steps for the changes of opening, the last one first; empty once the state is accepted. */
  #undo: (() => Promise<void>)[] = [];
  #staged = 0;
  /** Resolves when the state before the present one is gone. */
  #retired: Promise<void> = Promise.resolve();
  /** Where opening has truncated the state's logs, at a hole that a power failure left. */
  cut: LevelLogCut | undefined;
  /** What was found where accepting has rewritten a state that may have hidden dropped records. */
  rewrite: LevelRewrite | undefined;
  /** As `LevelStore.onDamage`, for the state in use. */
  onDamage: LevelStore["onDamage"];

  private constructor(fs: FileSystem, path: string, options: LevelStoreOptions) {
    this.#fs = fs;
    this.#path = path;
    this.#options = options;
  }

  /** Opens the state in use under `path`, and accepts it. */
  static async open(fs: FileSystem, path: string, options: LevelStoreOptions = {}): Promise<StateFolder> {
    const state = await StateFolder.openToCheck(fs, path, options);
    await state.#orClose(() => state.accept());
    return state;
  }

  /**
   * Checks the files of the state in use and opens it, to be read and not written until `accept`. Rejects
   * with STATE_DAMAGED.
   */
  static async openToCheck(
    fs: FileSystem,
    path: string,
    options: LevelStoreOptions = {},
  ): Promise<StateFolder> {
    const state = new StateFolder(fs, path, options);
    await state.#orClose(() => state.#open());
    return state;
  }

  /**
   * Replaces a state that can't be opened by one that `fill` writes and checks; `fill` resolves with its last
   * applied entry. The damaged one stays until the new one is durable, and where `fill` rejects.
   */
  static async rebuild(
    fs: FileSystem,
    path: string,
    options: LevelStoreOptions,
    fill: (store: LevelStore) => Promise<StatePoint>,
  ): Promise<StateFolder> {
    const state = new StateFolder(fs, path, options);
    await state.#orClose(async () => {
      await state.#makePath();
      await state.#removeInterruptedRebuilds();
      const folder = Math.max(FIRST_STATE.folder, ...(await stateFoldersIn(fs, path))) + 1;
      state.#staged = folder;
      const marker = state.#folderOf(folder) + REBUILDING_SUFFIX;
      state.#undo.push(
        () => fs.remove(marker),
        () => fs.remove(state.#folderOf(folder)),
      );
      await (await fs.open(marker, { create: true })).close();
      await fs.syncFolder(path);
      state.#store = await state.#openStore(folder);
      const { index, term } = await fill(state.#store);
      await state.#store.write([], { sync: true });
      // Safety: where the write of the file fails, it may name the new folder anyway.
      state.#undo = [];
      await state.#name({ folder, snapshot: { index, term }, unheld: true });
    });
    return state;
  }

  /** The state in use. */
  get store(): LevelStore {
    return this.#store;
  }

  /** Its folder. */
  get path(): string {
    return this.#folderOf(this.#file.folder);
  }

  /** The snapshot that the state in use began as, if it did. */
  get installedAt(): StatePoint | undefined {
    return this.#file.snapshot ?? undefined;
  }

  /** Whether it should have been rewritten, and the disk had no room for it: the next start tries again. */
  get isRewriteDue(): boolean {
    return this.#file.unheld !== true;
  }

  /**
   * The state is sound: removes what an interrupted installation left, and rewrites a state of early 0.1.0,
   * after which `store` is another.
   */
  async accept(): Promise<void> {
    this.#undo = [];
    try {
      this.#checkpoint?.drop();
      // Safety: a killed process may have renamed the file without making that durable; the log relies on it.
      await (this.#isFileWritten ? this.#fs.syncFolder(this.#path) : this.#name(this.#file));
      for (const name of await this.#fs.list(this.#path)) {
        const isLeft = /^\d+$/.test(name)
          ? Number(name) !== this.#file.folder
          : name.endsWith(CHECKPOINT_SUFFIX) || name.endsWith(REBUILDING_SUFFIX);
        if (isLeft) await this.#fs.remove(join(this.#path, name));
      }
      if (this.isRewriteDue) await this.#rewrite();
    } catch (error) {
      throw diskError(error, "opening the state in", this.#path);
    }
  }

  /** An empty state beside the one in use. */
  async stage(): Promise<StagedState> {
    await this.#retired;
    const folder = ++this.#staged;
    await this.#fs.remove(this.#folderOf(folder));
    const store = await this.#openStore(folder);
    return {
      store,
      commit: ({ index, term }) => this.#commit(store, { folder, snapshot: { index, term }, unheld: true }),
      discard: async () => {
        await store.close();
        await this.#fs.remove(this.#folderOf(folder));
      },
    };
  }

  async close(): Promise<void> {
    await this.#store?.close();
    await this.#retired;
    for (const undo of this.#undo.splice(0).reverse()) await undo();
  }

  #folderOf(number: number): string {
    return join(this.#path, String(number));
  }

  async #orClose(run: () => Promise<void>): Promise<void> {
    try {
      await run();
    } catch (error) {
      await this.close().catch(() => {});
      throw diskError(error, "opening the state in", this.#path);
    }
  }

  async #makePath(): Promise<void> {
    if ((await this.#fs.list(this.#path)).length > 0) return;
    await this.#fs.makeFolder(this.#path);
    this.#undo.push(() => rmdir(this.#path));
  }

  /**
   * Or a member that is killed in each rebuild would fill its disk. Safety: only the marker tells them from
   * the state in use, since `state.json` may be what is damaged.
   */
  async #removeInterruptedRebuilds(): Promise<void> {
    const names = await this.#fs.list(this.#path);
    const named = await readStateFile(this.#fs, this.#path).catch(() => undefined);
    for (const folder of await stateFoldersIn(this.#fs, this.#path)) {
      if (folder === named?.folder || !names.includes(folder + REBUILDING_SUFFIX)) continue;
      await this.#fs.remove(this.#folderOf(folder));
      await this.#fs.remove(this.#folderOf(folder) + REBUILDING_SUFFIX);
    }
  }

  async #openStore(folder: number): Promise<LevelStore> {
    const store: LevelStore = await LevelStore.open(this.#folderOf(folder), this.#options);
    store.onDamage = (error) => (store === this.#store && this.onDamage ? this.onDamage(error) : error);
    return store;
  }

  async #open(): Promise<void> {
    const found = await readStateFile(this.#fs, this.#path);
    this.#file = found ?? FIRST_STATE;
    this.#isFileWritten = found !== undefined;
    this.#staged = this.#file.folder;
    const names = await this.#fs.list(this.path);
    if (found || names.includes("CURRENT")) await this.#prepareFiles();
    else {
      await this.#makePath();
      if (names.length === 0) this.#undo.push(() => this.#fs.remove(this.path));
    }
    this.#store = await this.#openStore(this.#file.folder);
  }

  async #prepareFiles(): Promise<void> {
    const { manifest, tables } = await checkLevelFiles(this.path);
    const cut = await findLevelLogCut(this.path);
    const needed = new Set([manifest, ...tables]);
    const toCut = cut ? [cut.path, ...cut.later].map((path) => basename(path)) : [];
    // LevelDB may use the number of a table or manifest again that a crash left unfinished.
    const isUnfinished = (name: string): boolean =>
      /^MANIFEST|\.(ldb|dbtmp)$/.test(name) && !needed.has(name);
    const checkpoint = LevelCheckpoint.take(this.path, (name) => toCut.includes(name) || isUnfinished(name));
    if (checkpoint) this.#undo.push(() => checkpoint.restore(this.#fs));
    this.#checkpoint = checkpoint;
    if (cut) await cutLevelLogs(cut);
    this.cut = cut;
    if (this.isRewriteDue) await this.#noteDeletedRecords();
  }

  /** Before LevelDB is opened, which forgets them. */
  async #noteDeletedRecords(): Promise<void> {
    const before = (await this.#fs.readFile(join(this.#path, STATE_FILE)))!;
    const deleted = [...(this.#file.deleted ?? []), ...(await deletedRecordsOf(this.path))];
    await this.#name({ ...this.#file, deleted });
    // Only once the manifest that records them is restored.
    if (this.#checkpoint)
      this.#undo.unshift(() => writeFileAtomically(this.#fs, this.#path, STATE_FILE, before));
  }

  async #name(file: StateFile): Promise<void> {
    await writeStateFile(this.#fs, this.#path, file);
    this.#file = file;
    this.#isFileWritten = true;
  }

  /**
   * Switches to a copy of the state in the next folder, without the deleted records. Where there is no room
   * for it the state stays as it is, and the next start tries again.
   */
  async #rewrite(): Promise<void> {
    const space = await diskSpaceOf(this.#path).catch(() => ({ freeBytes: Number.POSITIVE_INFINITY }));
    if (space.freeBytes < ROOM_FACTOR * (await this.#store.sizeBytes())) return;
    const { snapshot, deleted = [] } = this.#file;
    const folder = ++this.#staged;
    let copy: LevelStore | undefined;
    try {
      copy = await this.#openStore(folder);
      const rewrite = await rewriteLevel(this.#store, copy, deleted);
      await this.#commit(copy, { folder, snapshot, unheld: true });
      this.rewrite = rewrite;
      await this.#retired;
    } catch (error) {
      await copy?.close();
      if (!hasCode(error, "DISK_FULL")) throw error;
      await this.#fs.remove(this.#folderOf(folder));
    }
  }

  async #commit(store: LevelStore, file: StateFile): Promise<void> {
    // Safety: the content must be durable before the file that names it is.
    await store.write([], { sync: true });
    const [before, folderBefore] = [this.#store, this.path];
    await this.#name(file);
    this.#store = store;
    this.#retired = this.#retire(before, folderBefore);
  }

  /** If this fails, the next start removes what is left. */
  async #retire(store: LevelStore, folder: string): Promise<void> {
    await nextTurn();
    try {
      await store.close();
      await this.#fs.remove(folder);
    } catch {
      // See above.
    }
  }
}
