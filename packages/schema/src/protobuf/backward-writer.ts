/**
 * Writes protobuf from the end to the beginning: the length of a nested message is known when its bytes are
 * there, so nothing is measured first and nothing is moved. Fields, list items and map entries are written
 * last to first.
 */

const START_BYTES = 16 << 10;
/** Bound: a grown buffer is kept up to this size. V8 collects its whole heap for each 64 MB of new ones. */
const SPARE_BYTES_MAX = 4 << 20;
/** Strings up to this length are copied here, for less than two calls into Node. */
const SHORT_MAX = 48;
const TWO_32 = 0x1_0000_0000;

/** The buffer of the writer that has finished last. */
let spare: Buffer | undefined;

/** A buffer that grows to the front. */
export class BackwardWriter {
  #buffer = spare ?? Buffer.allocUnsafeSlow(START_BYTES);
  /** Of the buffer, whose own `length` is a call until the code is optimized. */
  #size = this.#buffer.length;
  /** First byte in use. */
  #at = this.#size;

  constructor() {
    spare = undefined;
  }

  /** Bytes written so far: the difference of two readings is the length of what lies between. */
  get length(): number {
    return this.#size - this.#at;
  }

  /** A copy of what has been written; the writer is not to be used again. */
  finish(): Buffer {
    const bytes = Buffer.allocUnsafe(this.length);
    this.#buffer.copy(bytes, 0, this.#at);
    if (this.#size <= SPARE_BYTES_MAX) spare = this.#buffer;
    return bytes;
  }

  /** An unsigned 32-bit number: tags, lengths. */
  unsigned(value: number): void {
    if (value <= 0x7f) {
      this.byte(value);
      return;
    }
    let rest = value;
    let bytes = 1;
    while (rest > 0x7f) {
      rest = Math.floor(rest / 128);
      bytes++;
    }
    this.#reserve(bytes);
    this.#at -= bytes;
    rest = value;
    for (let i = 0; i < bytes - 1; i++) {
      this.#buffer[this.#at + i] = (rest % 128) | 0x80;
      rest = Math.floor(rest / 128);
    }
    this.#buffer[this.#at + bytes - 1] = rest;
  }

  /** The length and the tag of the nested message that has been written since `length` was `before`. */
  delimit(before: number, tag: number): void {
    this.unsigned(this.length - before);
    this.unsigned(tag);
  }

  /** An int32 or int64: ten bytes where negative. */
  integer(value: number | bigint): void {
    if (typeof value === "number" && value >= 0 && value <= Number.MAX_SAFE_INTEGER) {
      this.unsigned(value);
      return;
    }
    // The longest duration is 2^63 nanoseconds as a double, which would come out negative.
    let rest = value === 2 ** 63 ? 2n ** 63n - 1n : BigInt.asUintN(64, BigInt(value));
    const bytes: number[] = [];
    while (rest > 0x7fn) {
      bytes.push(Number(rest & 0x7fn) | 0x80);
      rest >>= 7n;
    }
    bytes.push(Number(rest));
    this.raw(Uint8Array.from(bytes));
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#buffer[--this.#at] = value;
  }

  double(value: number): void {
    this.#reserve(8);
    this.#at -= 8;
    this.#buffer.writeDoubleLE(value, this.#at);
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#at -= bytes.length;
    this.#buffer.set(bytes, this.#at);
  }

  /** As `raw`, of a part of `bytes`. */
  slice(bytes: Buffer, start: number, end: number): void {
    this.#reserve(end - start);
    const buffer = this.#buffer;
    this.#at -= end - start;
    if (end - start > SHORT_MAX) bytes.copy(buffer, this.#at, start, end);
    else for (let from = start, to = this.#at; from < end; ) buffer[to++] = bytes[from++]!;
  }

  /** UTF-8 and its length before it. */
  string(text: string): void {
    if (text.length <= SHORT_MAX && this.#ascii(text)) return;
    const bytes = Buffer.byteLength(text);
    this.#reserve(bytes);
    this.#at -= bytes;
    this.#buffer.write(text, this.#at, bytes, "utf8");
    this.unsigned(bytes);
  }

  /** What base64 text stands for, and its length before it. */
  base64(text: string): void {
    const room = Buffer.byteLength(text, "base64");
    this.#reserve(room);
    const start = this.#at - room;
    const bytes = this.#buffer.write(text, start, room, "base64");
    // The decoder skips line breaks, which `room` counts.
    if (bytes < room) this.#buffer.copyWithin(this.#at - bytes, start, start + bytes);
    this.#at -= bytes;
    this.unsigned(bytes);
  }

  /** False, with nothing written, where the text has other characters. */
  #ascii(text: string): boolean {
    this.#reserve(text.length + 1);
    const buffer = this.#buffer;
    const start = this.#at - text.length;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code > 0x7f) return false;
      buffer[start + i] = code;
    }
    this.#at = start - 1;
    buffer[this.#at] = text.length;
    return true;
  }

  #reserve(bytes: number): void {
    if (this.#at >= bytes) return;
    const used = this.length;
    const size = Math.max(this.#size * 2, used + bytes);
    if (size >= TWO_32) throw new RangeError("a protobuf message can't be larger than 4 GiB");
    const grown = Buffer.allocUnsafe(size);
    this.#buffer.copy(grown, size - used, this.#at);
    this.#buffer = grown;
    this.#size = size;
    this.#at = size - used;
  }
}
