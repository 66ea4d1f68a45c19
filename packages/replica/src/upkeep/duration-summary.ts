/** A histogram of milliseconds as plain data, for the status of a replica. */
import type { Distribution } from "@quorate/metrics";

/** Upper bounds in milliseconds, etcd's buckets of `wal_fsync_duration_seconds`. */
export const DURATION_BUCKETS_MS: readonly number[] = Array.from({ length: 14 }, (_, i) => 2 ** i);

/** The counts of a histogram as a metric shows them. */
export interface DurationSummary {
  readonly count: number;
  readonly sumMs: number;
  /** Upper bounds of the buckets. */
  readonly boundsMs: readonly number[];
  /** Cumulative counts, one for each bound. */
  readonly buckets: readonly number[];
  /** Estimated from the buckets: their upper bounds. */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Of a distribution of milliseconds. */
export function summaryOf({
  bounds: boundsMs,
  cumulative: buckets,
  sum: sumMs,
}: Distribution): DurationSummary {
  const count = buckets.pop()!;
  const at = (share: number): number =>
    count === 0
      ? 0
      : (boundsMs[buckets.findIndex((upTo) => upTo >= count * share)] ?? Number.POSITIVE_INFINITY);
  return { count, sumMs, boundsMs, buckets, p50Ms: at(0.5), p99Ms: at(0.99) };
}
