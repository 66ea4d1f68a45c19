/** What Services share and take from: cluster IPs and node ports, each kept in keys of its own. */

import type { Clock, Random } from "@quorate/base";
import type { ChangeFeed } from "../cache/change-feed.ts";
import { ResourceCache } from "../cache/resource-cache.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";
import type { KindHooks } from "../verbs/write-environment.ts";
import { PortRange } from "./port-range.ts";
import { ServiceAddresses } from "./service-addresses.ts";
import { serviceHooks } from "./service-hooks.ts";
import { ServicePorts } from "./service-ports.ts";

/** Where the ranges are, and whose caches know what is taken. */
export interface ServiceRangeOptions {
  /** What all keys begin with, a slash at its end. */
  readonly root: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly feed: ChangeFeed;
  /** The cache of a built-in resource in version v1. */
  readonly cacheOf: (group: string, resource: string) => ResourceCache;
  readonly serviceCidrs?: readonly string[] | undefined;
  readonly nodePorts?: { readonly first: number; readonly last: number } | undefined;
  /** Resolves once the caches have loaded. */
  readonly loaded: () => Promise<void>;
}

/** Keys that are no objects of the API: the node ports that Services hold. */
const NODE_PORTS_PREFIX = "ranges/servicenodeports/";

/** The hooks of Services; adds the cache of node ports to the feed. */
export function openServiceHooks(options: ServiceRangeOptions): KindHooks {
  const {
    clock,
    random,
    cacheOf,
    serviceCidrs = [STORE_DEFAULTS.serviceCidr],
    nodePorts = STORE_DEFAULTS.nodePorts,
  } = options;
  const ports = new ResourceCache({
    prefix: options.root + NODE_PORTS_PREFIX,
    namespaced: false,
    clock,
    readForeign: (value) => Buffer.from(value),
  });
  options.feed.add(ports);
  const services = cacheOf("", "services");
  const addresses = new ServiceAddresses({
    services,
    addresses: cacheOf("networking.k8s.io", "ipaddresses"),
    serviceCidrs: cacheOf("networking.k8s.io", "servicecidrs"),
    random,
    defaultCidrs: serviceCidrs,
  });
  const range = new PortRange(nodePorts.first, nodePorts.last);
  return serviceHooks(addresses, new ServicePorts({ ports, services, range, random }), options.loaded);
}
