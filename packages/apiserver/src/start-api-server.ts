/** Starts the API server: one HTTPS port, one filter chain, and every resource of the schema. */

import { isIPv6 } from "node:net";
import { type Log, silent } from "@quorate/base";
import { logConnectionLimits } from "@quorate/base/connection-budget";
import type { RequestStream } from "@quorate/http2";
import { MetricsRegistry } from "@quorate/metrics/registry";
import { Aggregator } from "./aggregation/aggregator.ts";
import { measureApiServices } from "./aggregation/api-service-metrics.ts";
import { ApiServices } from "./aggregation/api-services.ts";
import { type ProxyClient, RemoteClient } from "./aggregation/remote-client.ts";
import type { Api } from "./api.ts";
import type { ApiServerOptions, RunningApiServer } from "./api-server-options.ts";
import { ActivityFilter } from "./chain/activity-filter.ts";
import { defaultChain } from "./chain/default-chain.ts";
import { InFlightFilter } from "./chain/in-flight-filter.ts";
import { StoreOutageFilter } from "./chain/store-outage-filter.ts";
import { ConnectionCertificates } from "./connection/connection-certificates.ts";
import { ConnectionTimes } from "./connection/connection-times.ts";
import { SecureListener } from "./connection/secure-listener.ts";
import type { MetricsSet } from "./diagnostics/diagnostics-settings.ts";
import { egressConnect } from "./egress/egress-connect.ts";
import { Exchange } from "./exchange.ts";
import { flowView } from "./flow/flow-view.ts";
import { startFlows } from "./flow/start-flows.ts";
import { DEFAULT_LIMITS, type Limits } from "./limits.ts";
import { addBuildInfo } from "./metrics/build-info.ts";
import { DeprecatedApis } from "./metrics/deprecated-apis.ts";
import { HealthMetrics } from "./metrics/health-metrics.ts";
import { TunnelMetrics } from "./metrics/tunnel-metrics.ts";
import { WatchMetrics } from "./metrics/watch-metrics.ts";
import { BackendPool, type Connect } from "./proxy/backend-pool.ts";
import { Representation } from "./response/representation.ts";
import { ServerLifecycle } from "./server-lifecycle.ts";
import { RequestRecords } from "./timing/request-records.ts";
import { connectThroughKubelets } from "./tunnel/connect-through-kubelets.ts";
import { DEFAULT_KUBELET_SETTINGS } from "./tunnel/kubelet-settings.ts";
import { dial, Kubelets } from "./tunnel/kubelets.ts";
import { WatchTracker } from "./verbs/watch-tracker.ts";

/** The dial timeout for pods. */
const DIAL_MS = 30_000;

