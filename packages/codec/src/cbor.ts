/**
 * JSON values as CBOR (RFC 8949) in the form that Kubernetes' clients write and read: strings and keys
 * are byte strings; a byte string under tag 22 is what JSON has in base64. Hand-written, because CBOR
 * libraries decode such keys and strings as bytes.
 */
import {
  isObject,
  type JsonObject,
  type JsonValue,
  jsonDouble,
  jsonInteger,
  objectJson,
  setOwn,
} from "@quorate/object";

/** The prefix of a document: the self-described CBOR tag, 55799. */
export const SELF_DESCRIBED = Buffer.from([0xd9, 0xd9, 0xf7]);

/** Major types; 6 is a tag. */
const UNSIGNED = 0;
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
const LIST = 4;
const MAP = 5;
const NULL = 0xf6;
const BREAK = 0xff;
const EIGHT_BYTES = 27;
const INDEFINITE = 31;
/** The tag for an expected conversion to base64. */
const BASE64_LATER = 22;
/** Bound: the same nesting depth as for JSON. */
const DEPTH_MAX = 1_000;

/** The document without the tag that begins it. */
export function encodeCbor(value: JsonValue): Buffer {
  const writer = new Writer();
  writer.value(value);
  return writer.written;
}

/** A head, or a float with its head. */
const HEAD_BYTES_MAX = 9;

class Writer {
  #bytes = Buffer.allocUnsafe(1024);
  #at = 0;

  get written(): Buffer {
    return this.#bytes.subarray(0, this.#at);
  }

  value(value: JsonValue): void {
    this.#reserve(HEAD_BYTES_MAX);
    if (typeof value === "string") this.#text(value);
    else if (typeof value === "number") this.#number(value);
    else if (typeof value === "bigint") this.#bigint(value);
    else if (typeof value === "boolean") this.#bytes[this.#at++] = value ? 0xf5 : 0xf4;
    else if (Array.isArray(value)) {
      this.#head(LIST, value.length);
      for (const item of value) this.value(item);
    } else if (isObject(value)) {
      const keys = Object.keys(value).filter((key) => value[key] !== undefined);
      this.#head(MAP, keys.length);
      for (const key of keys) {
        this.#text(key);
        this.value(value[key]!);
      }
    } else this.#bytes[this.#at++] = NULL;
  }

  #text(text: string): void {
    const length = Buffer.byteLength(text);
    this.#reserve(HEAD_BYTES_MAX + length);
    this.#head(BYTES, length);
    this.#at += this.#bytes.write(text, this.#at);
  }

  #number(value: number): void {
    if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 63) {
      this.#bytes[this.#at] = 0xfb;
      this.#at = this.#bytes.writeDoubleBE(value, this.#at + 1);
    } else if (value < 0) this.#head(NEGATIVE, -1 - value);
    else this.#head(UNSIGNED, value);
  }

  #bigint(value: bigint): void {
    this.#bytes[this.#at] = ((value < 0n ? NEGATIVE : UNSIGNED) << 5) | EIGHT_BYTES;
    this.#at = this.#bytes.writeBigUInt64BE(value < 0n ? -1n - value : value, this.#at + 1);
  }

  #head(major: number, count: number): void {
    const width = count < 24 ? 0 : count < 2 ** 8 ? 1 : count < 2 ** 16 ? 2 : count < 2 ** 32 ? 4 : 8;
    this.#bytes[this.#at++] = (major << 5) | (width === 0 ? count : 24 + Math.log2(width));
    if (width === 8) this.#bytes.writeBigUInt64BE(BigInt(count), this.#at);
    else if (width > 0) this.#bytes.writeUIntBE(count, this.#at, width);
    this.#at += width;
  }

  #reserve(count: number): void {
    if (this.#at + count <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * (this.#at + count));
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
  }
}

/** Decodes a whole document; throws if it is malformed. */
export function decodeCbor(bytes: Buffer): JsonValue {
  const reader = new Reader(bytes);
  const value = reader.value(0);
  if (reader.at !== bytes.length)
    throw new Error(`cbor: ${bytes.length - reader.at} bytes of extraneous data`);
  return value;
}

