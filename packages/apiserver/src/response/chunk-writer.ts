/** Joins the many small parts of a long response into pooled blocks. */
import { takeBlock } from "@quorate/http2";
import type { ByteSource } from "@quorate/registry";
import { PIECE_BYTES_MAX } from "./bulk-lane.ts";

/** The chunks are pooled blocks, which the caller must release. */
export class ChunkWriter {
  #full: Buffer[] = [];
  #block = takeBlock(PIECE_BYTES_MAX);
  #at = 0;

  /** Whether `take` has a chunk. */
  get hasFull(): boolean {
    return this.#full.length > 0;
  }

  write(part: Buffer): void {
    let from = 0;
    while (part.length - from > PIECE_BYTES_MAX - this.#at) {
      from += part.copy(this.#block, this.#at, from, from + PIECE_BYTES_MAX - this.#at);
      this.#nextBlock(PIECE_BYTES_MAX);
    }
    this.#block.set(from === 0 ? part : part.subarray(from), this.#at);
    this.#at += part.length - from;
  }

  /** What is no Buffer must fit a piece, as a delta does. */
  writeSource(source: ByteSource): void {
    if (Buffer.isBuffer(source)) this.write(source);
    else {
      if (source.length > PIECE_BYTES_MAX - this.#at) this.#nextBlock(this.#at);
      this.#at += source.copy(this.#block, this.#at);
    }
  }

  #nextBlock(filled: number): void {
    this.#full.push(this.#block.subarray(0, filled));
    this.#block = takeBlock(PIECE_BYTES_MAX);
    this.#at = 0;
  }

  writeText(text: string): void {
    // A UTF-16 code unit takes at most three bytes.
    if (3 * text.length > PIECE_BYTES_MAX - this.#at) this.write(Buffer.from(text));
    else this.#at += this.#block.write(text, this.#at);
  }

  /** The chunks that are full. */
  take(): Buffer[] {
    return this.#full.splice(0);
  }

  /** The remaining chunks; the writer is not to be used again. */
  end(): Buffer[] {
    return [...this.#full, this.#block.subarray(0, this.#at)];
  }
}

/** The parts one after the other, in pooled blocks that the caller must release. */
export function copyToChunks(parts: readonly ByteSource[]): Buffer[] {
  const out = new ChunkWriter();
  for (const part of parts) out.writeSource(part);
  return out.end();
}
