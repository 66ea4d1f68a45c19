/** Interfaces for recording metrics. Loads no library: the registry, with prom-client, is a subpath. */
export { Distribution } from "./distribution.ts";
export { type Family, histogramFamily, histogramSamples, type Labels, type Sample } from "./family.ts";
export { filterMetrics, type MetricsFilter } from "./filter-metrics.ts";
export type { Meter, MeteredFamily, MeterLabels, Tally } from "./meter.ts";
