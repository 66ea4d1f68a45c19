/**
 * Bounds the indentation of a response. 200 KB of JSON that is 900 levels deep would be 180 MB indented, and
 * the YAML library copies each line once for every level above it.
 */
import { goJson } from "@quorate/object";

/** Levels that are indented in any case. */
export const PLAIN_LEVELS = 12;
/** Bound: the sum, over all lines, of the square of their levels beyond `PLAIN_LEVELS`. */
const COST_MAX = 50_000_000;

function costOf(value: unknown, level: number): number {
  const own = level > PLAIN_LEVELS ? (level - PLAIN_LEVELS) ** 2 : 0;
  // YAML indents each line of a string.
  if (typeof value === "string" && own > 0) return own * value.split("\n").length;
  if (typeof value !== "object" || value === null) return own;
  let cost = own;
  for (const item of Array.isArray(value) ? value : Object.values(value)) {
    cost += costOf(item, level + 1);
    if (cost > COST_MAX) break;
  }
  return cost;
}

/** Whether indenting all of a value would cost far more than its size. */
export function isTooDeepToIndent(value: unknown): boolean {
  return costOf(value, 0) > COST_MAX;
}

/** JSON with two spaces a level. Deviation: on one line where it is too deep for that. */
export function prettyJson(value: unknown): string {
  return isTooDeepToIndent(value) ? goJson(value) : goJson(value, 2);
}
