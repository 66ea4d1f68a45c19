/** Runs a list of filters over a request. default-chain.ts has the list that the API server uses. */
import type { Exchange, ResponseEnded } from "../exchange.ts";
import type { Filter } from "./filter.ts";
import type { PanicGuard } from "./panic-guard.ts";

/** Runs exchanges through the filters, in order. */
export class HandlerChain {
  readonly #guard: PanicGuard;
  readonly #filters: readonly Filter[];
  /** In reverse order, each with its index in the chain. */
  readonly #finishers: readonly { readonly place: number; readonly filter: Filter }[];

  constructor(guard: PanicGuard, filters: readonly Filter[]) {
    this.#guard = guard;
    this.#filters = filters;
    this.#finishers = filters
      .map((filter, place) => ({ place, filter }))
      .filter(({ filter }) => filter.finish !== undefined)
      .reverse();
  }

  /** Never rejects: every error becomes a Status. */
  async run(exchange: Exchange): Promise<void> {
    let applied = 0;
    try {
      while (applied < this.#filters.length) {
        const filter = this.#filters[applied++]!;
        if (filter.stage !== undefined) exchange.timing.enter(filter.stage);
        const pending = filter.apply(exchange);
        if (pending !== undefined) await pending;
        if (exchange.hasResponded) break;
        // The later filters would wait for a `close` event that has passed.
        if (pending !== undefined && applied < this.#filters.length && exchange.isClosed) {
          exchange.abort();
          break;
        }
      }
    } catch (error) {
      this.#guard.handle(exchange, error);
    }
    if (exchange.openResponse) exchange.openResponse.whenEnded(this.#finishOpen);
    else this.#finish(exchange, applied);
  }

  readonly #finishOpen: ResponseEnded = (exchange, outcome) => {
    if ("error" in outcome) this.#guard.handle(exchange, outcome.error);
    this.#finish(exchange, this.#filters.length);
  };

  #finish(exchange: Exchange, applied: number): void {
    for (const { place, filter } of this.#finishers) {
      if (place >= applied) continue;
      try {
        filter.finish!(exchange);
      } catch (error) {
        this.#guard.handle(exchange, error);
      }
    }
  }
}
