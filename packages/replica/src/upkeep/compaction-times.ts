/** How long compactions take, and the slices that they are done in. */
import type { Clock } from "@quorate/base";
import { Distribution } from "@quorate/metrics";
import { type DurationSummary, summaryOf } from "./duration-summary.ts";

/** A copy of the timings for the metrics. */
export interface CompactionCounts {
  readonly slices: DurationSummary;
  readonly whole: DurationSummary;
  /** By the wall clock; 0 where none has ended yet. */
  readonly lastEndMs: number;
}

/** Of one member since its start. */
export class CompactionTimes {
  readonly #clock: Clock;
  readonly #slices = new Distribution(Array.from({ length: 14 }, (_, i) => 0.5 * 2 ** i));
  readonly #whole = new Distribution(Array.from({ length: 14 }, (_, i) => 100 * 2 ** i));
  #begunAt: number | undefined;
  #lastEndMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs and times a slice, which returns whether work is left. */
  measure(slice: () => boolean): void {
    const start = this.#clock.now();
    this.#begunAt ??= start;
    const goesOn = slice();
    const end = this.#clock.now();
    this.#slices.observe(end - start);
    if (goesOn) return;
    this.#whole.observe(end - this.#begunAt);
    this.#begunAt = undefined;
    this.#lastEndMs = this.#clock.wallMs();
  }

  get counts(): CompactionCounts {
    return { slices: summaryOf(this.#slices), whole: summaryOf(this.#whole), lastEndMs: this.#lastEndMs };
  }
}
