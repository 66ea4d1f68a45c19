/** A reusable byte buffer of lines that are waiting to be written. */

const FIRST_BYTES = 64 << 10;
/** Bound: memory that is kept while nothing waits. */
const KEPT_BYTES_MAX = 1 << 20;
/** Of one code unit in UTF-8. */
const UNIT_BYTES_MAX = 3;
const LINE_END = 0x0a;

/** Added at the end, dropped at the beginning. */
export class PendingLines {
  #memory: Buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #length = 0;
  #count = 0;

  /** In bytes. */
  get length(): number {
    return this.#length;
  }

  /** In lines. */
  get count(): number {
    return this.#count;
  }

  /** All that is there now; stays as it is until `drop`. */
  view(): Buffer {
    return this.#memory.subarray(0, this.#length);
  }

  /** `line` is without its end. */
  add(line: string): void {
    if (this.#length + line.length * UNIT_BYTES_MAX >= this.#memory.length) {
      const needed = this.#length + Buffer.byteLength(line) + 1;
      if (needed > this.#memory.length) this.#move(0, Buffer.allocUnsafeSlow(Math.ceil(needed * 1.5)));
    }
    this.#length += this.#memory.write(line, this.#length);
    this.#memory[this.#length++] = LINE_END;
    this.#count++;
  }

  /** Forgets the first bytes, which end with a line; returns how many lines they were. */
  drop(bytes: number): number {
    const dropped = bytes === this.#length ? this.#count : this.#linesIn(bytes);
    this.#count -= dropped;
    const isTooLarge = this.#memory.length > KEPT_BYTES_MAX && this.#length - bytes <= FIRST_BYTES;
    this.#move(bytes, isTooLarge ? Buffer.allocUnsafeSlow(FIRST_BYTES) : this.#memory);
    return dropped;
  }

  #linesIn(bytes: number): number {
    let lines = 0;
    for (let at = 0; at < bytes; at = this.#memory.indexOf(LINE_END, at) + 1) lines++;
    return lines;
  }

  #move(start: number, to: Buffer): void {
    this.#length = this.#memory.copy(to, 0, start, this.#length);
    this.#memory = to;
  }
}
