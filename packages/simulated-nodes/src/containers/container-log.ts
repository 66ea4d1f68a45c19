/**
 * The log of one run of a container, on disk. It can be read while it is written.
 *
 * Bound: FILE_BYTES_MAX; then the log is rotated and only the previous file is retained, as in the kubelet.
 */
import { EventEmitter, once } from "node:events";
import { type FileHandle, open, rename } from "node:fs/promises";
import { Writable } from "node:stream";
import { type LineFilter, LineWriter, shownLine } from "./log-lines.ts";

const FILE_BYTES_MAX = 10 * 1024 * 1024;
const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 10;

/** Options for reading the log. */
export interface LogReading extends LineFilter {
  readonly follow: boolean;
  /** Only this many lines from the end. */
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
}

/** Written by one container, read by any number of clients. */
export class ContainerLog {
  readonly #path: string;
  readonly #events = new EventEmitter().setMaxListeners(0);
  #file: FileHandle | undefined;
  #size = 0;
  /** Counts rotations: a reader with `follow` continues in the next file. */
  #files = 0;
  #turn: Promise<void> = Promise.resolve();
  #isEnded = false;

  constructor(path: string) {
    this.#path = path;
  }

  /** The writer for the container's stdout or stderr. */
  input(stream: "stdout" | "stderr"): Writable {
    const lines = new LineWriter(stream);
    return new Writable({
      write: (piece: Buffer, _encoding, written) => {
        this.#append(lines.write(piece, Date.now())).then(() => written(), written);
      },
      final: (done) => {
        this.#append(lines.end(Date.now())).then(() => done(), done);
      },
    });
  }

  /** Nothing is written any more. */
  async end(): Promise<void> {
    await this.#turn;
    this.#isEnded = true;
    this.#events.emit("changed");
    await this.#file?.close();
    this.#file = undefined;
  }

  /** Yields the chunks for the client; `signal` ends a reader with `follow`. */
  async *read(reading: LogReading, signal: AbortSignal): AsyncGenerator<Buffer> {
    let left = reading.limitBytes ?? Number.POSITIVE_INFINITY;
    let isFirst = true;
    for (let files = -1; !signal.aborted && left > 0; isFirst = false) {
      if (files === this.#files) return;
      await this.#turn;
      files = this.#files;
      const file = await open(this.#path, "r").catch(() => undefined);
      if (file === undefined) {
        if (!reading.follow || this.#isEnded) return;
        await this.#changed(signal);
        files = -1;
        continue;
      }
      try {
        const from =
          isFirst && reading.tailLines !== undefined ? await tailStart(file, reading.tailLines) : 0;
        for await (const piece of this.#readFile(file, from, files, reading, signal)) {
          yield piece.subarray(0, left);
          left -= piece.length;
          if (left <= 0) return;
        }
      } finally {
        await file.close();
      }
      if (!reading.follow) return;
    }
  }

  async *#readFile(
    file: FileHandle,
    from: number,
    files: number,
    reading: LogReading,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer> {
    let at = from;
    let rest: Buffer = Buffer.alloc(0);
    for (;;) {
      // Checked before the read, so that what is written during it is not missed.
      const isLast = this.#isEnded || files !== this.#files || !reading.follow || signal.aborted;
      const { bytesRead, buffer } = await file.read(Buffer.allocUnsafe(BLOCK_BYTES), 0, BLOCK_BYTES, at);
      if (bytesRead === 0) {
        if (isLast) return;
        await this.#changed(signal, at);
        continue;
      }
      at += bytesRead;
      const text = Buffer.concat([rest, buffer.subarray(0, bytesRead)]);
      const end = text.lastIndexOf(NEWLINE) + 1;
      rest = text.subarray(end);
      const shown: Buffer[] = [];
      for (let start = 0; start < end; ) {
        const next = text.indexOf(NEWLINE, start) + 1;
        shown.push(shownLine(text.subarray(start, next), reading));
        start = next;
      }
      const piece = Buffer.concat(shown);
      if (piece.length > 0) yield piece;
    }
  }

  /** Resolves when more may be there than the `read` bytes that a reader has seen. */
  async #changed(signal: AbortSignal, read = -1): Promise<void> {
    if (signal.aborted || this.#isEnded || (read >= 0 && this.#size > read)) return;
    await once(this.#events, "changed", { signal }).catch(() => {});
  }

  #append(lines: Buffer): Promise<void> {
    if (lines.length === 0) return this.#turn;
    this.#turn = this.#turn.then(async () => {
      if (this.#size > FILE_BYTES_MAX) await this.#beginFile();
      this.#file ??= await open(this.#path, "a");
      await this.#file.appendFile(lines);
      this.#size += lines.length;
      this.#events.emit("changed");
    });
    return this.#turn;
  }

  async #beginFile(): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
    await rename(this.#path, `${this.#path}.1`);
    this.#size = 0;
    this.#files++;
  }
}

/** Where the last `lines` lines of a file begin. */
async function tailStart(file: FileHandle, lines: number): Promise<number> {
  const { size } = await file.stat();
  let found = 0;
  for (let end = size; end > 0; end -= BLOCK_BYTES) {
    const start = Math.max(end - BLOCK_BYTES, 0);
    const { buffer } = await file.read(Buffer.alloc(end - start), 0, end - start, start);
    for (let at = buffer.length - 1; at >= 0; at--) {
      if (buffer[at] !== NEWLINE) continue;
      // The newline that ends the last line is the first to be met.
      if (found === lines) return start + at + 1;
      found++;
    }
  }
  return lines === 0 ? size : 0;
}
