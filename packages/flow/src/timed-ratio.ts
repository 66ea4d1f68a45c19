/**
 * kube-apiserver's timing ratio histogram: each nanosecond is an observation of a ratio, so that short peaks
 * are weighted by their duration.
 */
import { Distribution } from "@quorate/metrics";

const NS_PER_MS = 1e6;

/** Records the ratio for each interval of time. */
export class TimedRatio {
  readonly times: Distribution;

  constructor(bounds: readonly number[]) {
    this.times = new Distribution(bounds);
  }

  /** Records that the ratio was `part / whole` for this duration. */
  lasted(ms: number, part: number, whole: number): void {
    this.times.observe(part / whole, ms * NS_PER_MS);
  }
}
