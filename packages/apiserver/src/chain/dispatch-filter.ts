/**
 * The end of the chain: groups of other servers to them, resource paths to their verb, all others to the
 * fixed routes.
 */
import type { Aggregator } from "../aggregation/aggregator.ts";
import type { ResourceDispatcher } from "../dispatch/resource-dispatcher.ts";
import type { FixedRoutes } from "../endpoints/fixed-routes.ts";
import type { Exchange } from "../exchange.ts";
import { hasApiRoot } from "../request/request-info.ts";
import { answerPageNotFound } from "../response/page-not-found.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Answers every exchange that comes so far. */
export class DispatchFilter implements Filter {
  readonly stage = STAGE.work;
  readonly #aggregator: Aggregator;
  readonly #resources: ResourceDispatcher;
  readonly #loadRoutes: () => Promise<FixedRoutes>;
  #routes: Promise<FixedRoutes> | undefined;

  /** `loadRoutes` is called once, when a fixed route is first asked for. */
  constructor(aggregator: Aggregator, resources: ResourceDispatcher, loadRoutes: () => Promise<FixedRoutes>) {
    this.#aggregator = aggregator;
    this.#resources = resources;
    this.#loadRoutes = loadRoutes;
  }

  apply(exchange: Exchange): void | Promise<void> {
    const { info } = exchange;
    if (info.isResource && !hasApiRoot(info)) return answerPageNotFound(exchange);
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
