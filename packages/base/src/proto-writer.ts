/**
 * Writes protobuf's wire format in one pass. A message within another gets two bytes for its length, which
 * fits keys with their values, and is moved where the length turns out to need fewer or more.
 */

const FIRST_BYTES = 16 * 1024;
/** Bound: a writer that a large message has grown beyond this starts small again. */
const KEPT_BYTES_MAX = 1024 * 1024;
const VARINT_BYTES_MAX = 10;
const LENGTH_BYTES = 2;
const TWO_31 = 2 ** 31;
const TWO_32 = 2 ** 32;
const halves = new DataView(new ArrayBuffer(8));

/** One message after the other. A tag is a field's number with its wire type. */
export class ProtoWriter {
  #bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #at = 0;

  /** Bytes written since `clear`. */
  get length(): number {
    return this.#at;
  }

  /** What was written; the next message overwrites it. */
  get view(): Buffer {
    return this.#bytes.subarray(0, this.#at);
  }

  /** Begins a message, whatever became of the last one. */
  clear(): this {
    this.#at = 0;
    if (this.#bytes.length > KEPT_BYTES_MAX) this.#bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
    return this;
  }

  /** What was written, as the caller's own; the writer is empty afterwards. */
  take(): Buffer {
    let taken = this.view;
    if (this.#bytes.length <= KEPT_BYTES_MAX) {
      const copy = Buffer.allocUnsafe(this.#at);
      copy.set(taken);
      taken = copy;
    }
    this.clear();
    return taken;
  }

  /** A whole number, or a tag; one below 0 takes 64 bits. */
  number(value: number): void {
    this.#reserve(VARINT_BYTES_MAX);
    this.#at = writeNumber(this.#bytes, this.#at, value);
  }

  id(value: bigint): void {
    halves.setBigUint64(0, value);
    this.#reserve(VARINT_BYTES_MAX);
    this.#at = writeHalves(this.#bytes, this.#at, halves.getInt32(4), halves.getInt32(0));
  }

  /** Writes length-prefixed bytes. */
  bytes(bytes: Uint8Array): void {
    this.number(bytes.length);
    this.raw(bytes);
  }

  /** Fields that are encoded already. */
  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  /** Left out where it is 0, as the two below. Their tags are of one byte: fields 1 to 15. */
  numberField(tag: number, value: number): void {
    if (value === 0) return;
    this.#reserve(1 + VARINT_BYTES_MAX);
    this.#bytes[this.#at] = tag;
    this.#at = writeNumber(this.#bytes, this.#at + 1, value);
  }

  idField(tag: number, value: bigint): void {
    if (value === 0n) return;
    this.number(tag);
    this.id(value);
  }

  bytesField(tag: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.numberField(tag, bytes.length);
    this.raw(bytes);
  }

  /** As `bytesField`, of [start, end), which is not empty. */
  spanField(tag: number, bytes: Buffer, start: number, end: number): void {
    this.#reserve(1 + VARINT_BYTES_MAX + end - start);
    const out = this.#bytes;
    out[this.#at] = tag;
    const at = writeNumber(out, this.#at + 1, end - start);
    this.#at = at + bytes.copy(out, at, start, end);
  }

  /** Begins a field whose length is not known yet; pass the result to `end`. */
  begin(tag: number): number {
    this.number(tag);
    // A tag leaves that much of the room for a number.
    this.#at += LENGTH_BYTES;
    return this.#at;
  }

  end(start: number): void {
    const length = this.#at - start;
    const shift = (((38 - Math.clz32(length | 1)) / 7) | 0) - LENGTH_BYTES;
    this.#reserve(VARINT_BYTES_MAX);
    if (shift !== 0) this.#bytes.copyWithin(start + shift, start, this.#at);
    this.#at = writeNumber(this.#bytes, start - LENGTH_BYTES, length) + length;
  }

  #reserve(bytes: number): void {
    if (this.#at + bytes > this.#bytes.length) this.#grow(bytes);
  }

  #grow(bytes: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.max(this.#at + bytes + FIRST_BYTES, 2 * this.#bytes.length));
    larger.set(this.view);
    this.#bytes = larger;
  }
}

/** Returns the offset of the next byte. */
function writeNumber(bytes: Buffer, start: number, value: number): number {
  if (value < 0 || value >= TWO_31)
    return writeHalves(bytes, start, value | 0, Math.floor(value / TWO_32) | 0);
  let at = start;
  let rest = value | 0;
  for (; rest > 0x7f; rest >>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
}

function writeHalves(bytes: Buffer, start: number, lowBits: number, highBits: number): number {
  let at = start;
  let low = lowBits;
  for (let high = highBits; high !== 0 || low >>> 7 !== 0; high >>>= 7) {
    bytes[at++] = low | 0x80;
    low = (low >>> 7) | (high << 25);
  }
  bytes[at] = low;
  return at + 1;
}
