/** A case at both sizes, and the verdict on it. */
import type { GrowthCase, Sample } from "./growth-case.ts";

/** How much larger the second size is. */
const FACTOR = 10;
/** The longest that one request may delay another. */
export const DELAY_MS_MAX = 250;
/** Tenfold sizes cost about 13 times as much at n log n, and 100 times at n². Caches and GC add to both. */
export const GROWTH_MAX = 30;
/** Below this, a ratio of CPU times is noise. */
const CPU_MS_MIN = 40;
const SAMPLES_MAX = 3;

/** One line of the report. */
export interface GrowthRow {
  readonly name: string;
  readonly small: Sample;
  readonly large: Sample;
}

/** CPU time at the larger size over that at the smaller one. */
export function growthOf({ small, large }: GrowthRow): number {
  return large.cpuMs / Math.max(small.cpuMs, 1);
}

/** Whether the cost grows faster than n log n. */
export function growsTooFast(row: GrowthRow): boolean {
  return row.large.cpuMs >= CPU_MS_MIN && growthOf(row) > GROWTH_MAX;
}

/** Whether the input held up another request for longer than the target. */
export function delaysOthers({ large }: GrowthRow): boolean {
  return Math.max(large.stallMs ?? 0, large.waitMs) > DELAY_MS_MAX;
}

/**
 * Measures a case. One that looks bad is measured again and the least of each figure counts: garbage of the
 * case before, code that is not compiled yet and other processes only ever add time.
 */
export async function measureRow(name: string, one: GrowthCase, items: number): Promise<GrowthRow> {
  const large = await one.measure(items);
  let row = { name, large, small: await one.measure(Math.ceil(large.items / FACTOR)) };
  for (let samples = 1; samples < SAMPLES_MAX && (growsTooFast(row) || delaysOthers(row)); samples++) {
    row = { ...row, large: least(row.large, await one.measure(large.items)) };
  }
  return row;
}

function least(a: Sample, b: Sample): Sample {
  const stallMs = a.stallMs === undefined ? undefined : Math.min(a.stallMs, b.stallMs ?? a.stallMs);
  return { ...a, cpuMs: Math.min(a.cpuMs, b.cpuMs), stallMs, waitMs: Math.min(a.waitMs, b.waitMs) };
}
