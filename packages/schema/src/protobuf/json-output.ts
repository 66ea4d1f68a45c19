/**
 * What generated JSON writers call: it copies the values of one message into JSON text. Every value is
 * followed by a comma, which the closing bracket or brace replaces.
 *
 * Methods for values take the position behind the value's tag and the end of its message, and return the
 * position behind the value.
 */
import { dataViewOf } from "@quorate/base";
import { objectJson } from "@quorate/object";
import { ForwardReader } from "./forward-reader.ts";
import type { ProtoValue } from "./proto-plan.ts";
import { readScalar } from "./read-scalar.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const SCRATCH_BYTES = 64 << 10;
/** Bound: a grown buffer is kept up to this size. V8 collects its whole heap for each 64 MB of new ones. */
const KEPT_BYTES_MAX = 4 << 20;
/** Room for punctuation, and for the padding of a constant. */
const SPARE_BYTES = 8;
/** Longer texts are worth a call into Node. */
const SHORT_TEXT = 64;

/** Constant text, prepared to be written eight bytes at a time. No UTF-8 has the bits of a NaN. */
export interface JsonConstant {
  readonly words: Float64Array;
  readonly length: number;
}

/** Prepares a constant. */
export function jsonConstant(text: string): JsonConstant {
  const length = Buffer.byteLength(text);
  const padded = Buffer.from(text + " ".repeat(7));
  const words = Float64Array.from({ length: Math.ceil(length / 8) }, (_, i) => padded.readDoubleLE(8 * i));
  return { words, length };
}

/** Whether one of four bytes is a control character, a quote or a backslash. */
function needsEscape(word: number): boolean {
  const borrows =
    (word - 0x20202020) | ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101);
  return (borrows & ~word & 0x80808080) !== 0;
}

let scratch: { readonly bytes: Buffer; readonly view: DataView } | undefined;
/** For the next text that outgrows `scratch`. */
let kept: Buffer | undefined;

/** The JSON of one message. All share one buffer, so only the newest may be used. */
export class JsonOutput {
  readonly message: Buffer;
  readonly #messageView: DataView;
  readonly #reader: ForwardReader;
  #out: Buffer;
  #view: DataView;
  /** The length of `#out`, less the spare bytes. */
  #limit = SCRATCH_BYTES - SPARE_BYTES;
  #at = 0;
  /** Where the content begins of the value that `endOf` was last called for. */
  start = 0;

  constructor(message: Buffer) {
    if (scratch === undefined) {
      const bytes = Buffer.allocUnsafeSlow(SCRATCH_BYTES);
      scratch = { bytes, view: dataViewOf(bytes) };
    }
    this.message = message;
    this.#messageView = dataViewOf(message);
    this.#reader = new ForwardReader(message);
    this.#out = scratch.bytes;
    this.#view = scratch.view;
  }

  /** The text without its last comma. */
  finish(): Buffer {
    return this.#out.subarray(0, this.#at - 1);
  }

  /** The end of the length-delimited value at `at`. Sets `start`. */
  endOf(at: number, end: number): number {
    const length = this.message[at]!;
    if (length < 0x80 && at + length < end) {
      this.start = at + 1;
      return at + 1 + length;
    }
    const reader = this.#reader;
    reader.at = at;
    const until = reader.endOfValue(end);
    this.start = reader.at;
    return until;
  }

  /** Passes over a value. */
  skip(wire: number, at: number, end: number): number {
    const reader = this.#reader;
    reader.at = at;
    reader.skip(wire, end);
    return reader.at;
  }

