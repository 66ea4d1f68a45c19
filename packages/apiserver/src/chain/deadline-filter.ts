/**
 * The request timeout: `timeout=` if that is below the server's limit, else the limit. Watches, proxies and
 * the streaming subresources have no deadline.
 */
import type { Clock } from "@quorate/base";
import { badRequest, parseDuration } from "@quorate/object";
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../request/request-info.ts";
import type { Filter } from "./filter.ts";

/** Sets the deadline of an exchange; the in-flight filter enforces it. */
export class DeadlineFilter implements Filter {
  readonly #clock: Clock;
  readonly #limitMs: number;

  constructor(clock: Clock, limitMs: number) {
    this.#clock = clock;
    this.#limitMs = limitMs;
  }

  apply(exchange: Exchange): void {
    if (isLongRunning(exchange.info)) return;
    const asked = exchange.query.text1("timeout");
    const requestedMs = asked === "" ? 0 : this.#parse(asked);
    const limitMs = requestedMs > 0 && requestedMs < this.#limitMs ? requestedMs : this.#limitMs;
    exchange.deadlineAt = this.#clock.now() + limitMs;
  }

  #parse(text: string): number {
    const ns = parseDuration(text);
    if (!Number.isNaN(ns)) return ns / 1e6;
    const quoted = JSON.stringify(text);
    throw badRequest(`invalid timeout specified in the request URL - time: invalid duration ${quoted}`);
  }
}
