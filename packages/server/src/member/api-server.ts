/**
 * Assembles the API server of this process: authentication, authorization, admission, audit and health
 * checks. Used by a single-process member and by each API worker.
 */

import {
  type AccessSettings,
  type ApiServerOptions,
  type ClientActivity,
  type FaultSource,
  type FlowView,
  type HostEndpoint,
  type RequestRecord,
  type RunningApiServer,
  type SetVerbosity,
  startApiServer,
} from "@quorate/apiserver";
import { openAudit } from "@quorate/audit";
import {
  DEFAULT_AUTHORIZATION,
  NodeAuthorizer,
  NodeReferenceInformer,
  OpenPaths,
  openAuthorization,
  openServiceAccountTokens,
  RbacAuthorizer,
  RevocationInformer,
  RoleInformer,
} from "@quorate/auth";
import { CERTIFICATE_RECORDS } from "@quorate/auth/certificate-records";
import type { Clock, Log, Random } from "@quorate/base";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import { readPem } from "@quorate/cluster-pki/read-pem";
import type { RunningEncryption } from "@quorate/encryption";
import type { builtinSchema } from "@quorate/kinds";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { Kv } from "@quorate/mvcc";
import {
  type CacheImage,
  ObjectLookup,
  type ObjectStores,
  openObjectStores,
  type StoreOverride,
} from "@quorate/registry";
import { ConfiguredWebhooks, convertByWebhook } from "@quorate/webhook";
import { authorizationSource } from "../flags/authorization-flags.ts";
import { reportFeatureGates } from "../metrics/feature-metrics.ts";
import { addProcessWideMetrics } from "../metrics/process-wide-metrics.ts";
import { measureCaches, measureWrites } from "../metrics/storage-metrics.ts";
import type { ApiServerSettings } from "./api-server-settings.ts";
import { type ApiServerState, healthChecks } from "./health-checks.ts";
import type { ImportGuard } from "./import-guard.ts";
import { openAdmission, serviceRouteOf } from "./open-admission.ts";
import { openAuthenticationOf } from "./open-authentication.ts";

/** The dependencies of an API server. */
export interface ApiServerDependencies {
  readonly kv: Kv;
  /** The stores of --etcd-servers-overrides, unencrypted like `kv`. */
  readonly overrides?: readonly StoreOverride[] | undefined;
  readonly schema: ReturnType<typeof builtinSchema>;
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Absent: values are stored unencrypted. */
  readonly encryption?: RunningEncryption | undefined;
  /** Metrics of the parts of this process that start before the server. */
  readonly metrics: MetricsRegistry;
  /** Prometheus text that `/metrics` appends to its own. */
  readonly storeMetrics?: () => Promise<string>;
  /** Prometheus text of all processes, which `/metrics` returns instead. */
  readonly collectMetrics?: ApiServerOptions["collectMetrics"];
  /** Resets the metrics of all processes. */
  readonly resetMetrics?: ApiServerOptions["resetMetrics"];
  /** Sets the log verbosity of all processes; absent: it can't be changed. */
  readonly setVerbosity?: SetVerbosity;
  /** The status of all members, as JSON. */
  readonly members?: () => Promise<string>;
  /** See ApiServerOptions. */
  readonly faults?: FaultSource;
  /** Extra endpoints, in addition to those of the live page. */
  readonly endpoints?: readonly HostEndpoint[];
  /** The APF state of all processes. */
  readonly collectFlows?: () => Promise<readonly FlowView[]>;
  /** Slow requests of all processes. */
  readonly collectRequests?: () => Promise<readonly RequestRecord[]>;
  /** Writers and watchers of all processes. */
  readonly collectActivity?: () => Promise<readonly ClientActivity[]>;
  /** Called after the reload of a configuration file with the part of the settings that has changed. */
  readonly reloaded?: (access: AccessSettings) => void;
}

/** A listening API server, in this process or in workers. */
export interface ApiServerHandle {
  readonly server: RunningApiServer;
  /** Replaces the service account keys. */
  renewKeys(keys: ServiceAccountKeys): void;
  /** Sets the log verbosity of all its processes. */
  setVerbosity(verbosity: number): void;
  /** The bootstrap objects exist, so /readyz may pass. */
  bootstrapDone(): void;
  /** Makes /readyz fail before a shutdown. */
  markShuttingDown(): void;
}

/** The object stores that an API server of these settings serves. */
export function openStores(
  settings: ApiServerSettings,
  dependencies: Pick<
    ApiServerDependencies,
    "kv" | "overrides" | "schema" | "clock" | "random" | "encryption" | "metrics"
  > & {
    readonly imports: ImportGuard;
  },
  image?: CacheImage,
): ObjectStores {
  const { keyPrefix, eventTtlSeconds, serviceRanges, nodePorts } = settings;
  const { schema, clock, random, encryption, metrics } = dependencies;
  const stores: ObjectStores = openObjectStores({
    kv: encryption?.kv ?? dependencies.kv,
    overrides: dependencies.overrides?.map((store) => ({ ...store, ...encryption?.encrypt(store.kv) })),
    image,
    schema,
    clock,
    random,
    root: keyPrefix,
    eventTtlSeconds,
    serviceCidrs: serviceRanges.split(","),
    nodePorts,
    convert: (request) => convertByWebhook(webhooks, request),
    isStale: encryption?.isStale,
    requireWritable: dependencies.imports.requireWritable,
    observeWrites: measureWrites(metrics),
  });
  measureCaches(metrics, stores);
  reportFeatureGates(metrics, schema.gates);
  addProcessWideMetrics(metrics);
  const webhooks = new ConfiguredWebhooks(new ObjectLookup(stores), serviceRouteOf(settings, stores, random));
  return stores;
}