  string(at: number, end: number): number {
    const until = this.endOf(at, end);
    const { start } = this;
    if (this.#at + until - start > this.#limit) this.#grow(until - start);
    const { message } = this;
    const from = this.#messageView;
    const view = this.#view;
    const out = this.#out;
    let i = start;
    let to = this.#at;
    out[to++] = QUOTE;
    for (; i + 4 <= until; i += 4, to += 4) {
      const word = from.getInt32(i, true);
      if (needsEscape(word)) break;
      view.setInt32(to, word, true);
    }
    for (; i < until; i++) {
      const byte = message[i]!;
      if (byte < 0x20 || byte === QUOTE || byte === BACKSLASH) {
        this.#value(objectJson(message.toString("utf8", start, until)));
        return until;
      }
      out[to++] = byte;
    }
    out[to++] = QUOTE;
    out[to++] = COMMA;
    this.#at = to;
    return until;
  }

  /** The key of a map's entry. */
  key(at: number, end: number): number {
    const until = this.string(at, end);
    this.#out[this.#at - 1] = COLON;
    return until;
  }

  /** A message whose only field is a string, or JSON. */
  wrapped(isJson: boolean, at: number, end: number): number {
    const until = this.endOf(at, end);
    if (this.start === until) this.#value("null");
    else if (!isJson) this.string(this.start + 1, until);
    else {
      const jsonEnd = this.endOf(this.start + 1, until);
      const { start } = this;
      if (this.#at + jsonEnd - start > this.#limit) this.#grow(jsonEnd - start);
      this.#at += this.message.copy(this.#out, this.#at, start, jsonEnd);
      this.#out[this.#at++] = COMMA;
    }
    return until;
  }

  /** `isPlain`: if the value is a string, it needs no escapes. */
  scalar(of: ProtoValue, isPlain: boolean, at: number, end: number): number {
    const reader = this.#reader;
    reader.at = at;
    const value = readScalar(reader, of, end);
    if (typeof value !== "string") this.#value(String(value));
    else if (!isPlain) this.#value(objectJson(value));
    else {
      this.byte(QUOTE);
      this.text(value);
      this.#out[this.#at++] = QUOTE;
      this.#out[this.#at++] = COMMA;
    }
    return reader.at;
  }

  constant({ words, length }: JsonConstant): void {
    if (this.#at + length > this.#limit) this.#grow(length);
    const view = this.#view;
    const at = this.#at;
    for (let i = 0; 8 * i < length; i++) view.setFloat64(at + 8 * i, words[i]!, true);
    this.#at = at + length;
  }

  text(text: string): void {
    const { length } = text;
    // A UTF-16 code unit takes at most three bytes.
    if (this.#at + 3 * length > this.#limit) {
      const bytes = Buffer.byteLength(text);
      if (this.#at + bytes > this.#limit) this.#grow(bytes);
    }
    const out = this.#out;
    const at = this.#at;
    let i = 0;
    if (length <= SHORT_TEXT)
      for (; i < length && text.charCodeAt(i) < 0x80; i++) out[at + i] = text.charCodeAt(i);
    this.#at += i === length ? i : out.write(text, at);
  }

  byte(byte: number): void {
    if (this.#at > this.#limit) this.#grow(0);
    this.#out[this.#at++] = byte;
  }

  /** Ends a list or an object with this bracket or brace. */
  close(byte: number): void {
    if (this.#at > this.#limit) this.#grow(0);
    const out = this.#out;
    const at = out[this.#at - 1] === COMMA ? this.#at - 1 : this.#at;
    out[at] = byte;
    out[at + 1] = COMMA;
    this.#at = at + 2;
  }

  #value(json: string): void {
    this.text(json);
    this.#out[this.#at++] = COMMA;
  }

  #grow(bytes: number): void {
    const needed = this.#at + bytes + SPARE_BYTES;
    const grown = kept && kept.length >= needed ? kept : Buffer.allocUnsafeSlow(2 * needed);
    this.#out.copy(grown, 0, 0, this.#at);
    this.#out = grown;
    this.#view = dataViewOf(grown);
    this.#limit = grown.length - SPARE_BYTES;
    if (grown.length <= KEPT_BYTES_MAX) kept = grown;
  }
}
