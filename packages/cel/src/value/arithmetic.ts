/** `+ - * / %` and the sign, over every kind of value that has them. */
import { type CelError, noOverload } from "./cel-error.ts";
import { spend } from "./effort.ts";
import { KeyedList } from "./keyed-list.ts";
import {
  DIVISION_BY_ZERO,
  doubleOf,
  doubleValue,
  intOf,
  isDouble,
  isInt,
  MODULUS_BY_ZERO,
  Uint,
  uintOf,
} from "./number.ts";
import { LENGTH_MAX, TOO_LONG } from "./text.ts";
import { Duration, Timestamp } from "./time.ts";

/** How one operator works on each kind of number. */
interface Operator {
  readonly double?: (a: number, b: number) => number;
  readonly whole: (a: bigint, b: bigint) => bigint;
  /** The error for an integer division by zero. */
  readonly byZero?: CelError;
}

const ADD: Operator = { double: (a, b) => a + b, whole: (a, b) => a + b };
const SUBTRACT: Operator = { double: (a, b) => a - b, whole: (a, b) => a - b };
const MULTIPLY: Operator = { double: (a, b) => a * b, whole: (a, b) => a * b };
const DIVIDE: Operator = { double: (a, b) => a / b, whole: (a, b) => a / b, byZero: DIVISION_BY_ZERO };
const MODULO: Operator = { whole: (a, b) => a % b, byZero: MODULUS_BY_ZERO };

function apply(operator: Operator, a: unknown, b: unknown): unknown {
  const { double, whole, byZero } = operator;
  if (isInt(a) && isInt(b)) {
    // biome-ignore lint/suspicious/noDoubleEquals: zero of either form
    return byZero && b == 0 ? byZero : intOf(whole(BigInt(a), BigInt(b)));
  }
  if (a instanceof Uint && b instanceof Uint) {
    // biome-ignore lint/suspicious/noDoubleEquals: zero of either form
    return byZero && b.value == 0 ? byZero : uintOf(whole(BigInt(a.value), BigInt(b.value)));
  }
  if (double && isDouble(a) && isDouble(b)) return doubleOf(double(doubleValue(a), doubleValue(b)));
  return noOverload(a, b);
}

/** Whether two numbers are ints small enough that a double's result is exact where it is a safe integer. */
function areSmall(a: unknown, b: unknown): boolean {
  return Number.isSafeInteger(a) && Number.isSafeInteger(b);
}

function join(a: string, b: string): string | CelError {
  const length = a.length + b.length;
  if (length > 1000) spend(length / 64);
  return length > LENGTH_MAX ? TOO_LONG : a + b;
}

/** `a + b`; also concatenates strings, bytes and lists. */
export function add(a: unknown, b: unknown): unknown {
  if (typeof a === "string" && typeof b === "string") return join(a, b);
  if (areSmall(a, b)) {
    const sum = (a as number) + (b as number);
    if (Number.isSafeInteger(sum)) return sum;
  }
  if (Array.isArray(a) && Array.isArray(b)) {
    spend(a.length + b.length);
    return a instanceof KeyedList ? a.merge(b) : a.concat(b);
  }
  if (a instanceof Duration) {
    if (b instanceof Duration) return Duration.of(a.nanos + b.nanos);
    if (b instanceof Timestamp) return b.plus(a.nanos);
  }
  if (a instanceof Timestamp && b instanceof Duration) return a.plus(b.nanos);
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    const joined = new Uint8Array(a.length + b.length);
    joined.set(a);
    joined.set(b, a.length);
    return joined;
  }
  return apply(ADD, a, b);
}

/** `a - b`. */
export function subtract(a: unknown, b: unknown): unknown {
  if (areSmall(a, b)) {
    const difference = (a as number) - (b as number);
    if (Number.isSafeInteger(difference)) return difference;
  }
  if (a instanceof Timestamp) {
    if (b instanceof Timestamp) return a.since(b);
    if (b instanceof Duration) return a.plus(-b.nanos);
  }
  if (a instanceof Duration && b instanceof Duration) return Duration.of(a.nanos - b.nanos);
  return apply(SUBTRACT, a, b);
}

/** `a * b`. */
export function multiply(a: unknown, b: unknown): unknown {
  if (areSmall(a, b)) {
    const product = (a as number) * (b as number);
    if (Number.isSafeInteger(product)) return product + 0;
  }
  return apply(MULTIPLY, a, b);
}

/** `a / b`; integer division truncates. */
export function divide(a: unknown, b: unknown): unknown {
  if (!areSmall(a, b)) return apply(DIVIDE, a, b);
  const [left, right] = [a as number, b as number];
  // Without the remainder no rounding of the quotient can reach the next whole number.
  return right === 0 ? DIVISION_BY_ZERO : (left - (left % right)) / right + 0;
}

/** `a % b`, with the sign of `a`. */
export function modulo(a: unknown, b: unknown): unknown {
  if (areSmall(a, b)) return b === 0 ? MODULUS_BY_ZERO : ((a as number) % (b as number)) + 0;
  return apply(MODULO, a, b);
}

/** `-value`. */
export function negate(value: unknown): unknown {
  if (isInt(value)) return typeof value === "number" ? 0 - value : intOf(-value);
  if (isDouble(value)) return doubleOf(-doubleValue(value));
  if (value instanceof Duration) return Duration.of(-value.nanos);
  return noOverload(value);
}
