/**
 * The order of version names: stable ones first, then beta, then alpha, the highest number first; all other
 * names after them, by alphabet.
 */
import { lookupTable } from "@quorate/base";

const VERSION = /^v(\d+)(?:(alpha|beta)(\d+))?$/;
const RANKS: Readonly<Record<string, number>> = lookupTable({ alpha: 0, beta: 1 });

/** Below 0 where `a` is preferred. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [parse(a), parse(b)];
  if (left === undefined && right === undefined) return a < b ? -1 : a > b ? 1 : 0;
  if (left === undefined || right === undefined) return left === undefined ? 1 : -1;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return right[i]! - left[i]!;
  return 0;
}

/** Stability, major number, minor number. */
function parse(name: string): readonly number[] | undefined {
  const parts = VERSION.exec(name);
  if (parts === null) return undefined;
  return [RANKS[parts[2] ?? ""] ?? 2, Number(parts[1]), Number(parts[3] ?? 0)];
}
