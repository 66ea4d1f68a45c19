/**
 * What a server keeps of a watch request while the watch is open: its accounts, and the way back into the
 * filter chain. A large cluster has a hundred thousand, so it is one object, without closures or promises.
 */
import type { ResourceTable } from "@quorate/schema";
import type { Api } from "../api.ts";
import type { Exchange, OpenResponse, ResponseEnded } from "../exchange.ts";
import type { ResourceWatchMetrics } from "../metrics/watch-metrics.ts";
import type { TrackedWatch } from "./watch-tracker.ts";
import type { WatchObserver } from "./watch-writer.ts";

/** Observes one watch's writer. */
export class OpenWatch implements WatchObserver, OpenResponse {
  readonly #api: Api;
  readonly #exchange: Exchange;
  readonly #metrics: ResourceWatchMetrics;
  #ended: ResponseEnded | undefined;
  #outcome: { readonly error?: unknown } | undefined;

  constructor(api: Api, exchange: Exchange, metrics: ResourceWatchMetrics) {
    this.#api = api;
    this.#exchange = exchange;
    this.#metrics = metrics;
  }

  get resource(): ResourceTable | undefined {
    return this.#exchange.resource;
  }

  sent(events: number, bytes: number): void {
    this.#exchange.bytesSent += bytes;
    this.#metrics.sent(events, bytes);
  }

  caughtUp(): void {
    const { ticket, timing } = this.#exchange;
    ticket?.end(true);
    // From now on only the record of a request would read the ticket.
    const isSlow = timing.elapsedMs >= this.#api.limits.slowRequestMs;
    if (!isSlow && !timing.isRecordRequested && !timing.trace) this.#exchange.ticket = undefined;
  }

  closed(watch: TrackedWatch): void {
    this.#end(watch, {});
  }

  failed(watch: TrackedWatch, error: unknown): void {
    this.#end(watch, { error });
  }

  whenEnded(ended: ResponseEnded): void {
    this.#ended = ended;
    this.#report();
  }

  #end(watch: TrackedWatch, outcome: { readonly error?: unknown }): void {
    this.#api.watches.remove(watch);
    this.#outcome = outcome;
    this.#report();
  }

  #report(): void {
    const [ended, outcome] = [this.#ended, this.#outcome];
    // The writer ends the stream first.
    if (ended && outcome) queueMicrotask(() => ended(this.#exchange, outcome));
  }
}
