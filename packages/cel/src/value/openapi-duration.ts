/** Strings of OpenAPI's format `duration`. A schema's check and its rules must accept the same ones. */
import { Duration } from "./time.ts";

/** Each run of digits is scanned once. */
const PART = /(?<!\d)(\d+)\s*([A-Za-zµ]+)/g;
const SECOND = 1_000_000_000n;
/** The abbreviations of each unit or the beginning of its name, and its nanoseconds. */
const UNITS: readonly (readonly [RegExp, bigint])[] = [
  [/^(?:ns$|nano)/, 1n],
  [/^(?:[uµ]s$|micro)/, 1000n],
  [/^(?:ms$|milli)/, 1_000_000n],
  [/^(?:s$|sec)/, SECOND],
  [/^(?:m$|min)/, 60n * SECOND],
  [/^(?:hr?$|hour)/, 3600n * SECOND],
  [/^(?:d$|day)/, 86_400n * SECOND],
  [/^(?:wk?$|week)/, 604_800n * SECOND],
];

/**
 * Go's durations, and counts of units as in `1d12h` or `2 hours`; undefined for anything else. Compat: other
 * text between them is passed over, and the sum wraps around as an int64 does.
 */
export function parseOpenApiDuration(text: string): Duration | undefined {
  const duration = Duration.parse(text);
  if (duration !== undefined) return duration;
  let nanos: bigint | undefined;
  for (const [, count = "", word = ""] of text.matchAll(PART)) {
    const name = word.toLowerCase();
    const unit = UNITS.find(([pattern]) => pattern.test(name));
    // 64 digits decide the lowest 64 bits, and BigInt is slow on long numbers.
    if (unit !== undefined) nanos = BigInt.asIntN(64, (nanos ?? 0n) + BigInt(count.slice(-64)) * unit[1]);
  }
  return nanos === undefined ? undefined : new Duration(nanos);
}
