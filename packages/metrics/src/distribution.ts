/** The buckets of a Prometheus histogram. */

/** Counts observations by bucket; used by histograms and other summaries of values. */
export class Distribution {
  readonly #bounds: readonly number[];
  /** By bucket, not yet cumulated; the last is for what is above all bounds. */
  readonly counts: Float64Array;
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.counts = new Float64Array(bounds.length + 1);
  }

  get bounds(): readonly number[] {
    return this.#bounds;
  }

  /** For each bound the observations up to it, and last all of them. */
  get cumulative(): number[] {
    let total = 0;
    return Array.from(this.counts, (count) => {
      total += count;
      return total;
    });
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
