/**
 * The one representation of a JSON number: an integer that int64 holds and a double does not hold exactly is
 * a `bigint`, every other is a `number`. So `===`, `Map` keys and `jsonEqual` compare numbers correctly.
 */

const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);

/** An integer in that representation; beyond int64 it is the nearest double, as in Go. */
export function jsonInteger(value: bigint): number | bigint {
  const near = Number(value);
  return Number.isSafeInteger(near) || value > INT64_MAX || value < INT64_MIN ? near : value;
}

/** A double as it is read back from JSON: `1e18` is written as an integer, and so becomes one. */
export function jsonDouble(value: number): number | bigint {
  const size = Math.abs(value);
  return size > Number.MAX_SAFE_INTEGER && size < 2 ** 63 ? jsonInteger(BigInt(String(value))) : value;
}

/** Whether a value is a JSON number of either type. */
export function isJsonNumber(value: unknown): value is number | bigint {
  return typeof value === "number" || typeof value === "bigint";
}

/** Whether Go holds the value as an int64. A whole double in a request, such as `1e18`, is none. */
export function isInt64(value: unknown): value is number | bigint {
  return typeof value === "bigint" || Number.isSafeInteger(value);
}
