/**
 * The Meter port: where this package's metrics are kept. The front door gives one that its `/metrics` prints.
 */

/** The labels of one time series. */
export type MeterLabels = Readonly<Record<string, string>>;

/** A counter or gauge: a number that its owner changes. */
export interface Tally {
  value: number;
}

/** All time series of one name. Keep a child that is used often: finding it costs more than counting. */
export interface MeteredFamily<Child> {
  child(labels: MeterLabels): Child;
  /** Forgets all of them. */
  reset?(): void;
}

/** A name that was given before gives the same family again. */
export interface Meter {
  counter(name: string, help: string): MeteredFamily<Tally>;
  /** `merge`: how the values of several processes become one; `max` for times. */
  gauge(name: string, help: string, merge?: "sum" | "max"): MeteredFamily<Tally>;
  /** `bounds` are the upper ends of the buckets, ascending. */
  histogram(
    name: string,
    help: string,
    bounds: readonly number[],
  ): MeteredFamily<{ observe(value: number): void }>;
}
