/**
 * A CIDR from which cluster IPs of Services are allocated. The lower (static) band is left for explicitly
 * requested addresses; dynamic allocation searches the upper band first, from a random offset.
 *
 *   10.0.0.0/24: first 10.0.0.1, last 10.0.0.254, static band 10.0.0.1 .. 10.0.0.16
 */
import type { Random } from "@quorate/base";
import { addressText, parseCidr, parseIp } from "@quorate/object";

/** As a Service's ipFamilies name them. */
export type IpFamily = "IPv4" | "IPv6";

/** Bounds of the static band: a sixteenth of the range, but no less and no more than these. */
const STATIC_MIN = 16n;
const STATIC_MAX = 256n;
const STATIC_PART = 16n;
/** Bound: how many addresses of a larger range are searched. */
const SEARCHED_MAX = 1n << 32n;

/** Addresses are counted in aligned blocks of this size, so that a search skips those that are full. */
const BLOCK_SIZE = 64;

/** The addresses that are allocated. */
export interface TakenAddresses {
  has(address: string): boolean;
  /** A lower bound of how many are taken in the block that begins with `first`; 0 if none begins there. */
  countInBlock(first: string): number;
}

/** The first address of an address's block. */
export function blockOf(address: string): string {
  const bytes = parseIp(address);
  return bytes ? addressText([...bytes.slice(0, -1), bytes.at(-1)! & -BLOCK_SIZE]) : "";
}

/** The usable addresses of one network. */
export class AddressRange {
  readonly cidr: string;
  readonly family: IpFamily;
  readonly #first: bigint;
  readonly #last: bigint;
  /** First address of the upper band. */
  readonly #upper: bigint;

  /** `cidr` must be valid. */
  constructor(cidr: string) {
    const network = parseCidr(cidr)!;
    const bits = network.bytes.length * 8;
    const hostBits = BigInt(bits - network.prefix);
    const base = (numberOf(network.bytes) >> hostBits) << hostBits;
    const size = 1n << hostBits;
    this.cidr = cidr;
    this.family = bits === 32 ? "IPv4" : "IPv6";
    this.#first = base + 1n;
    this.#last = base + size - (this.family === "IPv4" ? 2n : 1n);
    this.#upper = this.#first + staticSize(size);
  }

  contains(address: string): boolean {
    const bytes = parseIp(address);
    if (!bytes || (bytes.length === 4) !== (this.family === "IPv4")) return false;
    const value = numberOf(bytes);
    return value >= this.#first && value <= this.#last;
  }

  /** A free address; undefined where all are allocated. */
  findFree(taken: TakenAddresses, random: Random): string | undefined {
    const upper = this.#searchFrom(this.#upper, this.#last, taken, random);
    return upper ?? this.#searchFrom(this.#first, this.#upper - 1n, taken, random);
  }

  #searchFrom(first: bigint, last: bigint, taken: TakenAddresses, random: Random): string | undefined {
    const size = last - first + 1n;
    if (size <= 0n) return undefined;
    const searched = size < SEARCHED_MAX ? size : SEARCHED_MAX;
    const start = first + BigInt(random.int(Number(searched)));
    return this.#firstFree(start, first + searched, taken) ?? this.#firstFree(first, start, taken);
  }

  #firstFree(start: bigint, end: bigint, taken: TakenAddresses): string | undefined {
    for (let value = start; value < end; ) {
      const address = this.#text(value);
      if (!taken.has(address)) return address;
      value += BigInt(taken.countInBlock(address) === BLOCK_SIZE ? BLOCK_SIZE : 1);
    }
    return undefined;
  }

  #text(value: bigint): string {
    return addressText(bytesOf(value, this.family === "IPv4" ? 4 : 16));
  }
}

function staticSize(size: bigint): bigint {
  if (size <= STATIC_MIN) return 0n;
  const part = size / STATIC_PART;
  if (part < STATIC_MIN) return STATIC_MIN;
  return part > STATIC_MAX ? STATIC_MAX : part;
}

function numberOf(bytes: readonly number[]): bigint {
  let value = 0n;
  for (const byte of bytes) value = (value << 8n) | BigInt(byte);
  return value;
}

function bytesOf(value: bigint, length: number): number[] {
  const bytes = new Array<number>(length);
  for (let at = length - 1, rest = value; at >= 0; at--, rest >>= 8n) bytes[at] = Number(rest & 0xffn);
  return bytes;
}
