/** Ranges of sizes and costs. Values saturate at the largest 64-bit number. */

/** A minimum and a maximum. */
export interface CostRange {
  readonly min: number;
  readonly max: number;
}

const MOST = 2 ** 64;

/** The unbounded range. */
export const UNKNOWN: CostRange = { min: 0, max: MOST };

/** A range of one value. */
export function exactly(value: number): CostRange {
  return { min: value, max: value };
}

/** The sum of ranges. */
export function sum(...ranges: readonly CostRange[]): CostRange {
  let min = 0;
  let max = 0;
  for (const range of ranges) {
    min = Math.min(MOST, min + range.min);
    max = Math.min(MOST, max + range.max);
  }
  return { min, max };
}

/** `a` times `b`. */
export function product(a: CostRange, b: CostRange): CostRange {
  return { min: Math.min(MOST, a.min * b.min), max: Math.min(MOST, a.max * b.max) };
}

/** A range times a factor, rounded up. */
export function scaled({ min, max }: CostRange, factor: number): CostRange {
  return { min: Math.min(MOST, Math.ceil(min * factor)), max: Math.min(MOST, Math.ceil(max * factor)) };
}

/** The smallest range that covers both. */
export function covering(a: CostRange, b: CostRange): CostRange {
  return { min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) };
}
