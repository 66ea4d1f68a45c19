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
    if (value >= 0 && value < TWO_31) this.#varint(value | 0, 0);
    else this.#varint(value | 0, Math.floor(value / TWO_32) | 0);
  }

  id(value: bigint): void {
    halves.setBigUint64(0, value);
    this.#varint(halves.getInt32(4), halves.getInt32(0));
  }

  /** Behind their length. */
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

  /** Left out where it is 0, as those below. */
  numberField(tag: number, value: number): void {
    if (value === 0) return;
    this.number(tag);
    this.number(value);
  }

  idField(tag: number, value: bigint): void {
    if (value === 0n) return;
    this.number(tag);
    this.id(value);
  }

  bytesField(tag: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.number(tag);
    this.bytes(bytes);
  }

  /** Begins a field whose length is not known yet; `end` takes the answer. */
  begin(tag: number): number {
    this.number(tag);
    this.#reserve(LENGTH_BYTES);
    this.#at += LENGTH_BYTES;
    return this.#at;
  }

  end(start: number): void {
    const length = this.#at - start;
    const shift = (((38 - Math.clz32(length | 1)) / 7) | 0) - LENGTH_BYTES;
    this.#reserve(VARINT_BYTES_MAX);
    if (shift !== 0) this.#bytes.copyWithin(start + shift, start, this.#at);
    this.#at = start - LENGTH_BYTES;
    this.#varint(length, 0);
    this.#at += length;
  }

  #varint(lowBits: number, highBits: number): void {
    this.#reserve(VARINT_BYTES_MAX);
    const bytes = this.#bytes;
    let at = this.#at;
    let low = lowBits;
    for (let high = highBits; high !== 0 || low >>> 7 !== 0; high >>>= 7) {
      bytes[at++] = low | 0x80;
      low = (low >>> 7) | (high << 25);
    }
    bytes[at] = low;
    this.#at = at + 1;
  }

  #reserve(bytes: number): void {
    if (this.#at + bytes <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(this.#at + bytes + FIRST_BYTES, 2 * this.#bytes.length));
    larger.set(this.view);
    this.#bytes = larger;
  }
}
