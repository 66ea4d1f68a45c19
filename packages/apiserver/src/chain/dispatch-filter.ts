/**
 * The end of the chain: sends aggregated groups to their servers, resource paths to their verb handlers, and
 * all others to the fixed routes.
 */
import type { Aggregator } from "../aggregation/aggregator.ts";
import type { ResourceDispatcher } from "../dispatch/resource-dispatcher.ts";
import type { FixedRoutes } from "../endpoints/fixed-routes.ts";
import type { Exchange } from "../exchange.ts";
import { hasApiRoot } from "../request/request-info.ts";
import { sendPageNotFound } from "../response/page-not-found.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Responds to every exchange that gets this far. */
export class DispatchFilter implements Filter {
  readonly stage = STAGE.work;
  readonly #aggregator: Aggregator;
  readonly #resources: ResourceDispatcher;
  readonly #loadRoutes: () => Promise<FixedRoutes>;
  #routes: Promise<FixedRoutes> | undefined;

  /** `loadRoutes` is called once, on the first request for a fixed route. */
  constructor(aggregator: Aggregator, resources: ResourceDispatcher, loadRoutes: () => Promise<FixedRoutes>) {
    this.#aggregator = aggregator;
    this.#resources = resources;
    this.#loadRoutes = loadRoutes;
  }

  apply(exchange: Exchange): void | Promise<void> {
    const { info } = exchange;
    if (info.isResource && !hasApiRoot(info)) return sendPageNotFound(exchange);
    const remote = this.#aggregator.find(info);
    if (remote !== undefined) {
      exchange.timing.enter(STAGE.forwarding);
      return this.#aggregator.forward(exchange, remote);
    }
    return info.isResource ? this.#resources.dispatch(exchange) : this.#serveRoute(exchange);
  }

  async #serveRoute(exchange: Exchange): Promise<void> {
    this.#routes ??= this.#loadRoutes();
    await (await this.#routes).serve(exchange);
  }
}
