/** Hands a request for a resource to the handler that the route table has for it. */
import type { ResourceTable } from "@quorate/schema";
import type { Api } from "../api.ts";
import type { Exchange } from "../exchange.ts";
import { ResourceRequest } from "../resource-request.ts";
import { sendNotFoundInGroup } from "../response/page-not-found.ts";
import { STAGE } from "../timing/stage-times.ts";
import { getRoute } from "./route-table.ts";

/** Finds the verb of a request and calls it. */
export class ResourceDispatcher {
  readonly #api: Api;

  constructor(api: Api) {
    this.#api = api;
  }

  /** Throws a 404 where nothing is served under the path, a 405 where it is, but not with this method. */
  dispatch(exchange: Exchange): void | Promise<void> {
    const { resource } = exchange;
    return resource === undefined ? this.#dispatchNewest(exchange) : this.#dispatchTo(resource, exchange);
  }

  /**
   * Catches up with the store first, so that a CRD just created through another member is served here too.
   */
  async #dispatchNewest(exchange: Exchange): Promise<void> {
    const { info } = exchange;
    const { stores, schema, aggregator } = this.#api;
    exchange.timing.enter(STAGE.store);
    await stores.latest();
    exchange.timing.enter(STAGE.work);
    aggregator.services.pull();
    const remote = aggregator.find(info);
    if (remote !== undefined) {
      exchange.timing.enter(STAGE.forwarding);
      return aggregator.forward(exchange, remote);
    }
    exchange.resource = schema.findResource(info.group, info.version, info.resource);
    if (exchange.resource !== undefined) return this.#dispatchTo(exchange.resource, exchange);
    this.#api.deprecatedApis.notServed(exchange);
    sendNotFoundInGroup(exchange, schema, info.group);
  }

  #dispatchTo(resource: ResourceTable, exchange: Exchange): void | Promise<void> {
    const route = getRoute(resource, exchange.info, exchange.method);
    if (resource.deprecation !== undefined) {
      exchange.warn(resource.deprecation);
      this.#api.deprecatedApis.requested(exchange, resource);
    }
    return route.handler(new ResourceRequest(this.#api, exchange, resource, route.subresource));
  }
}
