/** Tails a log file: whole lines, each once. After a rotation, the old file is read to its end first. */
import { type FileHandle, open, stat } from "node:fs/promises";

/** Bound: older parts of a file are skipped, unless the caller gives an offset. */
const FIRST_BYTES_MAX = 32 * 1024 * 1024;

/** Tails one file, from its beginning or from an offset. */
export class LogFollower {
  readonly #path: string;
  #file: FileHandle | undefined;
  #inode = 0;
  #offset: number | undefined;

  constructor(path: string, offset?: number) {
    this.#path = path;
    this.#offset = offset;
  }

  /** The lines that were written since the last call; none while there is no file. */
  async read(): Promise<string[]> {
    let lines: string[] = [];
    const now = await stat(this.#path).catch(absent);
    if (this.#file && now && (now.ino !== this.#inode || now.size < this.#offset!)) {
      lines = await this.#rest(this.#file);
      await this.close();
    }
    if (!this.#file && !(await this.#open())) return lines;
    return lines.concat(await this.#rest(this.#file!));
  }

  /** The next read starts at the beginning. */
  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    this.#offset = undefined;
    await file?.close();
  }

  async #open(): Promise<boolean> {
    const file = await open(this.#path).catch(absent);
    if (!file) return false;
    const { size, ino } = await file.stat();
    this.#file = file;
    this.#inode = ino;
    const offset = this.#offset ?? Math.max(0, size - FIRST_BYTES_MAX);
    // A shorter file is not the one that was read so far.
    this.#offset = offset > size ? 0 : offset;
    return true;
  }

  async #rest(file: FileHandle): Promise<string[]> {
    const offset = this.#offset!;
    const { size } = await file.stat();
    if (size <= offset) return [];
    const bytes = Buffer.alloc(size - offset);
    const { bytesRead } = await file.read(bytes, 0, bytes.length, offset);
    // A character may be cut in two: what follows the last line break is read again.
    const end = bytes.subarray(0, bytesRead).lastIndexOf("\n") + 1;
    this.#offset = offset + end;
    return end === 0 ? [] : bytes.toString("utf8", 0, end - 1).split("\n");
  }
}

function absent(error: NodeJS.ErrnoException): undefined {
  if (error.code === "ENOENT") return undefined;
  throw error;
}
