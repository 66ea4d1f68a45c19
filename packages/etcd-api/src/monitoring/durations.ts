/** Histograms of seconds that are cheap to feed: a few comparisons, and no labels to be looked up. */
import { Distribution } from "@quorate/metrics";

/** `count` buckets, each twice the one before; by default those of most of etcd's histograms. */
export function durations(firstSeconds = 0.001, count = 14): Distribution {
  return new Distribution(Array.from({ length: count }, (_, i) => firstSeconds * 2 ** i));
}

/** Since a reading of `performance.now()`. */
export function secondsSince(startMs: number): number {
  return (performance.now() - startMs) / 1000;
}
