/**
 * A rotated log file that several processes may write to: whole lines are appended, and once the file has
 * reached its size it is renamed with the time and a new one begun. Old ones are deleted by age and number.
 *
 *   audit.log, audit-2026-01-31T12-00-00.000.log, audit-2026-01-30T08-15-00.000.log.gz
 */
import { createReadStream, createWriteStream, statSync, writeSync } from "node:fs";
import { type FileHandle, mkdir, open, readdir, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import type { Clock } from "@quorate/base";

/** 0 stands for no bound. */
export interface RotationLimits {
  readonly bytesMax: number;
  readonly filesMax: number;
  readonly daysMax: number;
  readonly compress: boolean;
}

const DAY_MS = 86_400_000;
const LINE_END = Buffer.from("\n");

/** Opened with its first line. Calls must not overlap. */
export class RotatingFile {
  readonly #path: string;
  readonly #limits: RotationLimits;
  readonly #clock: Clock;
  #file: FileHandle | undefined;
  #inode = 0;
  /** The last write broke off within a line: the next one ends it first, so that all others stay whole. */
  #isTorn = false;

  constructor(path: string, limits: RotationLimits, clock: Clock) {
    this.#path = path;
    this.#limits = limits;
    this.#clock = clock;
  }

  /** Appends whole lines; rejects with the file system's error, and may be tried again then. */
  async append(lines: Buffer): Promise<void> {
    const file = await this.#open(lines.length);
    const all = this.#isTorn ? Buffer.concat([LINE_END, lines]) : lines;
    for (let at = 0; at < all.length; ) {
      at += (await file.write(all, at)).bytesWritten;
      this.#isTorn = at < all.length;
    }
  }

  /**
   * Appends synchronously. False where `append` has to do it: open or rotate the file, or report an error.
   */
  appendNow(lines: Buffer): boolean {
    if (this.#file === undefined || this.#isTorn) return false;
    try {
      const { ino, size } = statSync(this.#path);
      if (ino !== this.#inode || this.#isFull(size + lines.length)) return false;
      this.#isTorn = writeSync(this.#file.fd, lines) < lines.length;
      return !this.#isTorn;
    } catch {
      return false;
    }
  }

  #isFull(bytes: number): boolean {
    return this.#limits.bytesMax > 0 && bytes > this.#limits.bytesMax;
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  /** Another process may have begun a new file: lines go to the one that has the name now. */
  async #open(length: number): Promise<FileHandle> {
    const now = await stat(this.#path).catch(() => undefined);
    if (now !== undefined && now.size > 0 && this.#isFull(now.size + length)) await this.#rotate();
    else if (this.#file && now?.ino === this.#inode) return this.#file;
    await this.close();
    await mkdir(dirname(this.#path), { recursive: true });
    this.#file = await open(this.#path, "a", 0o600);
    this.#inode = (await this.#file.stat()).ino;
    return this.#file;
  }

  async #rotate(): Promise<void> {
    const extension = extname(this.#path);
    const stem = this.#path.slice(0, this.#path.length - extension.length);
    const time = new Date(this.#clock.wallMs()).toISOString().slice(0, -1).replaceAll(":", "-");
    const backup = `${stem}-${time}${extension}`;
    // A process that comes second finds a new file under the name, and does not rotate it.
    await rename(this.#path, backup).catch(ignoreAbsent);
    if (this.#limits.compress) await compress(backup);
    await this.#tidy(basename(stem), extension);
  }

  async #tidy(stem: string, extension: string): Promise<void> {
    const folder = dirname(this.#path);
    const isBackup = (name: string): boolean => {
      const time = name.slice(stem.length + 1, stem.length + 24);
      return name.startsWith(`${stem}-`) && /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}$/.test(time);
    };
    const backups = (await readdir(folder)).filter(isBackup).sort().reverse();
    const oldest = new Date(this.#clock.wallMs() - this.#limits.daysMax * DAY_MS).toISOString();
    const oldestName = `${stem}-${oldest.slice(0, -1).replaceAll(":", "-")}${extension}`;
    for (const [index, name] of backups.entries()) {
      const isTooMany = this.#limits.filesMax > 0 && index >= this.#limits.filesMax;
      const isTooOld = this.#limits.daysMax > 0 && name < oldestName;
      if (isTooMany || isTooOld) await rm(join(folder, name), { force: true });
    }
  }
}

async function compress(path: string): Promise<void> {
  await pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.gz`, { mode: 0o600 }));
  await rm(path);
}

function ignoreAbsent(error: NodeJS.ErrnoException): void {
  if (error.code !== "ENOENT") throw error;
}
