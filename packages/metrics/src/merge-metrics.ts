/**
 * Metrics of a server that runs in several processes: each gives a snapshot, which one of them sums up, as
 * prom-client does for the workers of a cluster.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Registry } from "prom-client";
import type { Family, Sample } from "./family.ts";
import { printFamilies, TURN_SAMPLES } from "./print-families.ts";

/** The metrics of one process at one moment; plain data that can be sent to another. */
export type MetricsSnapshot = Awaited<ReturnType<Registry["getMetricsAsJSON"]>>;

/**
 * Prometheus text of all processes together: counters, gauges and histograms are summed up, the means of the
 * event loops' delays averaged. Other values, such as the start time, are those of the first process.
 */
export async function mergeMetrics(snapshots: readonly MetricsSnapshot[]): Promise<string> {
  const merged = new Map<string, { readonly family: Family; readonly series: Map<string, Sample[]> }>();
  let count = 0;
  // prom-client declares `type` as an enum, but it is the same string.
  for (const family of snapshots.flat() as unknown as Family[]) {
    if (!merged.has(family.name)) merged.set(family.name, { family, series: new Map() });
    const { series } = merged.get(family.name)!;
    for (const sample of family.values) {
      const key = seriesKey(sample);
      if (series.has(key)) series.get(key)!.push(sample);
      else series.set(key, [sample]);
      if (++count % TURN_SAMPLES === 0) await nextTurn();
    }
  }
  const families = Array.from(merged.values(), ({ family, series }) => ({
    ...family,
    values: Array.from(series.values(), (samples) => ({ ...samples[0], value: aggregate(family, samples) })),
  }));
  return (await printFamilies(families)).join("\n") || "\n";
}

function seriesKey({ metricName = "", labels = {} }: Sample): string {
  let key = metricName;
  for (const name of Object.keys(labels).sort()) key += `\0${name}\0${labels[name]}`;
  return key;
}

function aggregate({ aggregator = "sum" }: Family, samples: readonly Sample[]): number {
  const values = samples.map(({ value }) => value);
  if (aggregator === "min" || aggregator === "max") return Math[aggregator](...values);
  const sum = values.reduce((total, value) => total + value);
  if (aggregator === "average") return sum / values.length;
  return aggregator === "sum" ? sum : values[0]!;
}
