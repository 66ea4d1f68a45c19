/**
 * Decodes short strings through a table of recent ones. Most strings of an object are those of its siblings
 * (names of variables, images, policies), and comparing their bytes costs less than a call into Node.
 */

const LENGTH_MAX = 64;
const SLOTS = 4096;
/** Similar names differ at their ends. A collision only costs a miss. */
const HASHED_BYTES = 5;

const texts = new Array<string>(SLOTS).fill("");
const lengths = new Uint8Array(SLOTS);
const contents = new Uint8Array(SLOTS * LENGTH_MAX);

/** The UTF-8 text from `start` to before `end`. */
export function utf8At(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length === 0) return "";
  if (length > LENGTH_MAX) return bytes.toString("utf8", start, end);
  let hash = (length << 16) | (bytes[start]! << 8) | bytes[start + (length >> 1)]!;
  for (let at = Math.max(start, end - HASHED_BYTES); at < end; at++)
    hash = (Math.imul(hash, 31) + bytes[at]!) | 0;
  const slot = (hash ^ (hash >>> 12)) & (SLOTS - 1);
  const offset = slot * LENGTH_MAX - start;
  let at = start;
  if (lengths[slot] === length) while (at < end && contents[offset + at] === bytes[at]) at++;
  if (at === end) return texts[slot]!;
  for (; at < end; at++) contents[offset + at] = bytes[at]!;
  lengths[slot] = length;
  const text = bytes.toString("utf8", start, end);
  texts[slot] = text;
  return text;
}
