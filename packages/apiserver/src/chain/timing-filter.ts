/**
 * Records the latency breakdown of slow requests, and of those whose client requests it by a header. All
 * others cost only the counters of `StageTimes` and one comparison.
 */
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../request/request-info.ts";
import type { KeptRecords } from "../timing/kept-records.ts";
import { type RecordGround, recordOf } from "../timing/request-record.ts";
import type { Filter } from "./filter.ts";

/** A request with this header, whatever its value, is recorded regardless of its duration. */
const WHY_HEADER = "x-quorate-why";
const US_PER_MS = 1_000;

/** The filter's dependencies. */
export interface TimingOptions extends RecordGround {
  readonly kept: KeptRecords;
  /** The threshold of slow requests; 0: all are recorded. */
  readonly slowMs: number;
}

/** Checks every request when it is done. */
export class TimingFilter implements Filter {
  readonly #options: TimingOptions;
  readonly #slowUs: number;

  constructor(options: TimingOptions) {
    this.#options = options;
    this.#slowUs = options.slowMs * US_PER_MS;
  }

  apply(exchange: Exchange): void {
    if (exchange.headers[WHY_HEADER] !== undefined) exchange.timing.isFollowed = true;
  }

  finish(exchange: Exchange): void {
    const tookUs = exchange.timing.settle();
    if (tookUs < this.#slowUs && !exchange.timing.isFollowed) return;
    const isLong = isLongRunning(exchange.info);
    const isSlow = (isLong ? tookUs - exchange.timing.answerUs : tookUs) >= this.#slowUs;
    if (!isSlow && !exchange.timing.isFollowed) return;
    const { kept } = this.#options;
    kept.keep(recordOf(exchange, tookUs, { ...this.#options, isLongRunning: isLong }), isSlow);
  }
}
