/** Sets up the allocators of Services: cluster IPs and node ports, each stored in keys of their own. */

import type { Clock, Random } from "@quorate/base";
import type { FeatureGates } from "@quorate/base/feature-gates";
import type { Kv } from "@quorate/mvcc";
import type { SchemaRegistry } from "@quorate/schema";
import type { ChangeFeed } from "../cache/change-feed.ts";
import { ResourceCache } from "../cache/resource-cache.ts";
import type { ResourceStore } from "../resource-store.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";
import type { KindHooks } from "../verbs/write-environment.ts";
import { readPortBitmap } from "./port-bitmap.ts";
import { PortRange } from "./port-range.ts";
import { ServiceAddresses } from "./service-addresses.ts";
import { deleteEndpoints, serviceHooks } from "./service-hooks.ts";
import { ServicePorts } from "./service-ports.ts";

/** The ranges, and the caches that hold the allocations. */
export interface ServiceRangeOptions {
  /** The prefix of all keys, with a trailing slash. */
  readonly root: string;
  readonly kv: Kv;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly gates: FeatureGates;
  readonly feed: ChangeFeed;
  /** The cache of a built-in resource in version v1. */
  readonly cacheOf: (group: string, resource: string) => ResourceCache;
  readonly endpoints: () => ResourceStore;
  readonly serviceCidrs?: readonly string[] | undefined;
  readonly nodePorts?: { readonly first: number; readonly last: number } | undefined;
  /** Resolves once the caches have every acknowledged write. */
  readonly caughtUp: () => Promise<unknown>;
}

/** Keys that are not API objects: the allocated node ports. */
const NODE_PORTS_PREFIX = "ranges/servicenodeports/";
/** The key of kube-apiserver's bitmap of node ports. */
const PORT_BITMAP_KEY = "ranges/servicenodeports";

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
    gates: options.gates,
    defaultCidrs: serviceCidrs,
  });
  const range = new PortRange(nodePorts.first, nodePorts.last);
  const readBitmap = () => readPortBitmap(options.kv, options.schema, options.root + PORT_BITMAP_KEY);
  const allocator = new ServicePorts({ ports, services, range, random, clock, readBitmap });
  const hooks = serviceHooks(addresses, allocator, options.caughtUp);
  if (options.gates.hasChange("EndpointsOutliveService")) return hooks;
  return { ...hooks, afterRemoval: deleteEndpoints(options.endpoints) };
}
