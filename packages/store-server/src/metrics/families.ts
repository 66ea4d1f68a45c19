/** Numbers of a replica's status as metric families. */
import { type Family, histogramFamily, type Labels } from "@quorate/metrics";
import type { DurationSummary } from "@quorate/replica";

/** A metric without labels. */
export type Row = readonly [name: string, help: string, type: "gauge" | "counter", value: number];

/** Its family. */
export function familyOf([name, help, type, value]: Row): Family {
  return { name, help, type, values: [{ value }] };
}

/** In the unit that ends its name; seconds otherwise. */
export function histogram(
  name: string,
  help: string,
  series: readonly (readonly [Labels, DurationSummary])[],
): Family {
  const unitMs = name.endsWith("_milliseconds") ? 1 : 1000;
  const scaled = series.map(([labels, { boundsMs, buckets, count, sumMs }]) => {
    const bounds = boundsMs.map((ms) => Number((ms / unitMs).toPrecision(9)));
    return [labels, { bounds, cumulative: [...buckets, count], sum: sumMs / unitMs }] as const;
  });
  return histogramFamily(name, help, scaled);
}