class Reader {
  at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  value(depth: number): JsonValue {
    if (depth > DEPTH_MAX) throw new Error(`cbor: exceeded max nested level ${DEPTH_MAX}`);
    const head = this.#byte();
    const [major, info] = [head >> 5, head & 31];
    if (major === 7) return this.#simple(head);
    if (info === INDEFINITE) return this.#indefinite(major, depth);
    if (info === EIGHT_BYTES && major <= NEGATIVE) return this.#int64(major);
    const count = this.#count(info);
    if (major === UNSIGNED) return count;
    if (major === NEGATIVE) return -1 - count;
    if (major === BYTES || major === TEXT) return this.#bytes.toString("utf8", this.#skip(count), this.at);
    if (major === LIST) return this.#list(depth, count);
    if (major === MAP) return this.#map(depth, count);
    return this.#tagged(count, depth);
  }

  #int64(major: number): JsonValue {
    const count = this.#take(8).readBigUInt64BE();
    if (count >= 2n ** 63n) throw new Error("cbor: an integer overflows Go's int64");
    return jsonInteger(major === UNSIGNED ? count : -1n - count);
  }

  #tagged(tag: number, depth: number): JsonValue {
    const head = this.#bytes[this.at];
    if (tag !== BASE64_LATER || head === undefined || head >> 5 !== BYTES) return this.value(depth + 1);
    this.at++;
    return this.#take(this.#count(head & 31)).toString("base64");
  }

  #simple(head: number): JsonValue {
    if (head === 0xf4 || head === 0xf5) return head === 0xf5;
    if (head === NULL) return null;
    const number = head === 0xf9 ? half(this.#take(2).readUInt16BE()) : this.#float(head);
    if (!Number.isFinite(number)) throw new Error("cbor: NaN and infinity have no JSON form");
    return jsonDouble(number);
  }

  #float(head: number): number {
    if (head === 0xfa) return this.#take(4).readFloatBE();
    if (head === 0xfb) return this.#take(8).readDoubleBE();
    throw new Error(`cbor: simple value ${head & 31} is not recognized`);
  }

  #indefinite(major: number, depth: number): JsonValue {
    if (major === LIST) return this.#list(depth, Number.POSITIVE_INFINITY);
    if (major === MAP) return this.#map(depth, Number.POSITIVE_INFINITY);
    if (major !== BYTES && major !== TEXT) throw new Error("cbor: invalid additional information 31");
    let text = "";
    while (!this.#isBreak()) text += String(this.value(depth + 1));
    return text;
  }

  #list(depth: number, count: number): JsonValue[] {
    const out: JsonValue[] = [];
    for (let i = 0; i < count; i++) {
      if (count === Number.POSITIVE_INFINITY && this.#isBreak()) break;
      out.push(this.value(depth + 1));
    }
    return out;
  }

  #map(depth: number, count: number): JsonObject {
    const out: JsonObject = {};
    for (let i = 0; i < count; i++) {
      if (count === Number.POSITIVE_INFINITY && this.#isBreak()) break;
      const key = this.value(depth + 1);
      if (typeof key !== "string") throw new Error("cbor: a key of a map must be a text");
      if (Object.hasOwn(out, key)) throw new Error(`cbor: found duplicate map key ${objectJson(key)}`);
      setOwn(out, key, this.value(depth + 1));
    }
    return out;
  }

  #isBreak(): boolean {
    if (this.#bytes[this.at] !== BREAK) return false;
    this.at++;
    return true;
  }

  #count(info: number): number {
    if (info < 24) return info;
    if (info === 24) return this.#byte();
    if (info === 25) return this.#take(2).readUInt16BE();
    if (info === 26) return this.#take(4).readUInt32BE();
    if (info === EIGHT_BYTES) return Number(this.#take(8).readBigUInt64BE());
    throw new Error(`cbor: invalid additional information ${info}`);
  }

  #byte(): number {
    return this.#bytes[this.#skip(1)]!;
  }

  #take(count: number): Buffer {
    return this.#bytes.subarray(this.#skip(count), this.at);
  }

  /** Skips `count` bytes and returns their offset. */
  #skip(count: number): number {
    if (this.at + count > this.#bytes.length) throw new Error("cbor: unexpected end of data");
    this.at += count;
    return this.at - count;
  }
}

/** A half-precision float (IEEE 754). */
function half(bits: number): number {
  const [exponent, fraction] = [(bits >> 10) & 31, bits & 1023];
  const sign = bits >> 15 === 1 ? -1 : 1;
  if (exponent === 0) return sign * fraction * 2 ** -24;
  if (exponent === 31) return fraction === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN;
  return sign * (1 + fraction / 1024) * 2 ** (exponent - 15);
}
