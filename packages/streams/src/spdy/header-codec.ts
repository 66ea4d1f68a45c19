/**
 * Headers of SPDY/3.1: names and values with their lengths, deflated in one long stream a direction. Each
 * block ends on a byte and begins a new deflate block, so it is read and written on its own, with the last
 * 32 KiB of what came before as its dictionary.
 *
 * Bound: BLOCK_BYTES_MAX of a block, inflated.
 */
import { constants, deflateRawSync, deflateSync, inflateRawSync } from "node:zlib";
import { HEADER_DICTIONARY } from "./header-dictionary.ts";
import { SpdyError } from "./spdy-error.ts";

/** By lower-case name; several values are joined by a comma. */
export type SpdyHeaders = Readonly<Record<string, string>>;

const WINDOW_BYTES = 32 * 1024;
const BLOCK_BYTES_MAX = 256 * 1024;
const DEFLATE = 8;
const HAS_DICTIONARY = 0x20;
const VALUE_SEPARATOR = "\0";
const NOTHING = Buffer.alloc(0);
/** What opens a zlib stream that begins with the dictionary. */
const STREAM_HEAD = deflateSync(NOTHING, { dictionary: HEADER_DICTIONARY }).subarray(0, 6);

function windowAfter(window: Buffer, text: Buffer): Buffer {
  return Buffer.concat([window, text]).subarray(-WINDOW_BYTES);
}

/** Writes the header blocks of one direction, in order. */
export class HeaderEncoder {
  #window: Buffer = HEADER_DICTIONARY;
  #isBegun = false;

  encode(headers: SpdyHeaders): Buffer {
    const text = blockText(headers);
    const body = deflateRawSync(text, {
      dictionary: this.#window,
      finishFlush: constants.Z_SYNC_FLUSH,
      memLevel: 4,
    });
    this.#window = windowAfter(this.#window, text);
    if (this.#isBegun) return body;
    this.#isBegun = true;
    return Buffer.concat([STREAM_HEAD, body]);
  }
}

/** Reads the header blocks of one direction, in order. */
export class HeaderDecoder {
  #window: Buffer | undefined;

  /** Throws a SpdyError if the block is invalid; no later one can be read then. */
  decode(block: Buffer): SpdyHeaders {
    let body = block;
    if (this.#window === undefined) {
      const hasDictionary = requireStreamHead(block);
      this.#window = hasDictionary ? HEADER_DICTIONARY : NOTHING;
      body = block.subarray(hasDictionary ? 6 : 2);
    }
    const text = inflate(body, this.#window);
    this.#window = windowAfter(this.#window, text);
    return readBlock(text);
  }
}

/** Whether the dictionary counts. */
function requireStreamHead(block: Buffer): boolean {
  if (block.length < 2 || (block[0]! & 0x0f) !== DEFLATE || block.readUInt16BE(0) % 31 !== 0) {
    throw new SpdyError("headers are not compressed with zlib");
  }
  return (block[1]! & HAS_DICTIONARY) !== 0;
}

function inflate(body: Buffer, window: Buffer): Buffer {
  try {
    return inflateRawSync(body, {
      ...(window.length > 0 && { dictionary: window }),
      finishFlush: constants.Z_SYNC_FLUSH,
      maxOutputLength: BLOCK_BYTES_MAX,
    });
  } catch (error) {
    throw new SpdyError("headers can't be decompressed", { cause: error });
  }
}

function blockText(headers: SpdyHeaders): Buffer {
  const entries = Object.entries(headers);
  const parts = [lengthOf(entries.length)];
  for (const entry of entries) {
    for (const text of entry) {
      const bytes = Buffer.from(text);
      parts.push(lengthOf(bytes.length), bytes);
    }
  }
  return Buffer.concat(parts);
}

function lengthOf(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function readBlock(text: Buffer): SpdyHeaders {
  const headers: Record<string, string> = Object.create(null);
  let at = 0;
  const number = (): number => {
    if (at + 4 > text.length) throw new SpdyError("headers are cut off");
    at += 4;
    return text.readUInt32BE(at - 4);
  };
  const word = (): string => {
    const length = number();
    if (at + length > text.length) throw new SpdyError("headers are cut off");
    at += length;
    return text.toString("utf8", at - length, at);
  };
  for (let count = number(); count > 0; count--) {
    const name = word().toLowerCase();
    headers[name] = word().replaceAll(VALUE_SEPARATOR, ", ");
  }
  return headers;
}
