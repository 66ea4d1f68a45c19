/**
 * Objects as JSON that Go can read. Deviation: numbers are doubles here, so integers beyond 2^53 are rounded.
 * The two ends of int64, which people write for "no limit", would be rounded out of its range, and one such
 * object would fail every list of every typed client: they are written exactly.
 */

const ROUNDED_END = String(2 ** 63);
/** Matches a string, which is left alone, or one of the two int64 limits. */
const TEXT_OR_END = new RegExp(String.raw`"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.])(-?)${ROUNDED_END}(?!\d)`, "g");

/** `indent` spaces a level; on one line where absent. */
export function objectJson(value: unknown, indent?: number): string {
  const text = JSON.stringify(value, null, indent) ?? "null";
  if (!text.includes(ROUNDED_END)) return text;
  return text.replace(TEXT_OR_END, (whole, sign?: string) => {
    if (sign === undefined) return whole;
    return sign === "-" ? "-9223372036854775808" : "9223372036854775807";
  });
}
