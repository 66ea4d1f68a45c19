/** Timestamps and durations to the nanosecond, with the ranges and formats of cel-go. */
import { formatTime, parseDuration, parseTime } from "@quorate/object";
import { Boxed, DURATION, TIMESTAMP, type Type } from "../type/type.ts";
import { CelError } from "./cel-error.ts";
import { INT_OVERFLOW } from "./number.ts";

const SECOND = 1_000_000_000n;
const DURATION_MAX = 2n ** 63n - 1n;
const DURATION_MIN = -(2n ** 63n);
/** 0001-01-01T00:00:00Z and 9999-12-31T23:59:59Z. */
const SECONDS_MIN = -62_135_596_800;
const SECONDS_MAX = 253_402_300_799;

/** An instant before the year 1 or after 9999. */
const TIMESTAMP_OVERFLOW = new CelError("timestamp overflow");

/** Date and clock, fraction of a second, zone. */
const PARTS = /^(.{19})(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)$/;

/** A duration, as cel-go's 64 bits of nanoseconds. */
export class Duration extends Boxed {
  readonly nanos: bigint;

  constructor(nanos: bigint) {
    super();
    this.nanos = nanos;
  }

  /** `1h30m`; undefined if the string is invalid. */
  static parse(text: string): Duration | undefined {
    const nanos = parseDuration(text);
    if (!(Math.abs(nanos) < 2 ** 63)) return undefined;
    return new Duration(BigInt(nanos));
  }

  /** Checked for the range. */
  static of(nanos: bigint): Duration | CelError {
    return nanos > DURATION_MAX || nanos < DURATION_MIN ? INT_OVERFLOW : new Duration(nanos);
  }

  get type(): Type {
    return DURATION;
  }

  equals(other: unknown): boolean {
    return other instanceof Duration && other.nanos === this.nanos;
  }

  /** Seconds with their fraction: `5400s`, `-0.000000001s`. */
  override toString(): string {
    const sign = this.nanos < 0n ? "-" : "";
    const size = this.nanos < 0n ? -this.nanos : this.nanos;
    return `${sign}${size / SECOND}${fractionText(Number(size % SECOND))}s`;
  }
}

/** An instant; it keeps the UTC offset that it was written with, for formatting only. */
export class Timestamp extends Boxed {
  readonly seconds: number;
  readonly nanos: number;
  readonly offsetMinutes: number;

  constructor(seconds: number, nanos = 0, offsetMinutes = 0) {
    super();
    this.seconds = seconds;
    this.nanos = nanos;
    this.offsetMinutes = offsetMinutes;
  }

  /** RFC 3339; undefined if the string is invalid. */
  static parse(text: string): Timestamp | undefined {
    const [, whole = "", fraction = "", zone = ""] = PARTS.exec(text) ?? [];
    const ms = parseTime(whole + zone);
    if (Number.isNaN(ms)) return undefined;
    const [hours = "0", minutes = "0"] = zone === "Z" ? [] : zone.slice(1).split(":");
    const offset = (Number(hours) * 60 + Number(minutes)) * (zone.startsWith("-") ? -1 : 1);
    return new Timestamp(ms / 1000, Number(fraction.slice(0, 9).padEnd(9, "0")), offset);
  }

  /** Checked for the range. */
  static of(seconds: number, nanos = 0, offsetMinutes = 0): Timestamp | CelError {
    const isInRange = seconds >= SECONDS_MIN && seconds <= SECONDS_MAX;
    return isInRange ? new Timestamp(seconds, nanos, offsetMinutes) : TIMESTAMP_OVERFLOW;
  }

  get type(): Type {
    return TIMESTAMP;
  }

  equals(other: unknown): boolean {
    return other instanceof Timestamp && other.seconds === this.seconds && other.nanos === this.nanos;
  }

  /** Adds a duration, which may be negative. */
  plus(nanos: bigint): Timestamp | CelError {
    const total = BigInt(this.seconds) * SECOND + BigInt(this.nanos) + nanos;
    const rest = ((total % SECOND) + SECOND) % SECOND;
    return Timestamp.of(Number((total - rest) / SECOND), Number(rest), this.offsetMinutes);
  }

  /** The time from another instant to this one. */
  since(other: Timestamp): Duration | CelError {
    const seconds = BigInt(this.seconds) - BigInt(other.seconds);
    return Duration.of(seconds * SECOND + BigInt(this.nanos - other.nanos));
  }

  /** RFC 3339, with the digits of a second that it has. */
  override toString(): string {
    const local = formatTime((this.seconds + this.offsetMinutes * 60) * 1000).slice(0, -1);
    return `${local}${fractionText(this.nanos)}${zoneText(this.offsetMinutes)}`;
  }
}

function zoneText(offsetMinutes: number): string {
  if (offsetMinutes === 0) return "Z";
  const size = Math.abs(offsetMinutes);
  const [hours, minutes] = [Math.floor(size / 60), size % 60].map((part) => String(part).padStart(2, "0"));
  return `${offsetMinutes < 0 ? "-" : "+"}${hours}:${minutes}`;
}

function fractionText(nanos: number): string {
  return nanos === 0 ? "" : `.${String(nanos).padStart(9, "0").replace(/0+$/, "")}`;
}
