/**
 * Writes files into a data directory only while holding its lock: a start that fails must not change a
 * running member's files. The lock is acquired with the first file.
 */
import { DataDirectory } from "@quorate/disk";
import { writeFileAtomically } from "./write-file-atomically.ts";

/** Writes a file atomically. */
export type WriteFile = typeof writeFileAtomically;

/** To be closed before a member opens the directory. */
export class LockedWriter {
  readonly #path: string;
  #lock: Promise<DataDirectory> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Throws DIRECTORY_LOCKED where another process owns the directory. */
  readonly write: WriteFile = async (path, content, mode) => {
    this.#lock ??= DataDirectory.open({ path: this.#path });
    await this.#lock;
    await writeFileAtomically(path, content, mode);
  };

  async close(): Promise<void> {
    const lock = await this.#lock?.catch(() => undefined);
    this.#lock = undefined;
    await lock?.close();
  }
}
