/**
 * Reads the primitives of protobuf. Every read checks the end of its message: cut or forged input is a
 * CodedError `BadProtobuf`, never a read beyond the buffer.
 */
import { CodedError } from "@quorate/base";
import { jsonInteger, tooManyObjects } from "@quorate/object";
import { DELIMITED, FIXED32, FIXED64, GROUP_END, GROUP_START, VARINT } from "./proto-plan.ts";
import { utf8At } from "./short-strings.ts";

/** A double holds the bits of so many bytes of a varint exactly. */
const EXACT_BYTES = 7;

/** The error of every malformed message. */
export function badProtobuf(message: string): CodedError {
  return new CodedError("BadProtobuf", message);
}

/** A position in a buffer; each read takes the end it must not pass. */
export class ForwardReader {
  readonly #buffer: Buffer;
  readonly #listedObjectsMax: number;
  #listedObjects = 0;
  at: number;
  /** Large fields become lazy ones; see `lazy-fields.ts`. */
  isLazy = false;

  constructor(buffer: Buffer, at = 0, listedObjectsMax = Number.POSITIVE_INFINITY) {
    this.#listedObjectsMax = listedObjectsMax;
    this.#buffer = buffer;
    this.at = at;
  }

  /** Only for a message that `encodeMessage` wrote. */
  static lazy(buffer: Buffer): ForwardReader {
    const reader = new ForwardReader(buffer);
    reader.isLazy = true;
    return reader;
  }

  get size(): number {
    return this.#buffer.length;
  }

  /** Counts a message in a list; throws a 413 where there are too many. */
  countListedObject(): void {
    if (++this.#listedObjects > this.#listedObjectsMax) throw tooManyObjects(this.#listedObjectsMax);
  }

  /** A tag or a length. */
  unsigned(end: number): number {
    const first = this.#byte(end);
    return first < 0x80 ? first : this.#longUnsigned(end);
  }

  #longUnsigned(end: number): number {
    this.at--;
    let value = 0;
    let factor = 1;
    for (let i = 0; i < 5; i++) {
      const byte = this.#byte(end);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
      factor *= 128;
    }
    throw badProtobuf("proto: integer overflow");
  }

  /** An int32: the low 32 bits of a varint. */
  int32(end: number): number {
    const value = this.integer(end);
    return typeof value === "number" ? value | 0 : Number(BigInt.asIntN(32, value));
  }

  /** An int64. */
  integer(end: number): number | bigint {
    let low = 0;
    let factor = 1;
    for (let i = 0; i < EXACT_BYTES; i++) {
      const byte = this.#byte(end);
      low += (byte & 0x7f) * factor;
      if (byte < 0x80) return low;
      factor *= 128;
    }
    let high = 0n;
    let shift = 0n;
    for (let i = EXACT_BYTES; i < 10; i++) {
      const byte = this.#byte(end);
      high |= BigInt(byte & 0x7f) << shift;
      shift += 7n;
      if (byte < 0x80) return jsonInteger(BigInt.asIntN(64, high * BigInt(factor) + BigInt(low)));
    }
    throw badProtobuf("proto: integer overflow");
  }

  double(end: number): number {
    const at = this.#skip(8, end);
    return this.#buffer.readDoubleLE(at);
  }

  /** The end of a length-delimited value that starts behind its length. */
  endOfValue(end: number): number {
    const length = this.unsigned(end);
    if (length > end - this.at) throw badProtobuf("unexpected EOF");
    return this.at + length;
  }

  string(end: number): string {
    const until = this.endOfValue(end);
    const text = utf8At(this.#buffer, this.at, until);
    this.at = until;
    return text;
  }

  base64(end: number): string {
    const until = this.endOfValue(end);
    const text = this.#buffer.toString("base64", this.at, until);
    this.at = until;
    return text;
  }

  /** The bytes of a length-delimited value, shared with the input. */
  bytes(end: number): Buffer {
    const until = this.endOfValue(end);
    const bytes = this.#buffer.subarray(this.at, until);
    this.at = until;
    return bytes;
  }

  /** Moves behind the next `tag`; false, at `end`, if there is none. */
  seek(tag: number, end: number): boolean {
    while (this.at < end) {
      const found = this.unsigned(end);
      if (found === tag) return true;
      this.skip(found & 7, end);
    }
    return false;
  }

  /** From behind a tag: the end of its value, and of those that follow it with the same tag. */
  endOfRun(tag: number, end: number): number {
    let until: number;
    do {
      this.skip(tag & 7, end);
      until = this.at;
    } while (this.at < end && this.unsigned(end) === tag);
    return until;
  }

  /** Shared with the input. */
  between(start: number, end: number): Buffer {
    return this.#buffer.subarray(start, end);
  }

  /** Passes over a value of a field that is unknown. */
  skip(wire: number, end: number): void {
    if (wire === VARINT) this.integer(end);
    else if (wire === FIXED64) this.#skip(8, end);
    else if (wire === FIXED32) this.#skip(4, end);
    else if (wire === DELIMITED) this.at = this.endOfValue(end);
    else if (wire === GROUP_START) this.#skipGroup(end);
    else throw badProtobuf(`proto: illegal wire type ${wire}`);
  }

  /** Counts nested groups instead of recursing: their depth is the sender's choice. */
  #skipGroup(end: number): void {
    for (let depth = 1; depth > 0; ) {
      const wire = this.unsigned(end) & 7;
      if (wire === GROUP_START) depth++;
      else if (wire === GROUP_END) depth--;
      else this.skip(wire, end);
    }
  }

  #byte(end: number): number {
    if (this.at >= end) throw badProtobuf("unexpected EOF");
    return this.#buffer[this.at++]!;
  }

  #skip(bytes: number, end: number): number {
    const at = this.at;
    if (bytes > end - at) throw badProtobuf("unexpected EOF");
    this.at += bytes;
    return at;
  }
}
