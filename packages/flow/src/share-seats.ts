/**
 * Distributes seats in proportion to targets, within bounds: every level gets the same fraction of its
 * target, unless a bound holds it above or below that.
 *
 *   10 seats, targets 8 and 4, the second no more than 3:  fraction 7/8 -> 7 and 3
 */

/** One level's claim; `lower <= upper`. */
export interface SeatClaim {
  readonly target: number;
  readonly lower: number;
  readonly upper: number;
}

/** The fraction, and what each gets, in the order of the claims. */
export interface SeatShares {
  readonly fraction: number;
  readonly seats: readonly number[];
}

/** A level with a target of 0 still gets a share of any surplus. */
const TARGET_MIN = 0.001;

/** The shares sum up to `total`, as far as the bounds allow. */
export function shareSeats(total: number, claims: readonly SeatClaim[]): SeatShares {
  const targets = claims.map(({ target }) => Math.max(target, TARGET_MIN));
  const at = (fraction: number, i: number): number =>
    Math.min(claims[i]!.upper, Math.max(claims[i]!.lower, fraction * targets[i]!));
  const sumAt = (fraction: number): number => claims.reduce((sum, _, i) => sum + at(fraction, i), 0);
  // The sum grows with the fraction, in straight pieces between the fractions at which a bound is met.
  const corners = [
    0,
    ...claims.flatMap(({ lower, upper }, i) => [lower / targets[i]!, upper / targets[i]!]),
  ].sort((a, b) => a - b);
  let low = 0;
  let high = corners[corners.length - 1]!;
  for (const corner of corners) {
    if (sumAt(corner) <= total) low = corner;
    else {
      high = corner;
      break;
    }
  }
  const [sumLow, sumHigh] = [sumAt(low), sumAt(high)];
  const rise = sumHigh - sumLow;
  const fraction = rise > 0 ? low + ((high - low) * (Math.min(total, sumHigh) - sumLow)) / rise : low;
  return { fraction, seats: claims.map((_, i) => at(fraction, i)) };
}
