/**
 * Keeps an API worker's counters and histograms while it is slow or down, and over its restarts: Prometheus
 * takes a sum that falls for a reset, and counts all that remains as new.
 */
import type { MetricsSnapshot } from "@quorate/metrics/merge";

type Metric = MetricsSnapshot[number];

const keyOf = ({ metricName, labels }: { metricName?: string; labels: object }): string =>
  JSON.stringify([metricName, labels]);

function added(base: Metric, more: Metric): Metric {
  const values = new Map(base.values.map((sample) => [keyOf(sample), sample]));
  for (const sample of more.values) {
    const key = keyOf(sample);
    const before = values.get(key)?.value ?? 0;
    const value = more.aggregator === "max" ? Math.max(before, sample.value) : before + sample.value;
    values.set(key, { ...sample, value });
  }
  return { ...more, values: [...values.values()] };
}

/** One set of metrics of one worker. Bound: one value for each series, however often it restarts. */
export class RetainedCounts {
  /** The totals of its processes that have ended, by name. */
  readonly #base = new Map<string, Metric>();
  #last: MetricsSnapshot = [];

  reported(snapshot: MetricsSnapshot): void {
    this.#last = snapshot;
  }

  /** Its process has ended; the next one counts from zero. */
  ended(): void {
    for (const metric of this.#lastCounts()) {
      const base = this.#base.get(metric.name);
      this.#base.set(metric.name, base ? added(base, metric) : metric);
    }
    this.#last = [];
  }

  reset(): void {
    this.#base.clear();
    this.#last = [];
  }

  /** What it adds to the member's metrics. Gauges count only if it has just responded. */
  snapshots(hasResponded: boolean): MetricsSnapshot[] {
    return [hasResponded ? this.#last : this.#lastCounts(), [...this.#base.values()]];
  }

  #lastCounts(): MetricsSnapshot {
    return this.#last.filter(({ type }) => ["counter", "histogram"].includes(String(type)));
  }
}
