/** `semver('1.2.3')`: semantic versions, 2.0.0. */
import { goQuote } from "@quorate/object";
import { Boxed, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { intOf } from "../value/number.ts";
import { compareText } from "../value/text.ts";
import { declare } from "./declaration.ts";

/** Of `semver("1.2.3")`. */
export const VERSION_TYPE = struct("kubernetes.Semver");

class Version extends Boxed {
  /** Major, minor, patch. */
  readonly numbers: readonly bigint[];
  readonly prerelease: readonly string[];

  constructor(numbers: readonly bigint[], prerelease: readonly string[]) {
    super();
    this.numbers = numbers;
    this.prerelease = prerelease;
  }

  get type(): Type {
    return VERSION_TYPE;
  }

  /** Build metadata doesn't count. */
  equals(other: unknown): boolean {
    return other instanceof Version && compare(this, other) === 0;
  }
}

function compareNumbers(a: bigint, b: bigint): number {
  return a < b ? -1 : Number(a > b);
}

function compare(a: Version, b: Version): number {
  for (const [at, number] of a.numbers.entries()) {
    const order = compareNumbers(number, b.numbers[at]!);
    if (order !== 0) return order;
  }
  if (a.prerelease.length === 0 || b.prerelease.length === 0) {
    return Math.sign(b.prerelease.length - a.prerelease.length);
  }
  for (const [at, part] of a.prerelease.entries()) {
    const other = b.prerelease[at];
    if (other === undefined) return 1;
    const order = comparePrereleases(part, other);
    if (order !== 0) return order;
  }
  return a.prerelease.length < b.prerelease.length ? -1 : 0;
}

const isNumber = (text: string) => /^\d+$/.test(text);

/** Numeric identifiers sort before alphanumeric ones. */
function comparePrereleases(a: string, b: string): number {
  if (isNumber(a) && isNumber(b)) return compareNumbers(BigInt(a), BigInt(b));
  return isNumber(a) !== isNumber(b) ? (isNumber(a) ? -1 : 1) : compareText(a, b);
}

const NAMES = ["major", "minor", "patch"];

function parse(text: string): Version | CelError {
  if (text === "") return new CelError("Version string empty");
  const parts = text.split(".");
  if (parts.length < 3) return new CelError("No Major.Minor.Patch elements found");
  const [, patch = "", prerelease, build] = /^([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s.exec(
    parts.slice(2).join("."),
  )!;
  const numbers = [parts[0]!, parts[1]!, patch];
  for (const [at, number] of numbers.entries()) {
    if (!/^\d*$/.test(number))
      return new CelError(`Invalid character(s) found in ${NAMES[at]} number ${goQuote(number)}`);
    if (!/^(?:0|[1-9]\d*)$/.test(number)) return wrongNumber(NAMES[at]!, number);
  }
  for (const part of prerelease?.split(".") ?? []) {
    if (part === "") return new CelError("Prerelease is empty");
    if (/^0\d+$/.test(part)) {
      return new CelError(`Numeric PreRelease version must not contain leading zeroes ${goQuote(part)}`);
    }
    if (!/^[0-9A-Za-z-]+$/.test(part)) {
      return new CelError(`Invalid character(s) found in prerelease ${goQuote(part)}`);
    }
  }
  for (const part of build?.split(".") ?? []) {
    if (part === "") return new CelError("Build meta data is empty");
    if (!/^[0-9A-Za-z-]+$/.test(part)) {
      return new CelError(`Invalid character(s) found in build meta data ${goQuote(part)}`);
    }
  }
  return new Version(numbers.map(BigInt), prerelease?.split(".") ?? []);
}

/** Whether the text is a semantic version. */
export function isSemver(text: string): boolean {
  return parse(text) instanceof Version;
}

/** Orders two semantic versions; an invalid one counts as 0.0.0. */
export function compareSemver(a: string, b: string): number {
  const versionOf = (text: string) => parse(isSemver(text) ? text : "0.0.0") as Version;
  return compare(versionOf(a), versionOf(b));
}

function wrongNumber(name: string, text: string): CelError {
  if (text === "") return new CelError('strconv.ParseUint: parsing "": invalid syntax');
  const title = name[0]!.toUpperCase() + name.slice(1);
  return new CelError(`${title} number must not contain leading zeroes ${goQuote(text)}`);
}

/** Normalizes a leading `v`, leading zeros and missing parts first. */
function parseLoosely(text: string): Version | CelError {
  const parts = text.replace(/^v/, "").split(".");
  const three = [...parts.slice(0, 2), ...(parts.length > 2 ? [parts.slice(2).join(".")] : [])];
  const plain = three.map((part) => part.replace(/^0+(?=\d)/, ""));
  if (plain.length < 3 && /[+-]/.test(plain.at(-1)!)) {
    return new CelError("short version cannot contain PreRelease/Build meta data");
  }
  while (plain.length < 3) plain.push("0");
  return parse(plain.join("."));
}

const read = (text: string, isLoose = false) => (isLoose ? parseLoosely(text) : parse(text));
const isVersion = (text: string, isLoose = false) => !(read(text, isLoose) instanceof CelError);
const part = (at: 0 | 1 | 2) => (version: Version) => intOf(version.numbers[at]!);

/** Functions of versions. */
export const VERSIONS = declare(
  {
    "string_to_semver: semver(string) -> Semver": read,
    "string_bool_to_semver: semver(string, bool) -> Semver": read,
    "is_semver_string: isSemver(string) -> bool": isVersion,
    "is_semver_string_bool: isSemver(string, bool) -> bool": isVersion,
    "semver_is_greater_than: (Semver).isGreaterThan(Semver) -> bool": (a: Version, b: Version) =>
      compare(a, b) > 0,
    "semver_is_less_than: (Semver).isLessThan(Semver) -> bool": (a: Version, b: Version) => compare(a, b) < 0,
    "semver_compare_to: (Semver).compareTo(Semver) -> int": compare,
    "semver_major: (Semver).major() -> int": part(0),
    "semver_minor: (Semver).minor() -> int": part(1),
    "semver_patch: (Semver).patch() -> int": part(2),
  },
  { Semver: VERSION_TYPE },
);
