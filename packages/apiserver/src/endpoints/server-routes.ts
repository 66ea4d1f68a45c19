/**
 * All fixed routes of a server. Loaded with the first request for one of them, since neither requests for
 * resources nor startup need koa.
 */
import type { MetricsRegistry } from "@quorate/metrics/registry";
import { MergedDiscovery } from "../aggregation/merged-discovery.ts";
import { RemoteOpenApi } from "../aggregation/remote-openapi.ts";
import type { Api } from "../api.ts";
import type { ApiServerOptions, HealthCheck } from "../api-server-options.ts";
import type { ClientActivity } from "../chain/activity-filter.ts";
import type { FlowView } from "../flow/flow-view.ts";
import type { HealthMetrics } from "../metrics/health-metrics.ts";
import type { RequestRecord } from "../timing/request-record.ts";
import { addActivity } from "./activity-route.ts";
import { addDebug } from "./debug-routes.ts";
import { DiscoveryRoutes } from "./discovery-routes.ts";
import { FixedRoutes } from "./fixed-routes.ts";
import { addFlows } from "./flow-routes.ts";
import { HealthRoutes } from "./health-routes.ts";
import { addHostEndpoints } from "./host-routes.ts";
import { addLogs } from "./logs-routes.ts";
import { addMetrics, type MetricsSources } from "./metrics-routes.ts";
import { OpenApiRoutes } from "./openapi-routes.ts";
import { addOpenId } from "./openid-routes.ts";
import { addRequests } from "./request-routes.ts";
import { addRoot } from "./root-route.ts";
import { addVersion } from "./version-route.ts";
import { addZPages } from "./z-page-routes.ts";

/** The dependencies of the routes. */
export interface ServedThings {
  readonly options: ApiServerOptions;
  readonly api: Api;
  readonly registry: MetricsRegistry;
  readonly healthMetrics: HealthMetrics;
  /** Resets the metrics of all processes. */
  readonly resetMetrics: MetricsSources["reset"];
  readonly startedAtMs: number;
  readonly readiness: HealthCheck;
  /** Absent where APF is off. */
  readonly collectFlows: (() => Promise<readonly FlowView[]>) | undefined;
  readonly collectRequests: () => Promise<readonly RequestRecord[]>;
  readonly collectActivity: () => Promise<readonly ClientActivity[]>;
  /** The host:port advertised to clients. */
  readonly address: () => string;
}

/** The paths for operators that every server has, which `/statusz` lists. */
const STATUS_PATHS = ["/healthz", "/livez", "/metrics", "/readyz", "/version"];

/** The application with every route. */
export function serverRoutes(served: ServedThings): FixedRoutes {
  const { options, api, registry, readiness, collectFlows, collectRequests, address } = served;
  const merged = new MergedDiscovery(options.schema, api.aggregator, options.clock);
  const discovery = new DiscoveryRoutes(options.schema, api.representation, merged, address);
  const { healthMetrics, resetMetrics: reset, startedAtMs } = served;
  const { isProfiling = true, logsDirectory, flags = {} } = options.diagnostics ?? {};
  const checks = allChecks(options.healthChecks ?? [], readiness);
  const health = new HealthRoutes(options.clock, api.log, healthMetrics, checks);
  return new FixedRoutes((router) => {
    discovery.add(router);
    health.add(router);
    new OpenApiRoutes(options.schema, new RemoteOpenApi(api.aggregator, options.clock)).add(router);
    addVersion(router, api.schema.gates.version);
    if (options.tokens !== undefined) addOpenId(router, options.tokens, address);
    const registries = { metrics: registry, slis: healthMetrics.registry };
    addMetrics(router, { ...options, registries, reset, log: api.log });
    if (isProfiling) addDebug(router, options.setVerbosity);
    if (logsDirectory !== undefined) addLogs(router, logsDirectory);
    const paths = [...STATUS_PATHS, ...(logsDirectory === undefined ? [] : ["/logs"])];
    addZPages(router, api, { startedAtMs, flags, paths });
    if (collectFlows) addFlows(router, collectFlows);
    addRequests(router, collectRequests);
    addActivity(router, served.collectActivity);
    addRoot(router, () => [...discovery.paths(), ...health.paths()]);
    // Added after the root route, so that it does not list them.
    addHostEndpoints(router, options.endpoints ?? [], api.limits.bodyBytesMax);
  });
}

/** A host's check of the same name runs together with ours. */
function allChecks(given: readonly HealthCheck[], own: HealthCheck): HealthCheck[] {
  const same = given.find(({ name }) => name === own.name);
  if (same === undefined) return [...given, own];
  const both: HealthCheck = {
    ...own,
    check: () => {
      own.check();
      return same.check();
    },
  };
  return given.map((check) => (check === same ? both : check));
}
