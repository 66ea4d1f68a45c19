/** The interface through which packages record metrics. The API server serves its Meter at `/metrics`. */

/** The labels of one time series. */
export type MeterLabels = Readonly<Record<string, string>>;

/** A counter or gauge: a number that its owner changes. */
export interface Tally {
  value: number;
}

/** All time series of one name. Cache a child that is used often: its lookup costs more than counting. */
export interface MeteredFamily<Child> {
  child(labels: MeterLabels): Child;
  /** Removes all time series. */
  reset?(): void;
}

/** Creates metric families; registering a name again returns the same family. */
export interface Meter {
  counter(name: string, help: string): MeteredFamily<Tally>;
  /** `merge`: how the values of several processes are aggregated; `max` for times. */
  gauge(name: string, help: string, merge?: "sum" | "max"): MeteredFamily<Tally>;
  /** `bounds` are the upper bounds of the buckets, ascending. */
  histogram(
    name: string,
    help: string,
    bounds: readonly number[],
  ): MeteredFamily<{ observe(value: number): void }>;
}
