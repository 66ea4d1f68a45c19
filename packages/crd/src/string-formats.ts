/**
 * The string formats that CRD schemas may name, and their checks. Any other format is only documentation.
 * Each check takes time linear in the string.
 */

import { lookupTable } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import { parseOpenApiDuration } from "@quorate/cel";
import { parseCidr, parseIp } from "@quorate/object";

/** Whether a string has a format. */
export type FormatCheck = (text: string) => boolean;

const UUID = /^[0-9a-f]{8}-?[0-9a-f]{4}-?([0-9a-f])[0-9a-f]{3}-?([0-9a-f])[0-9a-f]{3}-?[0-9a-f]{12}$/i;
const LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const SHORT_NAME = new RegExp(`^${LABEL}$`);
const LONG_NAME = new RegExp(`^${LABEL}(\\.${LABEL})*$`);
const HOST_PART = /^[a-zA-Z0-9\p{S}\p{L}]([a-zA-Z0-9\-\p{S}\p{L}]*[a-zA-Z0-9\p{S}\p{L}])?$/u;
/** Compat: a name without a dot may have a dash only in second place. */
const SINGLE_HOST = /^[0-9\p{S}\p{L}]-?[0-9\p{S}\p{L}]*$/u;
const TOP_DOMAIN = /^[a-zA-Z\p{L}]{2,63}$/u;
const MAC_FORMS = /^(?:[0-9a-f]{2}([:-])[0-9a-f]{2}(?:\1[0-9a-f]{2})+|[0-9a-f]{4}(?:\.[0-9a-f]{4})+)$/i;
const MAC_BYTES: ReadonlySet<number> = new Set([6, 8, 20]);
const BYTE_OF_COLOR = "\\s*(0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])\\s*";
const RGB = new RegExp(`^rgb\\(${BYTE_OF_COLOR},${BYTE_OF_COLOR},${BYTE_OF_COLOR}\\)$`);
const BASE64 = /^[A-Za-z0-9+/]+={0,2}$/;
const DAY = /^(\d{4})-(\d\d)-(\d\d)$/;
const CLOCK = /^(\d\d):(\d\d):(\d\d)(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/;
const CARDS = [
  "4\\d{12}(?:\\d{3})?|5[1-5]\\d{14}|(?:222[1-9]|22[3-9]\\d|2[3-6]\\d\\d|27[01]\\d|2720)\\d{12}",
  "6(?:011|5\\d\\d)\\d{12}|3[47]\\d{13}|3(?:0[0-5]|[68]\\d)\\d{11}|(?:2131|1800|35\\d{3})\\d{11}|6[27]\\d{14}",
];
const CARD = new RegExp(`^(?:${CARDS.join("|")})$`);

/** By name without dashes. */
const CHECKS: Readonly<Record<string, FormatCheck>> = lookupTable({
  bsonobjectid: (text) => /^[0-9a-f]{24}$/i.test(text),
  byte: (text) => text.length % 4 === 0 && BASE64.test(text),
  cidr: (text) => parseCidr(text) !== undefined,
  creditcard: isCard,
  date: isDay,
  datetime: isTime,
  duration: (text) => parseOpenApiDuration(text) !== undefined,
  email: isEmail,
  hexcolor: (text) => /^#?([0-9a-f]{3}|[0-9a-f]{6})$/i.test(text),
  hostname: isHostname,
  ipv4: (text) => text.includes(".") && parseIp(text) !== undefined,
  ipv6: (text) => text.includes(":") && parseIp(text) !== undefined,
  isbn: (text) => isIsbn10(text) || isIsbn13(text),
  isbn10: isIsbn10,
  isbn13: isIsbn13,
  k8slongname: (text) => text.length <= 253 && LONG_NAME.test(text),
  k8sshortname: (text) => text.length <= 63 && SHORT_NAME.test(text),
  mac: isMac,
  password: () => true,
  rgbcolor: (text) => RGB.test(text),
  ssn: (text) => text.length === 11 && /^\d{3}[- ]?\d{2}[- ]?\d{4}$/.test(text),
  uri: isRequestUri,
  uuid: (text) => UUID.test(text),
  uuid3: (text) => UUID.exec(text)?.[1] === "3",
  uuid4: (text) => isVariant(text, "4"),
  uuid5: (text) => isVariant(text, "5"),
});

/** The check of a format; undefined where the format is unknown. */
export function findFormat(name: string): FormatCheck | undefined {
  const plain = name.replaceAll("-", "");
  return Object.hasOwn(CHECKS, plain) ? CHECKS[plain] : undefined;
}

/** Formats that need a minimum compatibility version, by their names without dashes. */
const SINCE: Readonly<Record<string, number>> = lookupTable({ k8slongname: 34, k8sshortname: 34 });

/** Whether a server validates strings of this format. */
export function isStringFormat(name: string, { version }: FeatureGates): boolean {
  return findFormat(name) !== undefined && (SINCE[name.replaceAll("-", "")] ?? 0) <= version.minCompatibility;
}

function isVariant(text: string, version: string): boolean {
  const parts = UUID.exec(text);
  return parts?.[1] === version && /[89ab]/i.test(parts[2]!);
}

function isDay(text: string): boolean {
  const parts = DAY.exec(text);
  if (parts === null) return false;
  const [year, month, day] = [Number(parts[1]), Number(parts[2]), Number(parts[3])];
  const date = new Date(Date.UTC(2000, month - 1, day));
  date.setUTCFullYear(year, month - 1, day);
  return month >= 1 && date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
}

function isTime(text: string): boolean {
  const [day = "", clock = ""] = text.toLowerCase().split("t");
  const parts = CLOCK.exec(clock);
  return isDay(day) && parts !== null && parts[1]! <= "23" && parts[2]! <= "59" && parts[3]! <= "59";
}

/** An address as mail headers have it, with or without a name before it. */
function isEmail(text: string): boolean {
  const inBrackets = /^[^<>@]*<([^<>]+)>\s*$/.exec(text.trim());
  const address = (inBrackets?.[1] ?? text).trim();
  const at = address.lastIndexOf("@");
  if (at <= 0) return false;
  const [local, domain] = [address.slice(0, at), address.slice(at + 1)];
  const isAtoms = /^[^\s"(),:;<>@[\\\]]+$/.test(local) && !/^\.|\.\.|\.$/.test(local);
  const isQuoted = /^"(?:[^"\\]|\\.)*"$/.test(local);
  return (isAtoms || isQuoted) && /^[^\s"(),:;<>@[\\\]]+$/.test(domain) && !/^\.|\.\.|\.$/.test(domain);
}

function isHostname(text: string): boolean {
  if (Buffer.byteLength(text) > 255) return false;
  const parts = text.split(".");
  if (parts.some((part) => Buffer.byteLength(part) > 63)) return false;
  if (parts.length === 1) return SINGLE_HOST.test(text);
  const top = parts.pop()!;
  return TOP_DOMAIN.test(top) && parts.every((part) => HOST_PART.test(part));
}

function isMac(text: string): boolean {
  return MAC_FORMS.test(text) && MAC_BYTES.has(text.replace(/[:.-]/g, "").length / 2);
}

/** An absolute URI, or an absolute path. */
function isRequestUri(text: string): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  if (text === "" || /[\x00-\x1f\x7f]/.test(text) || /%(?![0-9a-f]{2})/i.test(text)) return false;
  if (text.startsWith("/")) return true;
  const scheme = /^([a-z][a-z0-9+.-]*):(.*)$/is.exec(text);
  if (scheme === null) return false;
  if (!scheme[2]!.startsWith("//")) return true;
  const host = scheme[2]!.slice(2).split(/[/?]/, 1)[0]!.replace(/^.*@/, "");
  return !/[\s<>"]/.test(host) && /^(?:\[[^\]]*\]|[^[\]:]*)(?::\d*)?$/.test(host);
}

function digitsOf(text: string): string {
  return text.replace(/[\s-]+/g, "");
}

function isIsbn10(text: string): boolean {
  const digits = digitsOf(text);
  if (!/^(?:\d{9}X|\d{10})$/.test(digits)) return false;
  const sum = [...digits].reduce((all, digit, i) => all + (i + 1) * (digit === "X" ? 10 : Number(digit)), 0);
  return sum % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = digitsOf(text);
  if (!/^\d{13}$/.test(digits)) return false;
  return [...digits].reduce((all, digit, i) => all + Number(digit) * (i % 2 === 0 ? 1 : 3), 0) % 10 === 0;
}

function isCard(text: string): boolean {
  const digits = digitsOf(text);
  if (!CARD.test(digits)) return false;
  const sum = [...digits].reverse().reduce((all, digit, i) => {
    const value = Number(digit) * (i % 2 === 0 ? 1 : 2);
    return all + (value > 9 ? value - 9 : value);
  }, 0);
  return sum % 10 === 0;
}
