/**
 * Decodes header blocks (HPACK, RFC 7541). A connection has one decoder, since blocks refer to fields of
 * earlier ones: a block is decoded to its end even if its request is rejected.
 *
 * Bound: the dynamic table by the size that we announce (4 KiB), a block's fields by `headerBytesMax`.
 */
import { BoundedCache } from "@quorate/base";
import { decodeHuffman } from "./huffman.ts";
import { STATIC_TABLE } from "./static-table.ts";
import { readableText } from "./wire-text.ts";

/** A header field; names are lower case. */
export type HeaderField = readonly [name: string, value: string];

/** Why a block's request is rejected; the connection continues. */
export type HeaderFault = "malformed" | "too large";

/** The table size that we announce, which is the protocol's default. */
const TABLE_BYTES_MAX = 4096;
const NAME = /^:?[!#$%&'*+\-.^_`|~0-9a-z]+$/;
/** Characters that are invalid in a value (RFC 9110, section 5.5), and non-ASCII ones. */
const UNUSUAL = /[^\t\x20-\x7e]/;
const FORBIDDEN = /[^\t\x20-\x7e\x80-\xff]/;
/** The size overhead of a field. */
const FIELD_OVERHEAD = 32;
const NO_BLOCK = Buffer.alloc(0);
const STATIC_SIZE = STATIC_TABLE.length;

/** A field as the tables hold it. */
interface Entry {
  readonly field: HeaderField;
  /** Counted in bytes as they came, which both ends have to agree on. */
  readonly bytes: number;
  readonly isMalformed: boolean;
}

const STATIC_ENTRIES: readonly Entry[] = STATIC_TABLE.map((field) => ({
  field,
  bytes: field[0].length + field[1].length + FIELD_OVERHEAD,
  isMalformed: false,
}));

/**
 * Thousands of kubelets send the same values for these, and one copy stays in the CPU's cache. Safety: none
 * is a credential, whose presence the time of a lookup could reveal. Bound: values of each, and their size.
 */
const SHARED_ENTRIES = new Map(
  [":authority", ":method", "accept", "accept-encoding", "content-type", "user-agent"].map((name) => [
    name,
    new BoundedCache<string, Entry>(64),
  ]),
);
const SHARED_BYTES_MAX = 512;

function wellFormedEntry(name: string, value: string, bytes: number): Entry {
  const shared = bytes <= SHARED_BYTES_MAX ? SHARED_ENTRIES.get(name) : undefined;
  let entry = shared?.get(value);
  if (entry === undefined) {
    entry = { field: [name, value], bytes, isMalformed: false };
    shared?.set(value, entry);
  }
  return entry;
}

/** A block that can't be read: the connection is of no use any more. */
export class CompressionError extends Error {
  override readonly name: string = "CompressionError";
}

/** The headers of one direction of a connection. */
export class HpackDecoder {
  /** The newest field is the last. */
  readonly #dynamic: Entry[] = [];
  #tableBytes = 0;
  #tableMax = TABLE_BYTES_MAX;
  #block: Buffer = NO_BLOCK;
  #at = 0;
  #fault: HeaderFault | undefined;
  readonly #headerBytesMax: number;

  /** `headerBytesMax`: names and values of one block, and 32 bytes for each. */
  constructor(headerBytesMax: number) {
    this.#headerBytesMax = headerBytesMax;
  }

  /** Of the last block. */
  get fault(): HeaderFault | undefined {
    return this.#fault;
  }

  /** The fields in order, as far as they are within the bound. Throws CompressionError. */
  decode(block: Buffer): HeaderField[] {
    this.#block = block;
    this.#at = 0;
    this.#fault = undefined;
    const fields: HeaderField[] = [];
    let bytes = 0;
    while (this.#at < block.length) {
      const first = block[this.#at]!;
      let entry: Entry;
      if (first & 0x80) entry = this.#indexed(this.#integer(7));
      else if (first & 0x40) {
        entry = this.#literal(6);
        this.#insert(entry);
      } else if (first & 0x20) {
        if (bytes > 0) throw new CompressionError("the header table changes its size within a block");
        this.#resize(this.#integer(5));
        continue;
      } else entry = this.#literal(4);
      bytes += entry.bytes;
      if (entry.isMalformed) this.#fault = "malformed";
      if (bytes <= this.#headerBytesMax) fields.push(entry.field);
      else this.#fault ??= "too large";
    }
    // The block is a slice of Node's buffer pool: each quiet connection would keep 64 KiB.
    this.#block = NO_BLOCK;
    return fields;
  }

  #indexed(index: number): Entry {
    const entry =
      index <= STATIC_SIZE
        ? STATIC_ENTRIES[index - 1]
        : this.#dynamic[this.#dynamic.length - (index - STATIC_SIZE)];
    if (!entry) throw new CompressionError(`there is no header field ${index}`);
    return entry;
  }

  #literal(prefixBits: number): Entry {
    const index = this.#integer(prefixBits);
    const known = index > 0 ? this.#indexed(index) : undefined;
    const name = known === undefined ? this.#text() : known.field[0];
    const value = this.#text();
    const bytes = name.length + value.length + FIELD_OVERHEAD;
    const isNameBad = known === undefined ? !NAME.test(name) : known.isMalformed;
    if (!isNameBad && !UNUSUAL.test(value)) return wellFormedEntry(name, value, bytes);
    return { field: [name, readableText(value)], bytes, isMalformed: isNameBad || FORBIDDEN.test(value) };
  }

  /** A string with a character for each byte. */
  #text(): string {
    if (this.#at >= this.#block.length) throw new CompressionError("a header block is cut short");
    const isCoded = (this.#block[this.#at]! & 0x80) !== 0;
    const length = this.#integer(7);
    const start = this.#at;
    const end = start + length;
    if (end > this.#block.length) throw new CompressionError("a header block is cut short");
    this.#at = end;
    const text = isCoded
      ? decodeHuffman(this.#block, start, end)
      : this.#block.toString("latin1", start, end);
    if (text === undefined) throw new CompressionError("invalid Huffman code in a header");
    return text;
  }

  #integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = this.#block[this.#at++]! & mask;
    if (value < mask) return value;
    let shift = 0;
    for (;;) {
      const byte = this.#block[this.#at++];
      if (byte === undefined || shift > 21) throw new CompressionError("invalid integer in a header block");
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
      shift += 7;
    }
  }

  #insert(entry: Entry): void {
    this.#dynamic.push(entry);
    this.#tableBytes += entry.bytes;
    this.#evict();
  }

  #resize(max: number): void {
    if (max > TABLE_BYTES_MAX) throw new CompressionError("a header table larger than announced");
    this.#tableMax = max;
    this.#evict();
  }

  #evict(): void {
    let gone = 0;
    while (this.#tableBytes > this.#tableMax) this.#tableBytes -= this.#dynamic[gone++]!.bytes;
    if (gone > 0) this.#dynamic.splice(0, gone);
  }
}
