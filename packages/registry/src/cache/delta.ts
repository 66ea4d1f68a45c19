/**
 * Bytes kept as their difference from a similar buffer, the base. The pods of one ReplicaSet differ in a few
 * hundred of their thousands of bytes: names, times, IDs and addresses.
 *
 * A delta is a list of instructions, ordered by target offset; later ones overwrite earlier ones:
 *
 *   target offset, length, base offset      copies from the base
 *   target offset, length, LITERAL, bytes   writes these bytes
 *
 * It is a string, because V8 compacts its heap, where slabs of buffers would fragment as objects change.
 */
import { dataViewOf } from "@quorate/base";
import type { ByteSource } from "../stored-object.ts";

/** Numbers take two bytes. */
const LITERAL = 0xffff;
const HEAD_BYTES = 6;
/** Smaller objects have little to save, and larger ones would need wider numbers. */
const DELTA_BYTES = { min: 1024, max: LITERAL - 1 } as const;
/** A delta may be this share of the bytes that it replaces. */
const SHARE_MAX = 1 / 4;
const MATCH_BYTES_MIN = 16;
/** Every such offset of the base is in the hash table; a match is extended backwards. */
const HASHED_EVERY = 8;
/** Odd, so that it meets a hashed offset. Measured: up to twice as fast as 1, with deltas no larger. */
const SEARCH_STEP = 3;
const HASH_BITS = 13;

/** Whether a buffer of this length can be a delta or a base. */
export function fitsDelta(length: number): boolean {
  return length >= DELTA_BYTES.min && length <= DELTA_BYTES.max;
}

/** The instructions of the delta that is being copied: bytes are read much faster than characters. */
const program = Buffer.allocUnsafeSlow(DELTA_BYTES.max);
const numbers = dataViewOf(program);
const LOOPED_BYTES_MAX = 32;

let peeked: { delta: Delta; bytes: Buffer; readonly scratch: Buffer } | undefined;

/** Immutable, as its base must be. */
export class Delta implements ByteSource {
  readonly length: number;
  readonly #base: Buffer;
  readonly #instructions: string;

  constructor(base: Buffer, instructions: string, length: number) {
    this.#base = base;
    this.#instructions = instructions;
    this.length = length;
  }

  /** The memory that it takes, without its base. */
  get heldBytes(): number {
    return this.#instructions.length;
  }

