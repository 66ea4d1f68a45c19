/** A metric family at the moment of a scrape, as plain data in prom-client's shape. */

/** Printed in the order of their keys. */
export type Labels = Readonly<Record<string, string | number>>;

/** One line of Prometheus' text format. */
export interface Sample {
  /** The family's name, if absent. */
  readonly metricName?: string;
  readonly labels?: Labels;
  readonly value: number;
}

/** All time series of one name. */
export interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram";
  /** How the values of several processes are aggregated; summed by default. */
  readonly aggregator?: "sum" | "min" | "max" | "average";
  readonly values: readonly Sample[];
}

/** The read-only view of a Distribution. */
interface Buckets {
  readonly bounds: readonly number[];
  readonly cumulative: readonly number[];
  readonly sum: number;
}

/** The `_bucket`, `_sum` and `_count` lines of one series. */
export function histogramSamples(
  name: string,
  labels: Labels,
  { bounds, cumulative, sum }: Buckets,
): Sample[] {
  const metricName = `${name}_bucket`;
  return [
    ...cumulative.map((value, i) => ({ metricName, labels: { ...labels, le: bounds[i] ?? "+Inf" }, value })),
    { metricName: `${name}_sum`, labels, value: sum },
    { metricName: `${name}_count`, labels, value: cumulative.at(-1)! },
  ];
}

/** A histogram of several series. */
export function histogramFamily(
  name: string,
  help: string,
  series: readonly (readonly [Labels, Buckets])[],
): Family {
  return { name, help, type: "histogram", values: series.flatMap((one) => histogramSamples(name, ...one)) };
}
