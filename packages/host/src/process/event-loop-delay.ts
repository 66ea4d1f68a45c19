/**
 * This thread's event loop lag, as a metric. The histogram is reset on every read, so that a scrape covers
 * the time since the previous one, like prom-client's percentiles.
 */
import { monitorEventLoopDelay } from "node:perf_hooks";

const RESOLUTION_MS = 10;
const NANOSECONDS = 1e9;

/** Measures from construction. */
export class EventLoopDelay {
  readonly #histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });

  constructor() {
    this.#histogram.enable();
  }

  /** The 99.9th percentile since the last call, in seconds, minus the timer's resolution. */
  takeP999(): number {
    const late = this.#histogram.percentile(99.9) - RESOLUTION_MS * 1e6;
    this.#histogram.reset();
    return Math.max(0, late) / NANOSECONDS;
  }
}
