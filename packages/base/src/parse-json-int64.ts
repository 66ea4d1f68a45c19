/** JSON with 64-bit integers, as Go writes it. Node 20 does not give a reviver the text of a number. */

/** 2^53 has 16 digits. */
const LONG_DIGITS = /\d{16}/;
/** The strings and numbers of valid JSON. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const INTEGER = /^-?\d+$/;

/** `JSON.parse`, but an integer that a number can't hold exactly comes as the string of its digits. */
export function parseJsonInt64(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!LONG_DIGITS.test(text)) return value;
  const isLong = (token: string): boolean => INTEGER.test(token) && !Number.isSafeInteger(Number(token));
  return JSON.parse(text.replace(TOKEN, (token) => (isLong(token) ? `"${token}"` : token)));
}
