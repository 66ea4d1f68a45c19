/** Strings as CEL counts and orders them: by code points, where JavaScript has UTF-16 units. */
import { CelError } from "./cel-error.ts";
import { spend } from "./effort.ts";

/** Bound: the longest string that an expression may build, in UTF-16 units; a request has 3 MiB. */
export const LENGTH_MAX = 2 ** 26;
/** The error for a longer string. */
export const TOO_LONG = new CelError(`the string is longer than ${LENGTH_MAX} characters`);

/** The number of code points. */
export function codePointCount(text: string): number {
  const length = text.length;
  let pairs = 0;
  for (let at = 0; at < length; at++) {
    if ((text.charCodeAt(at) & 0xfc00) === 0xd800 && (text.charCodeAt(at + 1) & 0xfc00) === 0xdc00) {
      pairs++;
      at++;
    }
  }
  return length - pairs;
}

/** Whether every code point is one unit, so that positions are the same in both counts. */
export function isPlain(text: string): boolean {
  for (let at = 0; at < text.length; at++) if ((text.charCodeAt(at) & 0xf800) === 0xd800) return false;
  return true;
}

/** -1, 0 or 1 in the order of code points. */
export function compareText(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  spend(length / 16);
  for (let at = 0; at < length; at++) {
    const left = a.charCodeAt(at);
    const right = b.charCodeAt(at);
    if (left !== right) return aboveBasicPlane(left) < aboveBasicPlane(right) ? -1 : 1;
  }
  return a.length < b.length ? -1 : 1;
}

/** Moves surrogates, which stand for the highest code points, above the units that JavaScript puts last. */
function aboveBasicPlane(unit: number): number {
  return (unit & 0xf800) === 0xd800 ? unit + 0x10000 : unit;
}
