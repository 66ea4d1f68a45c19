/**
 * `pretty` responses: compact JSON gets two spaces a level, without being parsed, as by Go's `json.Indent`.
 * Deviation: the rest of an object stays on one line once its indentation has cost too much.
 */
import { INDENTATION_COST_MAX, lineCost } from "@quorate/codec/indentation";
import { giveBlocks, takeBlock } from "@quorate/http2";
import { PIECE_BYTES_MAX } from "./bulk-lane.ts";
import type { Chunk } from "./send-chunks.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const COLON = 0x3a;
const SPACE = 0x20;
const NEWLINE = 0x0a;
/** A square bracket differs from its brace by this bit. */
const BRACE_BIT = 0x20;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
/** By byte, within a string. Compat: Go escapes the characters of HTML. */
const IS_SPECIAL = new Uint8Array(256);
for (const byte of Buffer.from('"\\<>&')) IS_SPECIAL[byte] = 1;
/** Bound: what one byte can become. The cost ends indentation before level 600. */
const LINE_BYTES_MAX = 4096;
/** The level of a list's items, and of a Table's rows. */
const ITEM_LEVEL = 2;

/** Indents one document, which may be cut anywhere. */
class Indenter {
  /** The cost counts anew for each value at this level. */
  readonly #objectLevel: number;
  #level = 0;
  #cost = 0;
  #isInString = false;
  #isEscaped = false;
  /** The last byte opened an object or array, which stays on its line if it is empty. */
  #hasOpened = false;
  #block = takeBlock(PIECE_BYTES_MAX);
  #at = 0;

  constructor(objectLevel: number) {
    this.#objectLevel = objectLevel;
  }

  /** The pooled blocks that `json` fills. */
  *write(json: Buffer): Generator<Buffer> {
    for (let from = this.#fill(json, 0); from < json.length; from = this.#fill(json, from)) {
      yield this.rest;
      this.#block = takeBlock(PIECE_BYTES_MAX);
      this.#at = 0;
    }
  }

  /** What the current block holds. */
  get rest(): Buffer {
    return this.#block.subarray(0, this.#at);
  }

  /** Returns where in `json` the block became full. */
  #fill(json: Buffer, start: number): number {
    const block = this.#block;
    const { length } = json;
    const full = PIECE_BYTES_MAX - LINE_BYTES_MAX;
    let at = this.#at;
    let from = start;
    while (from < length && at < full) {
      let byte = json[from++]!;
      if (this.#isEscaped) this.#isEscaped = false;
      else if (this.#isInString) {
        const end = Math.min(length, from + full - at);
        for (; IS_SPECIAL[byte] === 0 && from < end; byte = json[from++]!) block[at++] = byte;
        if (byte === QUOTE) this.#isInString = false;
        else if (byte === BACKSLASH) this.#isEscaped = true;
        else if (IS_SPECIAL[byte] === 1) {
          at += block.write(`\\u00${byte.toString(16)}`, at, "latin1");
          continue;
        }
      } else {
        if (byte > SPACE) at = this.#writeToken(byte, at);
        continue;
      }
      block[at++] = byte;
    }
    this.#at = at;
    return from;
  }

  /** A byte outside of strings. */
  #writeToken(byte: number, start: number): number {
    const closes = (byte | BRACE_BIT) === CLOSE_BRACE;
    if (closes) this.#level--;
    let at = closes === this.#hasOpened ? start : this.#newLine(start);
    this.#hasOpened = (byte | BRACE_BIT) === OPEN_BRACE;
    this.#block[at++] = byte;
    if (this.#hasOpened) this.#level++;
    else if (byte === QUOTE) this.#isInString = true;
    else if (byte === COLON) this.#block[at++] = SPACE;
    else if (byte === COMMA) return this.#newLine(at);
    return at;
  }

  #newLine(start: number): number {
    const level = this.#level;
    this.#cost = level <= this.#objectLevel ? 0 : this.#cost + lineCost(level);
    if (this.#cost > INDENTATION_COST_MAX) return start;
    const block = this.#block;
    const end = start + 1 + 2 * level;
    block[start] = NEWLINE;
    for (let at = start + 1; at < end; at++) block[at] = SPACE;
    return end;
  }
}

/** One object, without a newline at its end as kube-apiserver's. */
export function indentJson(json: Buffer): Buffer {
  const indenter = new Indenter(0);
  const blocks = [...indenter.write(json), indenter.rest];
  const indented = Buffer.concat(blocks);
  giveBlocks(blocks);
  return indented;
}

/** A list. Releases `chunks`, whose promises must be pauses without bytes. */
export function* indentListChunks(chunks: Iterable<Chunk>): Generator<Chunk> {
  const indenter = new Indenter(ITEM_LEVEL);
  for (const chunk of chunks) {
    if (chunk instanceof Promise) yield chunk;
    else {
      yield* indenter.write(chunk);
      giveBlocks([chunk]);
    }
  }
  yield indenter.rest;
}
