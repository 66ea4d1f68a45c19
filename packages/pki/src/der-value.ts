/**
 * Typed access to what asn1js has decoded. The library accepts all of BER and Go only DER, so every value is
 * checked for the one encoding that DER allows: no two readers can then see different values in it.
 */
import type { AsnType, Constructed, ObjectIdentifier } from "asn1js";
import { loadAsn1js } from "./load-asn1js.cjs";

/** Identifier octets of the universal types in use. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  utf8String: 0x0c,
  numericString: 0x12,
  printableString: 0x13,
  teletexString: 0x14,
  ia5String: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  bmpString: 0x1e,
  sequence: 0x30,
  set: 0x31,
  /** Plus the number: `[n]`, primitive. */
  implicit: 0x80,
  /** Plus the number: `[n]`, constructed. */
  explicit: 0xa0,
} as const;

/** Bound: one certificate or CSR, which is decoded in one piece. A thousand DNS names take half of it. */
const DER_BYTES_MAX = 64 * 1024;
/** Bound: a value costs far more to decode than its two bytes cost to send. */
const BYTES_PER_VALUE_MIN = 8;
const UNIVERSAL = 1;

function syntaxError(detail: string): Error {
  return new Error(`asn1: syntax error: ${detail}`);
}

function structureError(detail: string): Error {
  return new Error(`asn1: structure error: ${detail}`);
}

function shortestLengthBytes(length: number): number {
  return length < 0x80 ? 1 : 1 + Math.ceil((32 - Math.clz32(length)) / 8);
}

/** One value. Each accessor throws an Error if the value is of another type or malformed. */
export class DerValue {
  /** The identifier octet. */
  readonly tag: number;
  /** The whole encoding. */
  readonly raw: Buffer;
  readonly content: Buffer;
  readonly #block: AsnType;
  readonly #children: DerValue[] = [];

  /** Decodes exactly one value; throws an Error for anything else. The result shares `bytes`. */
  static decode(bytes: Buffer, bytesMax = DER_BYTES_MAX): DerValue {
    if (bytes.length > bytesMax) throw structureError(`longer than ${bytesMax} bytes`);
    const limits = {
      maxNodes: bytesMax / BYTES_PER_VALUE_MIN,
      maxContentLength: bytesMax,
      parseEmbedded: false,
    };
    const { offset, result } = loadAsn1js().fromBER(bytes, limits);
    if (offset < 0) throw syntaxError(result.error || "data truncated");
    const value = new DerValue(result, bytes);
    if (value.raw.length < bytes.length) throw syntaxError("trailing data");
    return value;
  }

  /** `bytes` start with the encoding of `block`. */
  private constructor(block: AsnType, bytes: Buffer) {
    const { idBlock, lenBlock } = block;
    if (lenBlock.isIndefiniteForm) throw syntaxError("indefinite length found (not DER)");
    if (idBlock.blockLength !== 1) throw syntaxError("tag of more than one byte");
    if (lenBlock.blockLength !== shortestLengthBytes(lenBlock.length)) {
      throw structureError("non-minimal length");
    }
    const start = 1 + lenBlock.blockLength;
    if (start + lenBlock.length > bytes.length) throw syntaxError("data truncated");
    this.#block = block;
    this.tag = bytes[0]!;
    this.raw = bytes.subarray(0, start + lenBlock.length);
    this.content = this.raw.subarray(start);
    if (!idBlock.isConstructed) return;
    if (idBlock.tagClass === UNIVERSAL && this.tag !== Tag.sequence && this.tag !== Tag.set) {
      throw syntaxError("constructed string (not DER)");
    }
    let rest = this.content;
    for (const item of (block as Constructed).valueBlock.value) {
      const child = new DerValue(item as AsnType, rest);
      this.#children.push(child);
      rest = rest.subarray(child.raw.length);
    }
    if (rest.length > 0) throw syntaxError("trailing data");
  }

  #expect(tag: number): void {
    if (this.tag !== tag) throw structureError(`tags don't match (${tag} vs ${this.tag})`);
  }

  /** The items of a SEQUENCE OF, or of another constructed type. */
  items(tag: number = Tag.sequence): readonly DerValue[] {
    this.#expect(tag);
    return this.#children;
  }

  /** The fields of a SEQUENCE with `min` to `max` of them. */
  fields(min: number, max = min): readonly DerValue[] {
    const { length } = this.items();
    if (length < min) throw syntaxError("sequence truncated");
    if (length > max) throw syntaxError("trailing data in sequence");
    return this.#children;
  }

  /** What the explicit tag `[number]` wraps. */
  explicit(number: number): DerValue {
    const items = this.items(Tag.explicit + number);
    if (items.length !== 1) throw structureError("explicit tag must hold one value");
    return items[0]!;
  }

  boolean(): boolean {
    this.#expect(Tag.boolean);
    const [byte] = this.content;
    if (this.content.length !== 1 || (byte !== 0 && byte !== 0xff)) throw syntaxError("invalid boolean");
    return byte === 0xff;
  }

  integer(): bigint {
    this.#expect(Tag.integer);
    const { content } = this;
    if (content.length === 0) throw structureError("empty integer");
    const leadingBits = content.length > 1 ? content.readInt16BE() >> 7 : 1;
    if (leadingBits === 0 || leadingBits === -1) throw structureError("integer not minimally-encoded");
    return BigInt.asIntN(content.length * 8, BigInt(`0x${content.toString("hex")}`));
  }

  /** In dotted form. */
  oid(): string {
    this.#expect(Tag.oid);
    const { content } = this;
    const isPadded = content.some((byte, at) => byte === 0x80 && (content[at - 1] ?? 0) < 0x80);
    if (content.length === 0 || isPadded) throw syntaxError("invalid object identifier");
    return (this.#block as ObjectIdentifier).getValue();
  }

  octets(): Buffer {
    this.#expect(Tag.octetString);
    return this.content;
  }

  /** A BIT STRING of whole bytes: a key or a signature. */
  bits(): Buffer {
    this.#expect(Tag.bitString);
    if (this.content[0] !== 0) throw syntaxError("invalid padding bits in BIT STRING");
    return this.content.subarray(1);
  }

  /** A UTCTime or GeneralizedTime of RFC 5280, in milliseconds since 1970. */
  timeMs(): number {
    if (this.tag !== Tag.utcTime) this.#expect(Tag.generalizedTime);
    // Compat: the library takes the years before 100 for 19xx, and Go writes an unset time as year 1.
    const text = this.content.toString("latin1");
    const century = this.tag === Tag.generalizedTime ? "" : text < "50" ? "20" : "19";
    const iso = (century + text).replace(
      /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/,
      "$1-$2-$3T$4:$5:$6.000Z",
    );
    const date = new Date(iso);
    // Date carries 30 February over into March.
    if (iso === century + text || date.toJSON() !== iso) throw syntaxError("invalid time");
    return date.getTime();
  }
}
