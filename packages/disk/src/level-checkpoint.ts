/**
 * The files of a LevelDB as they were before it was opened, so that a failed start can restore them. LevelDB
 * can't be opened without writing, but it changes no file that it needs: it writes new ones and deletes the
 * old. A hard link therefore keeps a file at no cost.
 *
 * Nothing here is synced or needed after a crash: the folder itself is a valid store at every moment.
 */
import { copyFileSync, linkSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { FileSystem } from "./file-system.ts";

/** The suffix of the folder with the hard links. */
export const CHECKPOINT_SUFFIX = ".checkpoint";

/** One checkpoint; it is either restored or dropped. */
export class LevelCheckpoint {
  readonly #folder: string;
  readonly #links: string;

  private constructor(folder: string) {
    this.#folder = folder;
    this.#links = `${folder}${CHECKPOINT_SUFFIX}`;
  }

  /**
   * Files that `mayChange` are copied. Undefined if the file system has no hard links, or no room: the store
   * is then opened without a way back, which loses nothing that it holds.
   */
  static take(folder: string, mayChange: (name: string) => boolean): LevelCheckpoint | undefined {
    const checkpoint = new LevelCheckpoint(folder);
    checkpoint.drop();
    try {
      mkdirSync(checkpoint.#links, { mode: 0o700 });
      for (const name of readdirSync(folder)) {
        (mayChange(name) ? copyFileSync : linkSync)(join(folder, name), join(checkpoint.#links, name));
      }
      return checkpoint;
    } catch {
      checkpoint.drop();
      return undefined;
    }
  }

  /** Call it when the store is closed, and nothing was written to it. */
  async restore(fs: FileSystem): Promise<void> {
    const names = new Set(readdirSync(this.#links));
    const putBack = (name: string): void => renameSync(join(this.#links, name), join(this.#folder, name));
    // Safety: CURRENT switches between the two versions, so both are durable before, and one is after.
    for (const name of names) if (name !== "CURRENT") putBack(name);
    await fs.syncFolder(this.#folder);
    putBack("CURRENT");
    await fs.syncFolder(this.#folder);
    for (const name of readdirSync(this.#folder)) if (!names.has(name)) rmSync(join(this.#folder, name));
    this.drop();
  }

  drop(): void {
    rmSync(this.#links, { recursive: true, force: true });
  }
}
