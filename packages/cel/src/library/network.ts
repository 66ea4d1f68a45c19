/** IP addresses and networks: `ip('10.0.0.1')`, `cidr('10.0.0.0/8').containsIP(...)`. */
import { addressText, checkIp, goQuote, maskedBytes, type Network, parseIp } from "@quorate/object";
import { Boxed, opaque, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { declare } from "./declaration.ts";

const IP_TYPE = opaque("net.IP");
const CIDR_TYPE = opaque("net.CIDR");
/** Types that expressions can name. */
export const NETWORK_TYPES: readonly Type[] = [IP_TYPE, CIDR_TYPE];

class Ip extends Boxed {
  /** 4 or 16. */
  readonly bytes: readonly number[];

  constructor(bytes: readonly number[]) {
    super();
    this.bytes = bytes;
  }

  get type(): Type {
    return IP_TYPE;
  }

  get costSize(): number {
    return this.bytes.length;
  }

  equals(other: unknown): boolean {
    return other instanceof Ip && `${other.bytes}` === `${this.bytes}`;
  }

  override toString(): string {
    return addressText(this.bytes);
  }
}

class Cidr extends Boxed implements Network {
  readonly bytes: readonly number[];
  readonly prefix: number;

  constructor(bytes: readonly number[], prefix: number) {
    super();
    this.bytes = bytes;
    this.prefix = prefix;
  }

  get type(): Type {
    return CIDR_TYPE;
  }

  /** Compat: as many bytes as the prefix reaches into. */
  get costSize(): number {
    return Math.ceil(this.prefix / 8);
  }

  equals(other: unknown): boolean {
    return other instanceof Cidr && other.toString() === this.toString();
  }

  override toString(): string {
    return `${addressText(this.bytes)}/${this.prefix}`;
  }

  /** Whether an address is in the network. */
  contains(bytes: readonly number[]): boolean {
    const { prefix } = this;
    return (
      bytes.length === this.bytes.length && `${maskedBytes({ bytes, prefix })}` === `${maskedBytes(this)}`
    );
  }
}

/** Why a string is not an address, with the messages of Go's netip. */
function problemOf(text: string): string {
  if (!/[.:]/.test(text)) return "unable to parse IP";
  if (text.includes(":")) return "unable to parse IP";
  const parts = text.split(".");
  const odd = /[^0-9.]/.exec(text);
  if (odd) return `unexpected character (at ${goQuote(text.slice(odd.index))})`;
  if (parts.some((part) => Number(part) > 255)) return "IPv4 field has value >255";
  if (parts.some((part) => part.length > 1 && part.startsWith("0"))) {
    return "IPv4 field has octet with leading zero";
  }
  return parts.length < 4 ? "IPv4 address too short" : "IPv4 address too long";
}

function parseAddress(text: string): Ip | CelError {
  const quoted = goQuote(text);
  const zone = text.indexOf("%");
  if (zone > 0 && zone < text.length - 1 && text.lastIndexOf(":", zone) >= 0) {
    return new CelError(`IP address ${quoted} with zone value is not allowed`);
  }
  const findings = checkIp(text);
  if (findings.length === 0) return new Ip(parseIp(text)!);
  if (findings[0]!.includes("IPv4-mapped")) {
    return new CelError(`IPv4-mapped IPv6 address ${quoted} is not allowed`);
  }
  const problem = `ParseAddr(${quoted}): ${problemOf(text)}`;
  return new CelError(`IP Address ${quoted} parse error during conversion from string: ${problem}`);
}

const WRONG_CIDR = "network address parse error during conversion from string: ";

function parseNetwork(text: string): Cidr | CelError {
  const quoted = goQuote(text);
  const reject = (why: string) =>
    new CelError(`${WRONG_CIDR}${WRONG_CIDR}netip.ParsePrefix(${quoted}): ${why}`);
  const slash = text.lastIndexOf("/");
  if (slash < 0) return reject("no '/'");
  const [address, bits] = [text.slice(0, slash), text.slice(slash + 1)];
  const findings = checkIp(address);
  if (findings.some((finding) => finding.includes("IPv4-mapped"))) {
    return new CelError(`${WRONG_CIDR}IPv4-mapped IPv6 address ${quoted} is not allowed`);
  }
  if (findings.length > 0) return reject(`ParseAddr(${goQuote(address)}): ${problemOf(address)}`);
  if (!/^(?:0|[1-9]\d*)$/.test(bits)) return reject(`bad bits after slash: ${goQuote(bits)}`);
  const bytes = parseIp(address)!;
  return Number(bits) > bytes.length * 8
    ? reject("prefix length out of range")
    : new Cidr(bytes, Number(bits));
}

const isParsed = (value: unknown) => !(value instanceof CelError);

function isCanonical(text: string): unknown {
  const address = parseAddress(text);
  return address instanceof CelError ? address : address.toString() === text;
}

const isLoopback = ({ bytes }: Ip) =>
  bytes.length === 4 ? bytes[0] === 127 : `${bytes}` === `${[...new Array(15).fill(0), 1]}`;
const isUnspecified = ({ bytes }: Ip) => bytes.every((byte) => byte === 0);
const isMulticast = ({ bytes }: Ip) => (bytes.length === 4 ? bytes[0]! >> 4 === 14 : bytes[0] === 255);
const isLinkLocalMulticast = ({ bytes }: Ip) =>
  bytes.length === 4
    ? bytes[0] === 224 && bytes[1] === 0 && bytes[2] === 0
    : bytes[0] === 255 && (bytes[1]! & 15) === 2;
const isLinkLocalUnicast = ({ bytes }: Ip) =>
  bytes.length === 4 ? bytes[0] === 169 && bytes[1] === 254 : bytes[0] === 254 && (bytes[1]! & 0xc0) === 0x80;

function isGlobalUnicast(ip: Ip): boolean {
  const isBroadcast = `${ip.bytes}` === "255,255,255,255";
  return ![isUnspecified, isLoopback, isMulticast, isLinkLocalUnicast].some((is) => is(ip)) && !isBroadcast;
}

const containsIp = (network: Cidr, other: Ip | string): unknown => {
  const ip = typeof other === "string" ? parseAddress(other) : other;
  // Compat: kube-apiserver gives no more detail about an invalid address.
  return ip instanceof CelError ? new CelError("no such overload") : network.contains(ip.bytes);
};

const containsCidr = (network: Cidr, other: Cidr | string): unknown => {
  const inner = typeof other === "string" ? parseNetwork(other) : other;
  return inner instanceof CelError ? inner : network.prefix <= inner.prefix && network.contains(inner.bytes);
};

/** Functions of addresses and networks. */
export const NETWORK = declare(
  {
    "string_to_ip: ip(string) -> IP": parseAddress,
    "ip_family: (IP).family() -> int": ({ bytes }: Ip) => (bytes.length === 4 ? 4 : 6),
    "ip_is_canonical: ip.isCanonical(string) -> bool": isCanonical,
    "ip_is_unspecified: (IP).isUnspecified() -> bool": isUnspecified,
    "ip_is_loopback: (IP).isLoopback() -> bool": isLoopback,
    "ip_is_link_local_multicast: (IP).isLinkLocalMulticast() -> bool": isLinkLocalMulticast,
    "ip_is_link_local_unicast: (IP).isLinkLocalUnicast() -> bool": isLinkLocalUnicast,
    "ip_is_global_unicast: (IP).isGlobalUnicast() -> bool": isGlobalUnicast,
    "is_ip: isIP(string) -> bool": (text: string) => isParsed(parseAddress(text)),
    "ip_to_string: string(IP) -> string": String,
    "string_to_cidr: cidr(string) -> CIDR": parseNetwork,
    "cidr_contains_ip_string: (CIDR).containsIP(string) -> bool": containsIp,
    "cidr_contains_ip_ip: (CIDR).containsIP(IP) -> bool": containsIp,
    "cidr_contains_cidr_string: (CIDR).containsCIDR(string) -> bool": containsCidr,
    "cidr_contains_cidr: (CIDR).containsCIDR(CIDR) -> bool": containsCidr,
    "cidr_ip: (CIDR).ip() -> IP": ({ bytes }: Cidr) => new Ip(bytes),
    "cidr_prefix_length: (CIDR).prefixLength() -> int": ({ prefix }: Cidr) => prefix,
    "cidr_masked: (CIDR).masked() -> CIDR": (network: Cidr) => new Cidr(maskedBytes(network), network.prefix),
    "is_cidr: isCIDR(string) -> bool": (text: string) => isParsed(parseNetwork(text)),
    "cidr_to_string: string(CIDR) -> string": String,
  },
  { IP: IP_TYPE, CIDR: CIDR_TYPE },
);

/** The function that Kubernetes 1.38 added. */
export const NETWORK_OF_1_38 = declare(
  {
    "cidr_is_mask: (CIDR).isMask() -> bool": (network: Cidr) =>
      `${maskedBytes(network)}` === `${network.bytes}`,
  },
  { CIDR: CIDR_TYPE },
);
