/**
 * The part of a member that is the API server: object stores on a Kv, the API server (in this process, or in
 * workers of it), and the controllers. The same for a member with a built-in store, one on an external etcd,
 * and one inside a test's process.
 */

import { egressConnect, RemoteServers, type RunningApiServer, type TlsMaterial } from "@quorate/apiserver";
import { alwaysAllowAuthorizer, ServiceAccountTokens } from "@quorate/auth";
import type { Log } from "@quorate/base";
import { type Clock, type Random, startTimer } from "@quorate/base";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import {
  type AuthenticationInfo,
  type ControllerName,
  type ControllerSelection,
  type IdentityLeaseOptions,
  type Leadership,
  type RunningControllers,
  type SettleMs,
  startControllers,
} from "@quorate/controllers";
import type { builtinSchema } from "@quorate/kinds";
import { MetricsRegistry } from "@quorate/metrics/registry";
import type { Kv } from "@quorate/mvcc";
import type { CacheImage, ObjectStores } from "@quorate/registry";
import { kubernetesServiceAddress } from "@quorate/registry/service-address";
import { measureStore } from "../metrics/storage-metrics.ts";
import { measureWorkQueues } from "../metrics/work-queue-metrics.ts";
import type { WorkersPlan } from "../workers/workers-plan.ts";
import { type ApiServerDependencies, type ApiServerHandle, openApiServer, openStores } from "./api-server.ts";
import type { ApiServerSettings } from "./api-server-settings.ts";
import { storesOfControllers } from "./controller-accounts.ts";
import { ImportGuard } from "./import-guard.ts";
import { kubeletClientGroup } from "./kubelet-client-group.ts";
import { MasterLeases } from "./master-leases.ts";
import { openAdmission } from "./open-admission.ts";
import { openEncryptionOf } from "./open-encryption.ts";
import { servedSchema } from "./served-schema.ts";
import { StoreCompactor } from "./store-compactor.ts";

/** The settings of the built-in controllers. */
export interface ControllerSettings {
  readonly controllers?: ControllerSelection;
  /** The address in the `kubernetes` service's endpoints; absent: none. */
  readonly endpointAddress?: string;
  /** The port in those endpoints; absent: the one that the server listens on. */
  readonly advertisePort?: number;
  /** The node port of the `kubernetes` Service; absent or 0: none. */
  readonly kubernetesNodePort?: number;
  /** Between two compactions of the store's history; absent or 0: never. */
  readonly compactionIntervalMs?: number;
}

/** The dependencies and settings of the API server and its controllers. */
export interface ServeApiOptions extends ApiServerSettings, ControllerSettings {
  readonly kv: Kv;
  /** See ApiServerDependencies. */
  readonly overrides?: ApiServerDependencies["overrides"];
  /** See ObjectStoresOptions. */
  readonly image?: CacheImage;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** PEM of the CA of serving certificates, for kube-root-ca.crt. */
  readonly rootCertificate: string;
  /** `rootCertificate` is only the client CA, and did not issue the serving certificate. */
  readonly isRootCaGuessed?: boolean;
  /** Absent: no identity lease. */
  readonly identity?: Omit<IdentityLeaseOptions, "address">;
  /** How long it keeps serving, unready, before it stops. */
  readonly shutdownDelayMs?: number;
  readonly namespaceSettleMs: SettleMs;
  /** `delays` are the event loop delays of the API workers, in seconds, if there are workers. */
  readonly storeMetrics?: (delays?: readonly number[]) => Promise<string>;
  /** See ApiServerDependencies. */
  readonly members?: () => Promise<string>;
  /** See ApiServerDependencies. */
  readonly faults?: ApiServerDependencies["faults"];
  /** See ApiServerDependencies. */
  readonly endpoints?: ApiServerDependencies["endpoints"];
  /** Sets the verbosity of `log`; absent: it can't be changed. */
  readonly setVerbosity?: ApiServerDependencies["setVerbosity"];
  /** Serve from API worker processes; absent: from this process. */
  readonly workers?: WorkersPlan;
}

