/**
 * A rotated log file that several processes may write to: whole lines are appended, and once the file has
 * reached its size it is renamed with the time and a new one begun. One process rotates at a time, and never
 * onto a name that is taken.
 */
import { rmSync, type Stats, statSync, writeFileSync, writeSync } from "node:fs";
import { type FileHandle, mkdir, open, rename, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { Clock, Log } from "@quorate/base";
import { type Retention, RotatedFiles } from "./rotated-files.ts";

/** 0 stands for no bound. */
export interface RotationLimits extends Retention {
  readonly bytesMax: number;
}

const LINE_END = Buffer.from("\n");
/** An older lock was left by a process that died. */
const LOCK_MS = 10_000;

/** Opened with its first line. Calls must not overlap. */
export class RotatingFile {
  readonly #path: string;
  readonly #bytesMax: number;
  readonly #rotated: RotatedFiles;
  #file: FileHandle | undefined;
  #inode = 0;
  /** The last write broke off within a line: the next one ends it first, so that all others stay whole. */
  #isTorn = false;

  constructor(path: string, limits: RotationLimits, clock: Clock, log: Log) {
    this.#path = path;
    this.#bytesMax = limits.bytesMax;
    this.#rotated = new RotatedFiles(path, limits, clock, log);
  }

  /**
   * Resolves with the bytes of the lines that were written whole: fewer than all where the disk has filled
   * up. Rejects with the file system's error if not one was, and may be tried again then.
   */
  async append(lines: Buffer): Promise<number> {
    const file = await this.#openAtLineStart(lines.length);
    let whole = 0;
    for (let at = 0; whole === 0 && at < lines.length; ) {
      at += (await file.write(lines, at)).bytesWritten;
      whole = this.#wrote(lines, at);
    }
    return whole;
  }

  /** The same, synchronously. `append` has to do the rest: open or rotate the file, or report an error. */
  appendNow(lines: Buffer): number {
    if (this.#file === undefined || this.#isTorn) return 0;
    try {
      const now = statSync(this.#path);
      if (now.ino !== this.#inode || this.#isFull(now, lines.length)) return 0;
      return this.#wrote(lines, writeSync(this.#file.fd, lines));
    } catch {
      return 0;
    }
  }

  /** Appends one line of `bytes` without copying it. Rejects unless all is written; may be tried again. */
  async appendChunks(chunks: readonly Buffer[], bytes: number): Promise<void> {
    const file = await this.#openAtLineStart(bytes);
    // Safety: one system call, so that no line of another process gets between the chunks.
    const { bytesWritten } = await file.writev(chunks);
    if (bytesWritten === bytes) return;
    this.#isTorn = true;
    throw new Error(`only ${bytesWritten} of ${bytes} bytes were written`);
  }

  /** Also finishes compressing. */
  async close(): Promise<void> {
    await this.#closeFile();
    await this.#rotated.flush();
  }

  /** The bytes of the whole lines among the first `bytes`. */
  #wrote(lines: Buffer, bytes: number): number {
    const whole = bytes === lines.length ? bytes : lines.subarray(0, bytes).lastIndexOf(LINE_END) + 1;
    this.#isTorn = whole < bytes;
    return whole;
  }

  #isFull(file: Stats | undefined, moreBytes: number): boolean {
    const size = file?.size ?? 0;
    return this.#bytesMax > 0 && size > 0 && size + moreBytes > this.#bytesMax;
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  #stat(): Promise<Stats | undefined> {
    return stat(this.#path).catch(() => undefined);
  }

  async #openAtLineStart(length: number): Promise<FileHandle> {
    const file = await this.#open(length);
    if (this.#isTorn) await file.write(LINE_END);
    this.#isTorn = false;
    return file;
  }

  /** Another process may have begun a new file: lines go to the one that has the name now. */
  async #open(length: number): Promise<FileHandle> {
    const now = await this.#stat();
    if (this.#isFull(now, length)) await this.#rotate(length);
    else if (this.#file && now?.ino === this.#inode) return this.#file;
    await this.#closeFile();
    await mkdir(dirname(this.#path), { recursive: true });
    this.#file = await open(this.#path, "a", 0o600);
    this.#inode = (await this.#file.stat()).ino;
    return this.#file;
  }

  /** Does nothing while another process rotates: the lines then go to the old file or the new. */
  async #rotate(length: number): Promise<void> {
    const lock = join(dirname(this.#path), `.${basename(this.#path)}.lock`);
    if (!tryLock(lock)) return;
    try {
      // Safety: the file that was full may have been rotated before the lock was taken.
      if (!this.#isFull(await this.#stat(), length)) return;
      const rotated = this.#rotated.freePath();
      await rename(this.#path, rotated);
      this.#rotated.added(rotated);
    } finally {
      rmSync(lock, { force: true });
    }
  }
}

function tryLock(path: string): boolean {
  const held = statSync(path, { throwIfNoEntry: false });
  // File times are the system's, not the Clock's.
  if (held && Math.abs(Date.now() - held.mtimeMs) > LOCK_MS) rmSync(path, { force: true });
  try {
    writeFileSync(path, "", { flag: "wx", mode: 0o600 });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
