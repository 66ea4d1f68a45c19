/** Reads LevelDB's varints and length-prefixed byte strings. */
export class VarintReader {
  readonly #bytes: Buffer;
  offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get done(): boolean {
    return this.offset >= this.#bytes.length;
  }

  /** Throws a RangeError where the bytes end before it does. */
  number(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes[this.offset++];
      if (byte === undefined) throw new RangeError("a number is cut short");
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  text(): Buffer {
    const length = this.number();
    this.offset += length;
    return this.#bytes.subarray(this.offset - length, this.offset);
  }
}