/** An API server with its controllers. */
export interface RunningApi {
  readonly server: RunningApiServer;
  readonly stores: ObjectStores;
  /** The served kinds and resources. */
  readonly schema: ReturnType<typeof builtinSchema>;
  /** Replaces the service account keys. */
  renewKeys(keys: ServiceAccountKeys): void;
  /** Replaces the CA bundle that is published in every namespace. */
  renewRootCertificate(bundle: string): void;
  /** Sets the log verbosity of all processes. */
  readonly setVerbosity: (verbosity: number) => void;
  /** Resolves once the bootstrap objects exist. */
  bootstrapped(): Promise<void>;
  stop(): Promise<void>;
}

/** Bound: how long the last writes of the controllers may take; there may be no quorum for them. */
const LAST_WRITES_MS = 2_000;
const DRAIN_MS = 5_000;

function within(work: Promise<unknown>, clock: Clock, limitMs: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(limitMs, resolve);
    void work.finally(() => {
      timer.cancel();
      resolve();
    });
  });
}

/**
 * The content of the ConfigMap extension-apiserver-authentication. The getters are read at every reconcile,
 * so that reloaded CAs are published.
 */
function authenticationInfo({ access }: ServeApiOptions, tls: () => TlsMaterial): AuthenticationInfo {
  const { requestHeader } = access?.authentication ?? {};
  return {
    get clientAuthority() {
      return tls().clientCa;
    },
    requestHeader: requestHeader && {
      ...requestHeader,
      get authority() {
        return tls().proxyCa ?? "";
      },
    },
  };
}

/** The dependencies of the controllers. */
interface ControllerDependencies {
  readonly stores: ObjectStores;
  readonly schema: ReturnType<typeof builtinSchema>;
  readonly port: number;
  readonly tls: () => TlsMaterial;
  readonly tokens: ServiceAccountTokens | undefined;
  readonly remote: RemoteServers;
  readonly leadership: Leadership;
  readonly metrics: MetricsRegistry;
  readonly storesOf: (controller: ControllerName) => ObjectStores;
}

function startBuiltinControllers(
  options: ServeApiOptions,
  dependencies: ControllerDependencies,
): RunningControllers {
  const { stores, schema, port, tls, tokens, remote, storesOf, leadership } = dependencies;
  const { clock, random, log, endpointAddress, identity } = options;
  return startControllers({
    stores,
    schema,
    clock,
    random,
    log,
    leadership,
    queueMetrics: measureWorkQueues(dependencies.metrics),
    bootstrap: {
      authentication: authenticationInfo(options, tls),
      serviceRanges: options.serviceRanges,
      serviceAddress: kubernetesServiceAddress(options.serviceRanges),
      securePort: port,
      nodePort: options.kubernetesNodePort,
    },
    rootCertificate: options.rootCertificate,
    isRootCaGuessed: options.isRootCaGuessed,
    kubeletClientGroup: kubeletClientGroup(options),
    signSecretToken: tokens && ((token) => tokens.issueForSecret(token)),
    identity:
      identity && schema.gates.isEnabled("APIServerIdentity")
        ? { ...identity, address: `${endpointAddress ?? options.listen.host}:${port}` }
        : undefined,
    endpoints: endpointAddress
      ? { leases: new MasterLeases(options.kv, options.keyPrefix), address: endpointAddress, port }
      : undefined,
    selection: options.controllers,
    remote,
    storesOf,
    namespaceSettleMs: options.namespaceSettleMs,
  });
}

async function openLocalOrWorkers(
  options: ServeApiOptions,
  dependencies: Pick<ApiServerDependencies, "stores" | "schema" | "encryption" | "metrics">,
): Promise<ApiServerHandle> {
  const { workers, storeMetrics, members, setVerbosity } = options;
  if (workers) {
    const { ApiWorkers } = await import("../workers/api-workers.ts");
    return ApiWorkers.start(options, workers, {
      setVerbosity,
      log: options.log,
      metrics: dependencies.metrics,
      storeMetrics,
      members,
    });
  }
  const { kv, clock, random, log, faults, endpoints } = options;
  const { stores, schema, encryption, metrics } = dependencies;
  return openApiServer(options, {
    kv,
    overrides: options.overrides,
    schema,
    stores,
    clock,
    random,
    log,
    encryption,
    metrics,
    storeMetrics,
    members,
    setVerbosity,
    faults,
    endpoints,
  });
}

