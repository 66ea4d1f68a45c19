/**
 * The max-in-flight limit, used if APF is disabled. Bounds concurrent read-only and mutating requests
 * separately; beyond that a request gets a 429 with a Retry-After of one second. Long-running requests don't
 * count, and `system:masters` is never rejected.
 */
import { SUPERUSER_GROUP } from "@quorate/auth";
import type { Exchange } from "../exchange.ts";
import { isLongRunning, isReading } from "../request/request-info.ts";
import type { Filter } from "./filter.ts";
import { sendTooManyRequests } from "./send-too-many-requests.ts";

const RETRY_AFTER_SECONDS = 1;

/** Counts the requests in flight. */
export class MaxInFlightFilter implements Filter {
  readonly #readingMax: number;
  readonly #mutatingMax: number;
  readonly #reading = new Set<Exchange>();
  readonly #mutating = new Set<Exchange>();

  constructor(readingMax: number, mutatingMax: number) {
    this.#readingMax = readingMax;
    this.#mutatingMax = mutatingMax;
  }

  apply(exchange: Exchange): void {
    if (isLongRunning(exchange.info) || exchange.user!.groups.includes(SUPERUSER_GROUP)) return;
    const isRead = isReading(exchange.info);
    const running = isRead ? this.#reading : this.#mutating;
    if (running.size < (isRead ? this.#readingMax : this.#mutatingMax)) running.add(exchange);
    else sendTooManyRequests(exchange, RETRY_AFTER_SECONDS);
  }

  finish(exchange: Exchange): void {
    if (!this.#reading.delete(exchange)) this.#mutating.delete(exchange);
  }
}
