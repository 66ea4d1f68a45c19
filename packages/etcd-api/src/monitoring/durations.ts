/** Histograms of seconds that are cheap to feed: a few comparisons, and no labels to be looked up. */
import { Distribution } from "@quorate/base";

/** `count` buckets, each twice the one before; by default those of most of etcd's histograms. */
export function durations(firstSeconds = 0.001, count = 14): Distribution {
  return new Distribution(Array.from({ length: count }, (_, i) => firstSeconds * 2 ** i));
}

/** Since a reading of `performance.now()`. */
export function secondsSince(startMs: number): number {
  return (performance.now() - startMs) / 1000;
}

/** Labels as they stand between braces, and what was observed under them. */
export type Series = readonly [labels: string, observed: Distribution];

/** In Prometheus' text form. */
export function histogramText(name: string, help: string, all: Distribution | readonly Series[]): string {
  let text = `# HELP ${name} ${help}\n# TYPE ${name} histogram\n`;
  const series: readonly Series[] = all instanceof Distribution ? [["", all]] : all;
  for (const [labels, { bounds, counts, sum }] of series) {
    let count = 0;
    for (const [at, inBucket] of counts.entries()) {
      count += inBucket;
      text += `${name}_bucket{${labels && `${labels},`}le="${bounds[at] ?? "+Inf"}"} ${count}\n`;
    }
    const braces = labels && `{${labels}}`;
    text += `${name}_sum${braces} ${sum}\n${name}_count${braces} ${count}\n`;
  }
  return text;
}
