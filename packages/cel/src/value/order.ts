/**
 * The order of values that have one: numbers across their types, strings, bytes, times, `false` before
 * `true`.
 */
import { CelError, NO_SUCH_OVERLOAD, noOverload } from "./cel-error.ts";
import { compareBytes } from "./equal.ts";
import { compareNumbers, isNumeric } from "./number.ts";
import { compareText } from "./text.ts";
import { Duration, Timestamp } from "./time.ts";

const UNORDERED = new CelError("NaN values cannot be ordered");

/** -1, 0 or 1, or the error where two values can't be ordered. */
export function compare(a: unknown, b: unknown): number | CelError {
  if (typeof a === "string" && typeof b === "string") return compareText(a, b);
  if (isNumeric(a) && isNumeric(b)) {
    const order = compareNumbers(a, b);
    return Number.isNaN(order) ? UNORDERED : order;
  }
  if (typeof a === "boolean" && typeof b === "boolean") return Number(a) - Number(b);
  if (a instanceof Timestamp && b instanceof Timestamp) {
    return Math.sign(a.seconds - b.seconds) || Math.sign(a.nanos - b.nanos);
  }
  if (a instanceof Duration && b instanceof Duration) {
    return a.nanos < b.nanos ? -1 : Number(a.nanos > b.nanos);
  }
  if (a instanceof Uint8Array && b instanceof Uint8Array) return compareBytes(a, b);
  return noOverload(a, b);
}

/** Whether values of this kind have an order at all. */
export function isOrdered(value: unknown): boolean {
  return compare(value, value) !== NO_SUCH_OVERLOAD;
}