/** Resolves once the port is open. Rejects with the listener's error, for example EADDRINUSE. */
export async function startApiServer(options: ApiServerOptions): Promise<RunningApiServer> {
  const limits: Limits = { ...DEFAULT_LIMITS, ...options.limits };
  const log = options.log ?? silent;
  const { clock } = options;
  const registry = options.metrics ?? new MetricsRegistry();
  registry.addProcessMetrics();
  addBuildInfo(registry, options.schema.gates.version);
  const disabled = registry.counter("disabled_metrics_total", "Metrics that --disabled-metrics names", "max");
  disabled.child({}).value = options.diagnostics?.metricsFilter?.disabled.length ?? 0;
  let { tls } = options;
  const services = new ApiServices(options.stores, clock, log);
  measureApiServices(registry, services);
  const api = makeApi({ options, limits, log, registry, services, proxyClient: () => tls.proxyClient });
  options.admission.measure?.(registry);
  options.authenticator.measure?.(registry);
  const inFlight = new InFlightFilter(clock, api.schema, limits.shutdownSendsRetryAfter);
  const lifecycle = new ServerLifecycle(clock, inFlight, api.watches, limits);
  const healthMetrics = new HealthMetrics();
  const registries = { metrics: registry, slis: healthMetrics.registry };
  const resetMetrics = (set: MetricsSet): void => {
    registries[set].resetCounts();
    if (set === "metrics") api.deprecatedApis.reset();
  };
  const startedAtMs = options.diagnostics?.startedAtMs ?? clock.wallMs();
  let address = "";
  const loadRoutes = async () => {
    const { serverRoutes } = await import("./endpoints/server-routes.ts");
    const { readiness } = lifecycle;
    const collected = { collectFlows, collectRequests, collectActivity };
    const metrics = { registry, healthMetrics, resetMetrics: options.resetMetrics ?? resetMetrics };
    return serverRoutes({
      options,
      api,
      readiness,
      startedAtMs,
      ...metrics,
      ...collected,
      address: () => address,
    });
  };
  const records = new RequestRecords();
  const requests = () => records.all();
  const collectRequests = options.collectRequests ?? (() => Promise.resolve(requests()));
  const activity = new ActivityFilter(clock);
  const collectActivity = options.collectActivity ?? (() => Promise.resolve(activity.look()));
  const connections = new ConnectionTimes(clock);
  const outage = new StoreOutageFilter(api, connections);
  const certificates = new ConnectionCertificates(options.tls, clock, options.revocations);
  const flows = await startFlows({ stores: options.stores, clock, log, registry, limits });
  const ownFlows = () => flows && flowView(flows.control, clock);
  const collectFlows =
    flows && (options.collectFlows ?? (() => Promise.resolve([flowView(flows.control, clock)])));
  const chain = await defaultChain(options, {
    ...{ api, registry, flows, loadRoutes },
    ...{ inFlight, outage, activity, records, connections, certificates },
  });
  const read = options.schema.gates.isEnabled("CBORServingAndStorage")
    ? await cborReader(limits)
    : (request: RequestStream) => request;
  const serve = (request: RequestStream, waitedMs?: number) =>
    void chain.run(new Exchange(read(request), clock, waitedMs));
  const { rules = {} } = options;
  const warn = (message: string) => log("warn", message);
  logConnectionLimits(warn);
  const listener = new SecureListener(options.tls, limits, serve, { times: connections, rules, warn });
  await services.ready();
  const port = await listener.listen(options.listen.host, options.listen.port).catch((error: unknown) => {
    flows?.stop();
    throw error;
  });
  address = withPort(options.externalHost ?? options.listen.host, port);
  const running = lifecycle.run(listener, options.listen.host, port);
  const probing = outage.startProbing();
  void running.ended.then(() => {
    probing.stop();
    flows?.stop();
    services.stop();
    api.backends.close();
    api.kubelets.close();
  });
  return {
    ...running,
    renewTls: (renewed) => {
      tls = renewed;
      listener.renew(tls);
      certificates.renew(tls);
      api.kubelets.renew(tls.kubelet ?? {});
    },
    metrics: (set = "metrics") => registries[set].getMetricsAsJSON(),
    resetMetrics,
    flows: ownFlows,
    requests,
    activity: () => activity.look(),
  };
}

/** A host that names a port keeps it. */
function withPort(host: string, port: number): string {
  if (isIPv6(host)) return `[${host}]:${port}`;
  return /:\d+$/.test(host) ? host : `${host}:${port}`;
}

/** Loaded only if the feature gate is on. */
async function cborReader({ bodyBytesMax }: Limits): Promise<(request: RequestStream) => RequestStream> {
  const { translated } = await import("./cbor/cbor-request.ts");
  return (request) => translated(request, bodyBytesMax);
}

interface ApiDependencies {
  readonly services: ApiServices;
  readonly proxyClient: () => ProxyClient | undefined;
  readonly options: ApiServerOptions;
  readonly limits: Limits;
  readonly log: Log;
  readonly registry: MetricsRegistry;
}

function makeApi({ options, limits, log, registry, services, proxyClient }: ApiDependencies): Api {
  const { schema, stores, admission, authorizer, clock, random, proxying: settings = {} } = options;
  const watches = new WatchTracker(clock);
  const egress = egressConnect(options.egress);
  const reached = { ...DEFAULT_KUBELET_SETTINGS, ...options.kubelets };
  const kubelets = new Kubelets(stores, reached, options.tls.kubelet ?? {}, egress);
  const direct: Connect = egress ?? ((host, port) => dial(host, port, DIAL_MS));
  const inside = settings.throughKubelets ? connectThroughKubelets(stores, kubelets, direct) : egress;
  const backends = new BackendPool(options.connect ?? inside);
  const client = new RemoteClient({ stores, random, backends, settings, proxyClient });
  return {
    schema,
    stores,
    admission,
    authorizer,
    authenticator: options.authenticator,
    tokens: options.tokens,
    representation: new Representation(schema, clock, limits.gzipThresholdBytes),
    watches,
    watchMetrics: new WatchMetrics(registry),
    tunnelMetrics: new TunnelMetrics(registry),
    deprecatedApis: new DeprecatedApis(registry, options.observeOutdatedApi),
    aggregator: new Aggregator({ services, client, watches, settings }),
    backends,
    proxying: settings,
    kubelets,
    clock,
    random,
    limits,
    log,
  };
}
