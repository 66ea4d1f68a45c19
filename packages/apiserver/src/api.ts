/** The dependencies of verb handlers: created once per server, passed to every handler. */
import type { Admission } from "@quorate/admission";
import type { Authenticator, Authorizer, ServiceAccountTokens } from "@quorate/auth";
import type { Clock, Log, Random } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { Aggregator } from "./aggregation/aggregator.ts";
import type { Limits } from "./limits.ts";
import type { DeprecatedApis } from "./metrics/deprecated-apis.ts";
import type { TunnelMetrics } from "./metrics/tunnel-metrics.ts";
import type { WatchMetrics } from "./metrics/watch-metrics.ts";
import type { BackendPool } from "./proxy/backend-pool.ts";
import type { ProxySettings } from "./proxy/proxy-settings.ts";
import type { Representation } from "./response/representation.ts";
import type { Kubelets } from "./tunnel/kubelets.ts";
import type { WatchTracker } from "./verbs/watch-tracker.ts";

/** Shared by all requests of a server; immutable. */
export interface Api {
  readonly schema: SchemaRegistry;
  readonly stores: ObjectStores;
  readonly admission: Admission;
  readonly authenticator: Authenticator;
  readonly authorizer: Authorizer;
  readonly representation: Representation;
  readonly watches: WatchTracker;
  readonly watchMetrics: WatchMetrics;
  readonly tunnelMetrics: TunnelMetrics;
  readonly deprecatedApis: DeprecatedApis;
  /** Absent without a signing key: then there is no token subresource. */
  readonly tokens: ServiceAccountTokens | undefined;
  /** API aggregation. */
  readonly aggregator: Aggregator;
  /** Servers that requests are forwarded to. */
  readonly backends: BackendPool;
  readonly proxying: ProxySettings;
  readonly kubelets: Kubelets;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: Limits;
  readonly log: Log;
}