/** Resolves once the port is open and the caches have loaded, which needs a quorum. */
export async function serveApi(options: ServeApiOptions): Promise<RunningApi> {
  const { kv, overrides = [], clock, random, log, keyPrefix } = options;
  const kvs = [kv, ...overrides.map((store) => store.kv)];
  const schema = await servedSchema(options);
  const metrics = new MetricsRegistry();
  const encryption = await openEncryptionOf(options, { kv, schema, clock, log, metrics });
  const imports = new ImportGuard({ kv, clock, log, keyPrefix });
  const stores = openStores(
    options,
    { kv, overrides, schema, clock, random, encryption, metrics, imports },
    options.image,
  );
  measureStore(metrics, { kvs, schema, stores });
  try {
    await stores.ready();
    await imports.open();
    const handle = await openLocalOrWorkers(options, { stores, schema, encryption, metrics });
    let { tls } = options;
    // Legacy tokens in Secrets never expire, so only local keys sign them, not an external signer.
    const keys = options.serviceAccounts?.signingSocket === undefined ? options.serviceAccounts : undefined;
    const tokens = keys && new ServiceAccountTokens({ ...keys, clock });
    const server: RunningApiServer = {
      ...handle.server,
      renewTls: (renewed) => {
        tls = renewed;
        handle.server.renewTls(renewed);
      },
    };
    const remote = new RemoteServers({
      stores,
      random,
      settings: options.proxying ?? {},
      connect: egressConnect(options.egress),
      proxyClient: () => tls.proxyClient,
    });
    // Built-in controllers are always authorized, so their admission chain needs no RBAC.
    const admitted = storesOfControllers(stores, () =>
      openAdmission(options, { stores, schema, clock, random, log }, { authorizer: alwaysAllowAuthorizer }),
    );
    const dependencies = {
      stores,
      schema,
      port: options.advertisePort ?? server.port,
      tls: () => tls,
      tokens,
      remote,
      metrics,
      storesOf: admitted.of,
      leadership: imports.suspend(options.leadership),
    };
    const controllers = startBuiltinControllers(options, dependencies);
    const bootstrapped = controllers.bootstrapped().then(() => handle.bootstrapDone());
    const intervalMs = options.compactionIntervalMs ?? 0;
    const isPaused = () => imports.isImporting;
    const compactors =
      intervalMs > 0
        ? kvs.map((one) => new StoreCompactor({ kv: one, clock, log, intervalMs, isPaused }))
        : [];
    return {
      server,
      stores,
      schema,
      renewKeys: (keys) => {
        tokens?.renewKeys(keys);
        handle.renewKeys(keys);
      },
      renewRootCertificate: (bundle) => controllers.renewRootCertificate(bundle),
      setVerbosity: (verbosity) => handle.setVerbosity(verbosity),
      bootstrapped: () => bootstrapped,
      stop: async () => {
        handle.markShuttingDown();
        for (const compactor of compactors) compactor.stop();
        const delayMs = options.shutdownDelayMs ?? 0;
        if (delayMs > 0) await new Promise<void>((resolve) => startTimer(delayMs, resolve));
        const drained = server.stop({ graceMs: DRAIN_MS + (options.limits?.watchTerminationMs ?? 0) });
        await within(controllers.stop(), clock, LAST_WRITES_MS);
        remote.close();
        await admitted.stop();
        await drained;
        imports.close();
        await stores.close();
        encryption?.close();
      },
    };
  } catch (error) {
    imports.close();
    await stores.close();
    encryption?.close();
    throw error;
  }
}