  copy(into: Buffer, start: number): number {
    const { length } = this;
    const end = program.write(this.#instructions, "latin1");
    for (let i = 0; i < end; ) {
      const at = numbers.getUint16(i, true);
      if (at >= length) break;
      const whole = numbers.getUint16(i + 2, true);
      const count = Math.min(whole, length - at);
      const from = numbers.getUint16(i + 4, true);
      i += HEAD_BYTES;
      if (from !== LITERAL) this.#base.copy(into, start + at, from, from + count);
      else {
        if (count > LOOPED_BYTES_MAX) program.copy(into, start + at, i, i + count);
        else for (let k = 0; k < count; k++) into[start + at + k] = program[i + k]!;
        i += whole;
      }
    }
    return this.length;
  }

  subarray(_start: 0, end: number): Delta {
    return new Delta(this.#base, this.#instructions, Math.min(end, this.length));
  }

  /** The bytes in a new buffer. */
  toBuffer(): Buffer {
    const bytes = Buffer.allocUnsafe(this.length);
    this.copy(bytes, 0);
    return bytes;
  }

  /** The bytes in a buffer that the next `peek` of any delta overwrites. */
  peek(): Buffer {
    if (peeked?.delta === this) return peeked.bytes;
    const scratch = peeked?.scratch ?? Buffer.allocUnsafeSlow(DELTA_BYTES.max);
    peeked = { delta: this, bytes: scratch.subarray(0, this.copy(scratch, 0)), scratch };
    return peeked.bytes;
  }
}

function hashAt(view: DataView, at: number): number {
  const first = Math.imul(view.getInt32(at, true), 0x85ebca6b);
  return Math.imul(first ^ view.getInt32(at + MATCH_BYTES_MIN - 4, true), 0x9e3779b1) >>> (32 - HASH_BITS);
}

/** How many bytes are equal from the two offsets on, at most `max`. */
function matchLength(target: DataView, at: number, base: DataView, from: number, max: number): number {
  let count = 0;
  while (count + 4 <= max && target.getInt32(at + count, true) === base.getInt32(from + count, true))
    count += 4;
  while (count < max && target.getUint8(at + count) === base.getUint8(from + count)) count++;
  return count;
}

/** Makes deltas; several against one base in a row are cheaper. */
export class DeltaEncoder {
  readonly #offsets = new Uint16Array(1 << HASH_BITS);
  readonly #out = Buffer.allocUnsafeSlow(DELTA_BYTES.max + 4 * HEAD_BYTES);
  readonly #numbers = dataViewOf(this.#out);
  #end = 0;
  #hashed: Buffer | undefined;

  /** Undefined where too little would be saved. Both lengths must pass `fitsDelta`. */
  encode(bytes: Buffer, base: Buffer): Delta | undefined {
    const { length } = bytes;
    const lastFrom = base.length - MATCH_BYTES_MIN;
    const target = dataViewOf(bytes);
    const source = dataViewOf(base);
    if (base !== this.#hashed) this.#hash(base, source);
    const offsets = this.#offsets;
    const bytesMax = Math.floor(length * SHARE_MAX);
    this.#end = 0;
    // The last copy: where its instruction is, its target offset, and base offset minus target offset.
    let copy = -1;
    let copyAt = 0;
    let shift = 0;
    let written = 0;
    for (let at = 0; at + MATCH_BYTES_MIN <= length; ) {
      if (this.#end + at - written > bytesMax) return undefined;
      const word = target.getInt32(at, true);
      let from = at + shift;
      if (from > lastFrom || source.getInt32(from, true) !== word) from = offsets[hashAt(target, at)]!;
      const count =
        from <= lastFrom && source.getInt32(from, true) === word
          ? matchLength(target, at, source, from, Math.min(length - at, base.length - from))
          : 0;
      if (count < MATCH_BYTES_MIN) {
        at += SEARCH_STEP;
        continue;
      }
      const end = at + count;
      for (; at > written && from > 0 && bytes[at - 1] === base[from - 1]; at--) from--;
      this.#literal(bytes, written, at);
      // A literal of the base's length is written over one long copy: few copies are quick to run.
      if (copy < 0 || from - at !== shift) {
        copy = this.#head(at, 0, from);
        copyAt = at;
        shift = from - at;
      }
      this.#numbers.setUint16(copy + 2, end - copyAt, true);
      written = end;
      at = end;
    }
    if (this.#end + bytes.length - written > bytesMax) return undefined;
    this.#literal(bytes, written, bytes.length);
    return new Delta(base, this.#out.toString("latin1", 0, this.#end), bytes.length);
  }

  /** Entries of earlier bases may stay: every match is verified. */
  #hash(base: Buffer, view: DataView): void {
    this.#hashed = base;
    for (let at = 0; at + MATCH_BYTES_MIN <= base.length; at += HASHED_EVERY)
      this.#offsets[hashAt(view, at)] = at;
  }

  #literal(bytes: Buffer, start: number, end: number): void {
    if (start === end) return;
    this.#head(start, end - start, LITERAL);
    const out = this.#out;
    let at = this.#end;
    for (let i = start; i < end; i++) out[at++] = bytes[i]!;
    this.#end = at;
  }

  /** Returns where it wrote. */
  #head(at: number, length: number, from: number): number {
    const start = this.#end;
    this.#numbers.setUint16(start, at, true);
    this.#numbers.setUint16(start + 2, length, true);
    this.#numbers.setUint16(start + 4, from, true);
    this.#end += HEAD_BYTES;
    return start;
  }
}
