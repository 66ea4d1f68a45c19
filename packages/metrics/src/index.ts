/** Metrics: what packages count with, and the Prometheus registry. */
export type { Meter, MeteredFamily, MeterLabels } from "./meter.ts";
