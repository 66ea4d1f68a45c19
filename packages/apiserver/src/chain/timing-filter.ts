/**
 * Records the latency breakdown of slow requests, and of those whose client requests it by a header. All
 * others cost only the counters of `StageTimes` and one comparison.
 */
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../request/request-info.ts";
import { type RecordDependencies, recordOf } from "../timing/request-record.ts";
import type { RequestRecords } from "../timing/request-records.ts";
import type { Filter } from "./filter.ts";

/** A request with this header, whatever its value, is recorded regardless of its duration. */
const WHY_HEADER = "x-quorate-why";
const US_PER_MS = 1_000;

/** The filter's dependencies. */
export interface TimingOptions extends RecordDependencies {
  readonly records: RequestRecords;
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
    if (exchange.headers[WHY_HEADER] !== undefined) exchange.timing.isRecordRequested = true;
  }

  finish(exchange: Exchange): void {
    const tookUs = exchange.timing.settle();
    if (tookUs < this.#slowUs && !exchange.timing.isRecordRequested) return;
    const isLong = isLongRunning(exchange.info);
    const isSlow = (isLong ? tookUs - exchange.timing.answerUs : tookUs) >= this.#slowUs;
    if (!isSlow && !exchange.timing.isRecordRequested) return;
    const { records } = this.#options;
    records.keep(recordOf(exchange, tookUs, { ...this.#options, isLongRunning: isLong }), isSlow);
  }
}
