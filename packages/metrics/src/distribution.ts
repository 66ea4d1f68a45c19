/** The buckets of a Prometheus histogram. */

/** Counts observations by bucket; used by histograms and other summaries of values. */
export class Distribution {
  readonly #bounds: readonly number[];
  /** Non-cumulative counts by bucket; the last is the `+Inf` bucket. */
  readonly counts: Float64Array;
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  get bounds(): readonly number[] {
    return this.#bounds;
  }

  /** Cumulative counts for each upper bound, then the total. */
  get cumulative(): number[] {
    let total = 0;
    return Array.from(this.counts, (count) => {
      total += count;
      return total;
    });
  }

  /** Forgets all observations. */
  reset(): void {
    this.counts.fill(0);
    this.sum = 0;
  }

  /** Counts `value` `times` times. */
  observe(value: number, times = 1): void {
    const bounds = this.#bounds;
    let i = 0;
    while (i < bounds.length && value > bounds[i]!) i++;
    this.counts[i]! += times;
    this.sum += value * times;
  }
}
