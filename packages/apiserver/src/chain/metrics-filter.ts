/** Counts requests when their kind is known and when they end. */
import type { Exchange } from "../exchange.ts";
import type { RequestMetrics } from "../metrics/request-metrics.ts";
import type { Filter } from "./filter.ts";

/** Reports the start and end of each request to the metrics. */
export class MetricsFilter implements Filter {
  readonly #metrics: RequestMetrics;

  constructor(metrics: RequestMetrics) {
    this.#metrics = metrics;
  }

  apply(exchange: Exchange): void {
    this.#metrics.began(exchange);
  }

  finish(exchange: Exchange): void {
    this.#metrics.ended(exchange);
  }
}
