/**
 * 64-bit integers and doubles, kept apart without a box where plain JSON can: see `Boxed`. An integer is a
 * `number` up to 2^53 and a `bigint` beyond, in either direction, never both for one value, except that JSON
 * may have brought a large one as a `number`.
 */
import { Boxed, DOUBLE, type Type, UINT } from "../type/type.ts";
import { CelError } from "./cel-error.ts";

/** A double without a fraction: `2.0`. */
export class Double extends Boxed {
  readonly value: number;

  constructor(value: number) {
    super();
    this.value = value;
  }

  get type(): Type {
    return DOUBLE;
  }

  equals(other: unknown): boolean {
    return isNumeric(other) && compareNumbers(this, other) === 0;
  }
}

/** An unsigned number of 64 bits. */
export class Uint extends Boxed {
  readonly value: number | bigint;

  constructor(value: number | bigint) {
    super();
    this.value = value;
  }

  get type(): Type {
    return UINT;
  }

  equals(other: unknown): boolean {
    return isNumeric(other) && compareNumbers(this, other) === 0;
  }
}

/** A value of int, uint or double. */
export type Numeric = number | bigint | Double | Uint;

const INT_MAX = 2n ** 63n - 1n;
const INT_MIN = -(2n ** 63n);
const UINT_MAX = 2n ** 64n - 1n;
/** 2^63 as a double: the first one above all ints. */
const INT_END = 2 ** 63;
const UINT_END = 2 ** 64;

/** An int beyond 64 bits. */
export const INT_OVERFLOW = new CelError("integer overflow");
/** A uint beyond 64 bits, or below zero. */
const UINT_OVERFLOW = new CelError("unsigned integer overflow");
/** `1 / 0`; doubles have infinity instead. */
export const DIVISION_BY_ZERO = new CelError("division by zero");
/** `1 % 0`. */
export const MODULUS_BY_ZERO = new CelError("modulus by zero");

/** Whether a value is an int, uint or double. */
export function isNumeric(value: unknown): value is Numeric {
  const kind = typeof value;
  return kind === "number" || kind === "bigint" || value instanceof Double || value instanceof Uint;
}

/** Whether a value is an int: JSON's integers beyond 64 bits are doubles, as cel-go reads them. */
export function isInt(value: unknown): value is number | bigint {
  if (typeof value === "number") return Number.isInteger(value) && Math.abs(value) < INT_END;
  return typeof value === "bigint";
}

/** Whether a value is a double, with a fraction or without. */
export function isDouble(value: unknown): value is number | Double {
  return value instanceof Double || (typeof value === "number" && !isInt(value));
}

/** A double as a value. */
export function doubleOf(value: number): number | Double {
  return Number.isInteger(value) ? new Double(value) : value;
}

/** The numeric value of a double. */
export function doubleValue(value: number | Double): number {
  return typeof value === "number" ? value : value.value;
}

/** An int of a `bigint`, or the error where it has more than 64 bits. */
export function intOf(value: bigint): number | bigint | CelError {
  if (value > INT_MAX || value < INT_MIN) return INT_OVERFLOW;
  const small = Number(value);
  return Number.isSafeInteger(small) ? small : value;
}

/** A uint of a `bigint`, or the error where it is negative or has more than 64 bits. */
export function uintOf(value: bigint): Uint | CelError {
  if (value > UINT_MAX || value < 0n) return UINT_OVERFLOW;
  const small = Number(value);
  return new Uint(Number.isSafeInteger(small) ? small : value);
}

/** An int from a double, its fraction cut off. */
export function truncateToInt(value: number): number | bigint | CelError {
  if (!(Math.abs(value) < INT_END)) return INT_OVERFLOW;
  const whole = Math.trunc(value);
  return Number.isSafeInteger(whole) ? whole + 0 : BigInt(whole);
}

/** A uint from a double, its fraction cut off. */
export function truncateToUint(value: number): Uint | CelError {
  if (!(value >= 0 && value < UINT_END)) return UINT_OVERFLOW;
  const whole = Math.trunc(value);
  return new Uint(Number.isSafeInteger(whole) ? whole + 0 : BigInt(whole));
}

/** The number of any of the three kinds, as near as a double comes. */
export function toDouble(value: Numeric): number {
  if (typeof value === "number") return value;
  return Number(typeof value === "bigint" ? value : value.value);
}

/** -1, 0 or 1 over all three kinds; NaN where one is NaN. A double beside an int compares as doubles. */
export function compareNumbers(a: Numeric, b: Numeric): number {
  const left = typeof a === "object" ? a.value : a;
  const right = typeof b === "object" ? b.value : b;
  if (typeof left !== typeof right && (isDouble(a) || isDouble(b))) {
    return order(Number(left), Number(right));
  }
  return order(left, right);
}

function order(left: number | bigint, right: number | bigint): number {
  if (left < right) return -1;
  if (left > right) return 1;
  // biome-ignore lint/suspicious/noDoubleEquals: a bigint and a number may be the same int
  return left == right ? 0 : Number.NaN;
}
