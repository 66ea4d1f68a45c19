/** Audit lines on stdout, which the member's log and the other API workers write to as well. */
import { fstatSync, writev } from "node:fs";
import { promisify } from "node:util";

const STDOUT = 1;
/** PIPE_BUF of Linux: a full pipe takes a write of this size whole or not at all. */
const ATOMIC_BYTES = 4096;
const LINE_END = Buffer.from("\n");

/** Has the writes of RotatingFile. Calls must not overlap. */
export class StandardOutput {
  readonly #isFile = fstatSync(STDOUT).isFile();
  /** The last write to a file broke off within a line: the next one ends it first. */
  #isTorn = false;

  constructor() {
    // A write's callback gets its error too; without a listener it would end the process.
    process.stdout.on("error", ignore);
  }

  /** Resolves with the bytes of the lines that were written; rejects if not one was. */
  async append(lines: Buffer): Promise<number> {
    if (this.#isTorn) await this.#endLine();
    let at = 0;
    try {
      while (at < lines.length) {
        const end = this.#isFile ? lines.length : endOfAtomicWrite(lines, at);
        await write([lines.subarray(at, end)]);
        at = end;
      }
    } catch (error) {
      if (at === 0) throw error;
    }
    return at;
  }

  /** Appends one line of `bytes` without copying it. Rejects unless all is written; may be tried again. */
  async appendChunks(chunks: readonly Buffer[], bytes: number): Promise<void> {
    if (!this.#isFile) return write(chunks);
    if (this.#isTorn) await this.#endLine();
    // `process.stdout` writes to a file synchronously.
    const { bytesWritten } = await promisify(writev)(STDOUT, chunks);
    if (bytesWritten === bytes) return;
    this.#isTorn = true;
    throw new Error(`only ${bytesWritten} of ${bytes} bytes were written`);
  }

  async close(): Promise<void> {
    process.stdout.off("error", ignore);
  }

  async #endLine(): Promise<void> {
    await write([LINE_END]);
    this.#isTorn = false;
  }
}

function ignore(): void {}

/** The end of the lines from `at` that fit into one atomic write, or of the first if it is longer. */
function endOfAtomicWrite(lines: Buffer, at: number): number {
  const end = lines.lastIndexOf(LINE_END, at + ATOMIC_BYTES - 1) + 1;
  return end > at ? end : lines.indexOf(LINE_END, at) + 1;
}

function write(chunks: readonly Buffer[]): Promise<void> {
  const { stdout } = process;
  return new Promise((resolve, reject) => {
    for (const chunk of chunks.slice(0, -1)) stdout.write(chunk);
    stdout.write(chunks.at(-1)!, (error) => (error ? reject(error) : resolve()));
  });
}
