/**
 * Tracks all requests in flight: rejects new ones during shutdown, times out those past their deadline, and
 * reports when all are done. One sweep checks all deadlines, so a request needs no timer. It sees a request
 * without a deadline only once, so open watches cost it nothing.
 */
import { type Clock, PassingMap, type Timer } from "@quorate/base";
import { serviceUnavailable, timeout, tooManyRequests } from "@quorate/object";
import type { SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";
import { sendStatus } from "../response/send-status.ts";
import type { Filter } from "./filter.ts";

/** How far after its deadline a request may be ended. */
const SWEEP_MS = 100;
/** As kube-apiserver with --shutdown-send-retry-after. */
const RETRY_AFTER_SECONDS = 5;

/** Holds an exchange from its arrival until it is finished. */
export class InFlightFilter implements Filter {
  readonly #clock: Clock;
  readonly #schema: SchemaRegistry;
  readonly #exchanges = new PassingMap<Exchange>();
  /** Those that a sweep has found without a deadline; they are no longer among `#exchanges`. */
  readonly #longRunning = new Set<Exchange>();
  readonly #sendsRetryAfter: boolean;
  #sweep: Timer | undefined;
  #isDraining = false;
  #whenIdle: (() => void) | undefined;

  /** `sendsRetryAfter`: during shutdown new requests get a 429 instead of a 503. */
  constructor(clock: Clock, schema: SchemaRegistry, sendsRetryAfter = false) {
    this.#sendsRetryAfter = sendsRetryAfter;
    this.#clock = clock;
    this.#schema = schema;
  }

  get size(): number {
    return this.#exchanges.size + this.#longRunning.size;
  }

  apply(exchange: Exchange): void {
    this.#exchanges.set(exchange.serial, exchange);
    if (this.#isDraining && !isHealthPath(exchange.path)) {
      // The client's retry is to reach another member.
      exchange.request.closeConnection();
      if (this.#sendsRetryAfter) throw tooManyRequests("apiserver is shutting down", RETRY_AFTER_SECONDS);
      const rejection = serviceUnavailable("apiserver is shutting down");
      rejection.status.details = { retryAfterSeconds: 1 };
      throw rejection;
    }
    this.#sweep ??= this.#clock.setTimer(SWEEP_MS, this.#onSweep);
  }

  finish(exchange: Exchange): void {
    if (exchange.heldResponse) void exchange.heldResponse.then(() => this.#release(exchange));
    else this.#release(exchange);
  }

  #release(exchange: Exchange): void {
    if (!this.#exchanges.delete(exchange.serial)) this.#longRunning.delete(exchange);
    if (this.size === 0) this.#whenIdle?.();
  }

  /** From now on new requests are rejected; resolves when the last one has ended. */
  drain(): Promise<void> {
    this.#isDraining = true;
    if (this.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#whenIdle = resolve;
    });
  }

  /** Ends tunnels and followed logs, which would never end by themselves. */
  endTunnels(): void {
    for (const exchange of this.#all()) exchange.endWell?.();
  }

  /** Aborts all remaining requests. */
  abortAll(): void {
    for (const exchange of this.#all()) exchange.abort();
  }

  *#all(): Iterable<Exchange> {
    yield* this.#exchanges.values();
    yield* this.#longRunning;
  }

  readonly #onSweep = (): void => {
    this.#sweep = undefined;
    const now = this.#clock.now();
    for (const exchange of this.#exchanges.values()) {
      if (now >= exchange.deadlineAt) expire(exchange, this.#schema);
      else if (exchange.deadlineAt === Number.POSITIVE_INFINITY) {
        // Safety: a deadline is set in the turn in which the request arrives, or never.
        this.#exchanges.delete(exchange.serial);
        this.#longRunning.add(exchange);
      }
    }
    if (this.#exchanges.size > 0) this.#sweep = this.#clock.setTimer(SWEEP_MS, this.#onSweep);
  };
}

/** Before the response has begun: 504. After that the stream is reset, so that it can't look complete. */
function expire(exchange: Exchange, schema: SchemaRegistry): void {
  exchange.deadlineAt = Number.POSITIVE_INFINITY;
  if (!exchange.isClosed) exchange.terminatedWith = 504;
  if (exchange.hasResponded) {
    if (!exchange.isClosed) exchange.abort();
    return;
  }
  sendStatus(exchange, timeout("request did not complete within the allotted timeout"), schema);
  exchange.request.refuseBody();
}

function isHealthPath(path: string): boolean {
  return path.startsWith("/healthz") || path.startsWith("/livez") || path.startsWith("/readyz");
}
