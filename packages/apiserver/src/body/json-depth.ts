/**
 * Rejects JSON before parsing if it nests too deep, since later passes recurse, or if its lists hold too many
 * objects.
 */
import { badRequest, stringEnd, tooManyObjects } from "@quorate/object";
import type { Limits } from "../limits.ts";

/** What the pass over a text learns at no cost. */
export interface JsonOutline {
  /** Of all its objects, for `duplicateFields`. */
  readonly members: number;
  /** Whether a number has a fraction or an exponent. */
  readonly hasFloats: boolean;
}

/** Throws a 400 or 413 beyond the limits. */
export function requireShallow(
  text: string,
  { jsonDepthMax: depthMax, listedObjectsMax }: Limits,
): JsonOutline {
  let listedObjects = 0;
  let isAfterColon = true;
  let members = 0;
  let hasFloats = false;
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === 0x22) {
      i = stringEnd(text, i);
      // Unterminated, so invalid JSON: the parser reports the error.
      if (i < 0) break;
    } else if (code === 0x7b || code === 0x5b) {
      if (++depth > depthMax) throw badRequest(`json: exceeded max depth of ${depthMax}`);
      if (code === 0x7b && !isAfterColon && ++listedObjects > listedObjectsMax)
        throw tooManyObjects(listedObjectsMax);
      isAfterColon = false;
    } else if (code === 0x7d || code === 0x5d) depth--;
    else if (code === 0x2c) isAfterColon = false;
    else if (code === 0x3a) {
      members++;
      isAfterColon = true;
    } else if (code === 0x2e || ((code | 0x20) === 0x65 && text.charCodeAt(i - 1) <= 0x39)) hasFloats = true;
  }
  return { members, hasFloats };
}
