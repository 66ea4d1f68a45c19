/**
 * Writes log lines synchronously, so that the last ones before an exit are not lost. A log that can't be
 * written (a full disk, a closed pipe) never ends the process. Bound: unwritten lines are buffered up to
 * WAITING_BYTES_MAX; further ones are dropped and counted.
 */
import { openSync, writeSync } from "node:fs";

const STDOUT = 1;
const WAITING_BYTES_MAX = 2 ** 20;
const RETRY_MS = 500;
/** Bound: how long an exiting process waits for a slow reader. */
const LAST_TRIES = 50;
const LAST_PAUSE_MS = 10;

/** A file, or a descriptor that is open. */
export class LogDestination {
  readonly #fd: number;
  readonly #dropped: (lines: number) => void;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #missing = 0;
  #retry: NodeJS.Timeout | undefined;

  /**
   * `dropped` is called with the number of lost lines once writing works again. Throws if the file can't be
   * opened.
   */
  constructor(target: string | number, dropped: (lines: number) => void) {
    this.#fd = typeof target === "number" ? target : openSync(target, "a");
    this.#dropped = dropped;
    process.once("exit", () => this.#writeLast());
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    if (this.#waitingBytes + bytes.length > WAITING_BYTES_MAX) this.#missing++;
    else {
      this.#waiting.push(bytes);
      this.#waitingBytes += bytes.length;
    }
    this.#flushBetweenLines();
  }

  /** Safety: a pipe takes a long audit event in parts, and a line between them would spoil both. */
  #flushBetweenLines(): void {
    if (this.#fd === STDOUT && process.stdout.writableLength > 0) this.#retryLater();
    else this.#flush();
  }

  #retryLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      this.#flushBetweenLines();
    }, RETRY_MS).unref();
  }

  /** Flushes the buffer; returns the error, if any. */
  #flush(): unknown {
    try {
      while (this.#waiting.length > 0) {
        const [first] = this.#waiting as [Buffer];
        const written = writeSync(this.#fd, first);
        this.#waitingBytes -= written;
        if (written < first.length) this.#waiting[0] = first.subarray(written);
        else this.#waiting.shift();
      }
    } catch (error) {
      this.#retryLater();
      return error;
    }
    const lines = this.#missing;
    this.#missing = 0;
    if (lines > 0) this.#dropped(lines);
    return undefined;
  }

  #writeLast(): void {
    const pause = new Int32Array(new SharedArrayBuffer(4));
    const isSlow = (): boolean => (this.#flush() as NodeJS.ErrnoException | undefined)?.code === "EAGAIN";
    for (let tries = 0; tries < LAST_TRIES && isSlow(); tries++) {
      Atomics.wait(pause, 0, 0, LAST_PAUSE_MS);
    }
  }
}
