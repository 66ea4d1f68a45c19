/**
 * Writes a message as JSON without making an object of it, at a fifth of the cost. The message must be one
 * that `encodeMessage` wrote, so the items of a list lie together; its type has no RawExtension or union.
 */
import { objectJson } from "@quorate/object";
import * as plan from "../decode/type-plan.ts";
import { ForwardReader } from "./forward-reader.ts";
import type { ProtoField, ProtoMessage, ProtoPlan, ProtoValue } from "./proto-plan.ts";
import { readScalar } from "./read-scalar.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const SCRATCH_BYTES = 64 << 10;
/** Room for punctuation between two calls of `#reserve`. */
const SPARE_BYTES = 64;

let scratch: Buffer | undefined;

/** The JSON of a struct; `head` is its beginning, at least the opening brace. Valid until the next call. */
export function messageJson(struct: ProtoPlan, message: Buffer, head: string): Buffer {
  scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  return new JsonWriter(message, scratch).write(struct, head);
}

class JsonWriter {
  readonly #message: Buffer;
  readonly #reader: ForwardReader;
  /** For each field of each open struct, the position behind its first tag; 0 if it is absent. */
  readonly #starts: number[] = [];
  #top = 0;
  #out: Buffer;
  #at = 0;

  constructor(message: Buffer, out: Buffer) {
    this.#message = message;
    this.#reader = new ForwardReader(message);
    this.#out = out;
  }

  write(struct: ProtoPlan, head: string): Buffer {
    this.#text(head);
    this.#members(struct, this.#message.length);
    return this.#out.subarray(0, this.#at);
  }

  /** The members of a struct and its closing brace. */
  #members({ message, fields }: ProtoPlan, end: number): void {
    const starts = this.#starts;
    const base = this.#top;
    this.#top += fields.length;
    for (let i = base; i < this.#top; i++) starts[i] = 0;
    this.#findFields(message, end, base);
    for (let i = 0; i < fields.length; i++) {
      const field = fields[i];
      if (field === undefined) continue;
      const start = starts[base + i]!;
      if (start !== 0 && !this.#isLeftOut(field, start)) {
        this.#key(field.plan.name);
        this.#reader.at = start;
        if (field.isRepeated) this.#items(field.value, field.tag, end);
        else this.#value(field.value, end);
      } else if (field.plan.always) {
        this.#key(field.plan.name);
        this.#text(objectJson(field.plan.zero()));
      }
    }
    this.#top = base;
    this.#reader.at = end;
    this.#byte(CLOSE_BRACE);
  }

  #findFields({ byNumber }: ProtoMessage, end: number, base: number): void {
    const reader = this.#reader;
    while (reader.at < end) {
      const tag = reader.unsigned(end);
      const entry = byNumber[tag >>> 3];
      if (entry?.embedded !== undefined) {
        this.#findFields(entry.embedded, reader.endOfValue(end), base);
        continue;
      }
      if (entry !== undefined) this.#starts[base + entry.index] ||= reader.at;
      reader.skip(tag & 7, end);
    }
  }

  /** A zero number and an empty string or message are all one zero byte. */
  #isLeftOut({ plan: of, isRepeated }: ProtoField, start: number): boolean {
    if (isRepeated || this.#message[start] !== 0) return false;
    return of.omitsZero || of.code === plan.TIME || of.code === plan.MICRO_TIME || of.code === plan.RAW;
  }

  /** The list or map whose first item is at the reader. */
  #items({ code, elem }: ProtoValue, tag: number, end: number): void {
    const reader = this.#reader;
    let separator = code === plan.MAP ? OPEN_BRACE : OPEN_BRACKET;
    do {
      this.#byte(separator);
      separator = COMMA;
      if (code === plan.MAP) this.#entry(elem!, reader.endOfValue(end));
      else this.#value(elem!, end);
    } while (reader.at < end && reader.unsigned(end) === tag);
    this.#byte(code === plan.MAP ? CLOSE_BRACE : CLOSE_BRACKET);
  }

  #entry(elem: ProtoValue, end: number): void {
    const reader = this.#reader;
    reader.at++;
    this.#string(reader.endOfValue(end));
    this.#byte(COLON);
    if (reader.at++ < end) this.#value(elem, end);
    else this.#text("null");
    reader.at = end;
  }

  #value(of: ProtoValue, end: number): void {
    const reader = this.#reader;
    const { code } = of;
    if (code === plan.STRING) this.#string(reader.endOfValue(end));
    else if (code === plan.STRUCT) {
      this.#byte(OPEN_BRACE);
      this.#members(of.struct, reader.endOfValue(end));
    } else if (code === plan.LIST) {
      const until = reader.endOfValue(end);
      if (reader.at < until) this.#items(of, reader.unsigned(until), until);
      else this.#text("[]");
    } else if (code === plan.QUANTITY || code === plan.RAW) this.#wrappedText(code, reader.endOfValue(end));
    else this.#scalar(readScalar(reader, of, end), code);
  }

  /** A message whose only field is a string, or JSON. */
  #wrappedText(code: number, end: number): void {
    const reader = this.#reader;
    if (reader.at === end) this.#text("null");
    else {
      reader.at++;
      if (code === plan.RAW) this.#copy(reader.endOfValue(end));
      else this.#string(reader.endOfValue(end));
    }
  }

  #scalar(value: unknown, code: number): void {
    if (typeof value !== "string") this.#text(String(value));
    else this.#text(code === plan.INT_OR_STRING ? objectJson(value) : `"${value}"`);
  }

  /** The string from the reader to `end`. */
  #string(end: number): void {
    const message = this.#message;
    const start = this.#reader.at;
    this.#reader.at = end;
    const out = this.#reserve(end - start);
    let at = this.#at;
    out[at++] = QUOTE;
    for (let i = start; i < end; i++) {
      const byte = message[i]!;
      if (byte < 0x20 || byte === QUOTE || byte === BACKSLASH) {
        this.#text(objectJson(message.toString("utf8", start, end)));
        return;
      }
      out[at++] = byte;
    }
    out[at++] = QUOTE;
    this.#at = at;
  }

  #copy(end: number): void {
    const start = this.#reader.at;
    this.#reader.at = end;
    this.#at += this.#message.copy(this.#reserve(end - start), this.#at, start, end);
  }

  #key(name: string): void {
    const out = this.#reserve(name.length);
    let at = this.#at;
    if (out[at - 1] !== OPEN_BRACE) out[at++] = COMMA;
    out[at++] = QUOTE;
    for (let i = 0; i < name.length; i++) out[at++] = name.charCodeAt(i);
    out[at++] = QUOTE;
    out[at++] = COLON;
    this.#at = at;
  }

  #text(text: string): void {
    // A UTF-16 code unit takes at most three bytes.
    const out = this.#reserve(3 * text.length);
    let i = 0;
    if (text.length <= SPARE_BYTES) {
      for (; i < text.length && text.charCodeAt(i) < 0x80; i++) out[this.#at + i] = text.charCodeAt(i);
    }
    this.#at += i === text.length ? i : out.write(text, this.#at);
  }

  #byte(byte: number): void {
    this.#reserve(0)[this.#at++] = byte;
  }

  #reserve(bytes: number): Buffer {
    if (this.#at + bytes + SPARE_BYTES > this.#out.length) {
      const grown = Buffer.allocUnsafeSlow(2 * (this.#out.length + bytes));
      this.#out.copy(grown, 0, 0, this.#at);
      this.#out = grown;
    }
    return this.#out;
  }
}
