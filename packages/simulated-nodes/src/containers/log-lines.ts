/**
 * Container log lines in the CRI format: timestamp, stream, full or partial, and content.
 *
 *   2026-01-02T03:04:05.678000000Z stdout F hello     "hello" and a newline
 *   2026-01-02T03:04:05.678000000Z stdout P hel       "hel", and more may follow
 */

const NEWLINE = 10;
const SPACE = 32;
/** Bound: a line without an end is written in pieces of this. */
const LINE_BYTES_MAX = 16 * 1024;
const WHOLE = 0x46;

/** Splits one output stream of a container into lines. */
export class LineWriter {
  readonly #stream: "stdout" | "stderr";
  #rest: Buffer = Buffer.alloc(0);

  constructor(stream: "stdout" | "stderr") {
    this.#stream = stream;
  }

  /** The lines that `piece` completes. */
  write(piece: Buffer, nowMs: number): Buffer {
    const head = Buffer.from(`${new Date(nowMs).toISOString().slice(0, -1)}000000Z ${this.#stream} `);
    const parts: Buffer[] = [];
    let text = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    for (let end = text.indexOf(NEWLINE); end >= 0; end = text.indexOf(NEWLINE)) {
      parts.push(head, Buffer.from("F "), text.subarray(0, end + 1));
      text = text.subarray(end + 1);
    }
    for (; text.length >= LINE_BYTES_MAX; text = text.subarray(LINE_BYTES_MAX)) {
      parts.push(head, Buffer.from("P "), text.subarray(0, LINE_BYTES_MAX), Buffer.from("\n"));
    }
    this.#rest = Buffer.from(text);
    return Buffer.concat(parts);
  }

  /** What is left without a newline. */
  end(nowMs: number): Buffer {
    const rest = this.#rest;
    this.#rest = Buffer.alloc(0);
    if (rest.length === 0) return rest;
    const head = `${new Date(nowMs).toISOString().slice(0, -1)}000000Z ${this.#stream} P `;
    return Buffer.concat([Buffer.from(head), rest, Buffer.from("\n")]);
  }
}

/** Which lines of a log are requested. */
export interface LineFilter {
  readonly timestamps: boolean;
  /** Milliseconds since the epoch; lines before it are left out. */
  readonly sinceMs: number | undefined;
}

/** What a client sees of a line, which ends in a newline; empty if it is left out. */
export function shownLine(line: Buffer, { timestamps, sinceMs }: LineFilter): Buffer {
  const time = line.indexOf(SPACE);
  const stream = line.indexOf(SPACE, time + 1);
  if (time < 0 || stream < 0) return line;
  if (sinceMs !== undefined && Date.parse(line.toString("latin1", 0, time)) < sinceMs)
    return line.subarray(0, 0);
  const isWhole = line[stream + 1] === WHOLE;
  const text = line.subarray(stream + 3, isWhole ? line.length : line.length - 1);
  return timestamps ? Buffer.concat([line.subarray(0, time + 1), text]) : text;
}