/** Tells `quorate undo` which resources share their revisions. */
function overrideEndpoints({ overriddenResources }: ApiServerSettings): HostEndpoint[] {
  if (!overriddenResources) return [];
  const response = { type: "application/json", body: JSON.stringify(overriddenResources) };
  return [{ method: "get", path: "/store-overrides", serve: () => response }];
}

/** Resolves once the port is open. The stores are ready. */
export async function openApiServer(
  settings: ApiServerSettings,
  dependencies: ApiServerDependencies,
): Promise<ApiServerHandle> {
  const { kv, schema, stores, clock, random, log, encryption, metrics } = dependencies;
  const { storeMetrics, collectMetrics, collectFlows, collectRequests, members } = dependencies;
  const state: ApiServerState = { isBootstrapped: false, isStopping: false };
  const observeOutdatedApi = settings.deprecatedApiLog
    ? await (await import("./deprecated-api-log.ts")).openDeprecatedApiLog(
        settings.deprecatedApiLog,
        schema,
        log,
      )
    : undefined;
  const roles = new RoleInformer(stores, clock, log);
  const revocations = new RevocationInformer(stores, clock, log);
  const rbac = new RbacAuthorizer(roles);
  const references = new NodeReferenceInformer(stores, clock, log);
  const authorizer = openAuthorization(settings.access?.authorization ?? DEFAULT_AUTHORIZATION, {
    clock,
    log,
    meter: metrics,
    serverId: settings.serverId ?? "",
    rbac,
    node: new NodeAuthorizer(references, schema.gates),
    showsNames: schema.gates.hasChange("AuthorizerNamesInReasons"),
    ...authorizationSource(settings.access?.authorization),
    reloaded: (authorization) => dependencies.reloaded?.({ authorization }),
  });
  const audit = settings.access?.audit && openAudit(settings.access.audit, clock, log, metrics);
  const tracer =
    settings.tracing &&
    (await import("../tracing/open-tracing.ts")).openTracing(settings.tracing, settings.serverId ?? "", log);
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => {
    authenticators.close();
    tokens?.close();
    roles.stop();
    revocations.stop();
    references.stop();
    admission.stop?.();
    authorizer.close();
    closed ??= Promise.all([audit?.close(), tracer?.close()]).then(() => undefined);
    return closed;
  };
  // Safety: the port opens only after the revocations are known.
  await Promise.all([roles.ready(), revocations.ready()]);
  const admission = await openAdmission(settings, dependencies, { authorizer, rbac });
  const authentication = settings.access?.authentication ?? {};
  const { requestHeader } = authentication;
  const tokens =
    settings.serviceAccounts && (await openServiceAccountTokens({ ...settings.serviceAccounts, clock }, log));
  const authenticators = await openAuthenticationOf(
    settings,
    {
      stores,
      clock,
      log,
      tokens,
      reloaded: (jwt) => dependencies.reloaded?.({ authentication: { ...authentication, jwt } }),
    },
    metrics,
  );
  const page = settings.servesPage ? await import("../page/page-endpoints.ts") : undefined;
  const pageEndpoints = page?.pageEndpoints({ stores, clock, members }) ?? [];
  const revocationStatus: HostEndpoint = {
    method: "get",
    path: CERTIFICATE_RECORDS.statusPath,
    serve: async () => {
      const storeCas: Record<string, string> = {};
      for (const [flag, file] of Object.entries(settings.storeCaFiles ?? {})) {
        storeCas[flag] = await readPem(file, flag);
      }
      return { type: "application/json", body: JSON.stringify({ revision: revocations.revision, storeCas }) };
    },
  };
  const server = await startApiServer({
    listen: settings.listen,
    tls: settings.tls,
    rules: settings.rules,
    limits: settings.limits,
    externalHost: settings.externalHost,
    diagnostics: settings.diagnostics,
    proxying: settings.proxying,
    egress: settings.egress,
    kubelets: settings.kubelets,
    schema,
    stores,
    authenticator: authenticators.authenticator,
    revocations,
    requestHeaders: requestHeader,
    tokens,
    audit: audit?.audit,
    authorizer: page ? new OpenPaths(page.OPEN_PAGE_PATHS, authorizer) : authorizer,
    endpoints: [
      ...pageEndpoints,
      ...overrideEndpoints(settings),
      revocationStatus,
      ...(dependencies.endpoints ?? []),
    ],
    admission,
    clock,
    random,
    log,
    healthChecks: healthChecks({ kv, overrides: dependencies.overrides }, stores, state, encryption?.checks),
    metrics,
    extraMetrics: storeMetrics,
    collectMetrics,
    resetMetrics: dependencies.resetMetrics,
    setVerbosity: dependencies.setVerbosity,
    collectFlows,
    collectRequests,
    collectActivity: dependencies.collectActivity,
    tracer,
    observeOutdatedApi,
    faults: dependencies.faults,
  }).catch((error: unknown) => {
    void close();
    throw error;
  });
  void server.ended.then(close);
  return {
    server: {
      ...server,
      stop: async (how) => {
        await server.stop(how);
        await close();
      },
    },
    renewKeys: (keys) => tokens?.renewKeys(keys),
    setVerbosity: (verbosity) => void dependencies.setVerbosity?.(verbosity),
    bootstrapDone: () => {
      state.isBootstrapped = true;
    },
    markShuttingDown: () => {
      state.isStopping = true;
    },
  };
}
