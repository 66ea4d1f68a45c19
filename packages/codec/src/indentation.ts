/**
 * Bounds the indentation of a response. 200 KB of JSON that is 900 levels deep would be 180 MB indented, and
 * the YAML library copies each line once for every level above it.
 */

/** Levels that are indented in any case. */
export const PLAIN_LEVELS = 12;
/** Bound: the sum, over all lines, of the square of their levels beyond `PLAIN_LEVELS`. */
export const INDENTATION_COST_MAX = 50_000_000;

/** What one line adds to that sum. */
export function lineCost(level: number): number {
  return level > PLAIN_LEVELS ? (level - PLAIN_LEVELS) ** 2 : 0;
}

function costOf(value: unknown, level: number): number {
  const own = lineCost(level);
  // YAML indents each line of a string.
  if (typeof value === "string" && own > 0) return own * value.split("\n").length;
  if (typeof value !== "object" || value === null) return own;
  let cost = own;
  for (const item of Array.isArray(value) ? value : Object.values(value)) {
    cost += costOf(item, level + 1);
    if (cost > INDENTATION_COST_MAX) break;
  }
  return cost;
}

/** Whether indenting all of a value would cost far more than its size. */
export function isTooDeepToIndent(value: unknown): boolean {
  return costOf(value, 0) > INDENTATION_COST_MAX;
}
