/**
 * The filters that every request passes, outermost first: kube-apiserver's DefaultBuildHandlerChain, with its
 * name beside each filter that it has too. Nothing is revealed before authentication, and no body is read
 * before authorization. WithCacheControl and WithWarningRecorder are part of Exchange.
 */
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { Api } from "../api.ts";
import type { ApiServerOptions } from "../api-server-options.ts";
import type { ConnectionCertificates } from "../connection/connection-certificates.ts";
import type { ConnectionTimes } from "../connection/connection-times.ts";
import { ResourceDispatcher } from "../dispatch/resource-dispatcher.ts";
import type { FixedRoutes } from "../endpoints/fixed-routes.ts";
import type { RunningFlows } from "../flow/start-flows.ts";
import { AuthenticationMetrics } from "../metrics/authentication-metrics.ts";
import { RequestMetrics } from "../metrics/request-metrics.ts";
import type { RequestRecords } from "../timing/request-records.ts";
import type { ActivityFilter } from "./activity-filter.ts";
import { AuditFilter, FailedAuthenticationAuditFilter } from "./audit-filter.ts";
import { auditIdFilter } from "./audit-id-filter.ts";
import { AuthenticationFilter } from "./authentication-filter.ts";
import { AuthorizationFilter } from "./authorization-filter.ts";
import { bandwidthFilter } from "./bandwidth-filter.ts";
import { DeadlineFilter } from "./deadline-filter.ts";
import { DispatchFilter } from "./dispatch-filter.ts";
import { FaultFilter } from "./fault-filter.ts";
import { GoawayFilter } from "./goaway-filter.ts";
import { HandlerChain } from "./handler-chain.ts";
import { ImpersonationFilter } from "./impersonation-filter.ts";
import type { InFlightFilter } from "./in-flight-filter.ts";
import { LeaseBatchFilter } from "./lease-batch-filter.ts";
import { MaxInFlightFilter } from "./max-in-flight-filter.ts";
import { MetricsFilter } from "./metrics-filter.ts";
import { PanicGuard } from "./panic-guard.ts";
import { PriorityAndFairnessFilter } from "./priority-and-fairness-filter.ts";
import { RequestInfoFilter } from "./request-info-filter.ts";
import { StaleCacheFilter } from "./stale-cache-filter.ts";
import type { StoreOutageFilter } from "./store-outage-filter.ts";
import { TimingFilter } from "./timing-filter.ts";
import { transportSecurityFilter } from "./transport-security-filter.ts";
import { WritePaceFilter } from "./write-pace-filter.ts";

/** What the filters share with the rest of the server. */
export interface ChainDependencies {
  readonly api: Api;
  readonly registry: MetricsRegistry;
  /** Absent if API Priority and Fairness is off. */
  readonly flows: RunningFlows | undefined;
  readonly loadRoutes: () => Promise<FixedRoutes>;
  readonly inFlight: InFlightFilter;
  readonly outage: StoreOutageFilter;
  readonly activity: ActivityFilter;
  readonly records: RequestRecords;
  readonly connections: ConnectionTimes;
  readonly certificates: ConnectionCertificates;
}

/** A filter whose feature is off is left out; the CORS and tracing modules are then not even loaded. */
export async function defaultChain(
  options: ApiServerOptions,
  shared: ChainDependencies,
): Promise<HandlerChain> {
  const { api, registry, flows, records, connections, certificates } = shared;
  const { clock, limits, log, authenticator, authorizer } = api;
  const { audit, tracer, faults, requestHeaders } = options;
  const { corsOrigins, transportSecurity } = options.rules ?? {};
  const cors = corsOrigins && (await import("./cors-filter.ts"));
  const tracing = tracer && (await import("./tracing-filter.ts"));
  const requestMetrics = new RequestMetrics(registry, clock);
  const metrics = new AuthenticationMetrics(registry);
  const openPaths = new Set(options.endpoints?.filter(({ isOpen }) => isOpen).map(({ path }) => path));
  const authentication = { authenticator, certificates, metrics, clock, log, requestHeaders, openPaths };
  const guard = new PanicGuard(log, api.schema); // WithPanicRecovery, around all filters
  const filters = [
    new RequestInfoFilter(options.schema), // WithRequestInfo
    auditIdFilter, // WithAuditInit
    new TimingFilter({ records, clock, connections, slowMs: limits.slowRequestMs }), // WithLatencyTrackers
    new MetricsFilter(requestMetrics),
    shared.inFlight, // WithWaitGroup, WithTimeoutForNonLongRunningRequests
    limits.goawayChance > 0 && new GoawayFilter(limits.goawayChance, api.random), // WithProbabilisticGoaway
    new DeadlineFilter(clock, limits.requestTimeoutMs), // WithRequestDeadline
    !!transportSecurity && transportSecurityFilter(transportSecurity), // WithHSTS
    cors && new cors.CorsFilter(corsOrigins), // WithCORS
    audit && new FailedAuthenticationAuditFilter(audit, clock), // WithFailedAuthenticationAudit
    new AuthenticationFilter(authentication), // WithAuthentication
    tracing && new tracing.TracingFilter(tracer, { clock, connections }), // WithTracing
    audit && new AuditFilter(audit, clock), // WithAudit
    new StaleCacheFilter(options.stores),
    shared.outage, // Before authorization, whose stale roles may be what denies a client.
    new ImpersonationFilter(authorizer, options.schema.gates), // WithConstrainedImpersonation
    new LeaseBatchFilter(clock),
    flows // WithPriorityAndFairness, or else WithMaxInFlightLimit
      ? new PriorityAndFairnessFilter({ ...options, ...flows, requestTimeoutMs: limits.requestTimeoutMs })
      : new MaxInFlightFilter(limits.readingInFlightMax, limits.mutatingInFlightMax),
    new WritePaceFilter(clock),
    new AuthorizationFilter(authorizer), // WithAuthorization
    limits.tunnelBytesPerSecond > 0 && bandwidthFilter(limits.tunnelBytesPerSecond),
    faults && new FaultFilter(faults, clock),
    shared.activity,
    new DispatchFilter(api.aggregator, new ResourceDispatcher(api), shared.loadRoutes),
  ].filter((filter) => !!filter);
  return new HandlerChain(guard, filters);
}
