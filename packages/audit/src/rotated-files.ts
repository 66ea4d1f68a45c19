/**
 * The files that a log was rotated to. They are compressed, and deleted by age and number, in the background:
 * no event waits for that, or is lost where it fails.
 *
 *   audit.log, audit-2026-01-31T12-00-00.000.log, audit-2026-01-30T08-15-00.000.log.gz
 */
import { createReadStream, createWriteStream, existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";

/** 0 stands for no bound. */
export interface Retention {
  readonly filesMax: number;
  readonly daysMax: number;
  readonly compress: boolean;
}

const DAY_MS = 86_400_000;
const TIME = /\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}/g;
/** Safety: a process that looked at the file before it was renamed may still append to it. */
const COMPRESS_AFTER_MS = 5_000;

/** Of one log. Each process compresses the files that it has rotated. */
export class RotatedFiles {
  readonly #path: string;
  readonly #retention: Retention;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #uncompressed = new Map<string, Timer>();
  #working: Promise<void> = Promise.resolve();

  constructor(path: string, retention: Retention, clock: Clock, log: Log) {
    this.#path = path;
    this.#retention = retention;
    this.#clock = clock;
    this.#log = log;
  }

  /** The path for the next one: of the present time, or the first later one that no file has. */
  freePath(): string {
    for (let ms = this.#clock.wallMs(); ; ms++) {
      const path = join(dirname(this.#path), this.#nameOf(timeText(ms)));
      if (!existsSync(path) && !existsSync(`${path}.gz`)) return path;
    }
  }

  /** The log was rotated to `path`. */
  added(path: string): void {
    this.#run(() => this.#deleteOld());
    if (!this.#retention.compress) return;
    const timer = this.#clock.setTimer(COMPRESS_AFTER_MS, () => this.#compress(path));
    this.#uncompressed.set(path, timer);
  }

  /** Does now what is still to do. */
  flush(): Promise<void> {
    for (const path of this.#uncompressed.keys()) this.#compress(path);
    return this.#working;
  }

  #compress(path: string): void {
    this.#uncompressed.get(path)?.cancel();
    this.#uncompressed.delete(path);
    this.#run(() => compress(path));
  }

  #run(work: () => Promise<void>): void {
    this.#working = this.#working.then(work).catch((error: unknown) => {
      this.#log("warn", "rotated audit logs can't be deleted or compressed", { error: messageOf(error) });
    });
  }

  #nameOf(time: string): string {
    const extension = extname(this.#path);
    return `${basename(this.#path, extension)}-${time}${extension}`;
  }

  async #deleteOld(): Promise<void> {
    const { filesMax, daysMax } = this.#retention;
    const folder = dirname(this.#path);
    // A file that is being compressed has two names, and counts once.
    const times = (await readdir(folder)).flatMap((name) => {
      const time = name.match(TIME)?.at(-1) ?? "";
      return time !== "" && [this.#nameOf(time), `${this.#nameOf(time)}.gz`].includes(name) ? time : [];
    });
    const oldest = daysMax > 0 ? timeText(this.#clock.wallMs() - daysMax * DAY_MS) : "";
    const paths = [...new Set(times.sort().reverse())]
      .filter((time, index) => (filesMax > 0 && index >= filesMax) || time < oldest)
      .map((time) => join(folder, this.#nameOf(time)));
    await Promise.all(paths.flatMap((path) => [path, `${path}.gz`]).map((path) => rm(path, { force: true })));
  }
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().slice(0, -1).replaceAll(":", "-");
}

/** Leaves the file as it is where that fails. */
async function compress(path: string): Promise<void> {
  // It may have been one too many already.
  if (!existsSync(path)) return;
  try {
    await pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.gz`, { mode: 0o600 }));
  } catch (error) {
    await rm(`${path}.gz`, { force: true });
    throw error;
  }
  await rm(path, { force: true });
}
