/**
 * The part of a member that is the API server: object stores on a Kv, the front door (in this process, or in
 * workers of it), and the controllers. The same for a member on its own store, one on an external etcd, and
 * one inside a test's process.
 */

import {
  egressConnect,
  HostMetrics,
  RemoteServers,
  type RunningApiServer,
  type TlsMaterial,
} from "@quorate/apiserver";
import { alwaysAllowAuthorizer, ServiceAccountTokens } from "@quorate/auth";
import type { Log } from "@quorate/base";
import { type Clock, type Random, startTimer } from "@quorate/base";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import {
  type AuthenticationInfo,
  type ControllerName,
  type IdentityLeaseOptions,
  type Leadership,
  type RunningControllers,
  startControllers,
} from "@quorate/controllers";
import type { builtinSchema } from "@quorate/kinds";
import type { Kv } from "@quorate/mvcc";
import type { CacheImage, ObjectStores } from "@quorate/registry";
import { kubernetesServiceAddress } from "@quorate/registry/service-address";
import type { WorkersPlan } from "../workers/workers-plan.ts";
import { storesOfControllers } from "./controller-accounts.ts";
import { type FrontDoor, type FrontDoorGround, openFrontDoor, openStores } from "./front-door.ts";
import type { FrontDoorSettings } from "./front-door-settings.ts";
import { ImportGuard } from "./import-guard.ts";
import { kubeletClientGroup } from "./kubelet-client-group.ts";
import { MasterLeases } from "./master-leases.ts";
import { openAdmission } from "./open-admission.ts";
import { openEncryptionOf } from "./open-encryption.ts";
import { servedSchema } from "./served-schema.ts";
import { StoreCompactor } from "./store-compactor.ts";

/** How the loops beside the front door behave. */
export interface LoopSettings {
  readonly controllers?: ReadonlySet<ControllerName>;
  /** The address in the `kubernetes` service's endpoints; absent: none. */
  readonly endpointAddress?: string;
  /** A port of every node that leads to the `kubernetes` service; absent or 0: none. */
  readonly kubernetesNodePort?: number;
  /** Between two compactions of the store's history; absent or 0: never. */
  readonly compactionIntervalMs?: number;
}

/** What the API server stands on, and how it behaves. */
export interface ServeApiOptions extends FrontDoorSettings, LoopSettings {
  readonly kv: Kv;
  /** See ObjectStoresOptions. */
  readonly image?: CacheImage;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** PEM of the authority of serving certificates, for kube-root-ca.crt. */
  readonly rootCertificate: string;
  /** Absent: no identity lease. */
  readonly identity?: Omit<IdentityLeaseOptions, "address">;
  /** How long it serves on, unready, before it stops. */
  readonly shutdownDelayMs?: number;
  readonly namespaceSettleMs: number;
  /** `delays` of the event loops that serve the API, in seconds, where those are other processes'. */
  readonly storeMetrics?: (delays?: readonly number[]) => Promise<string>;
  /** See FrontDoorGround. */
  readonly members?: () => Promise<string>;
  /** See FrontDoorGround. */
  readonly faults?: FrontDoorGround["faults"];
  /** See FrontDoorGround. */
  readonly endpoints?: FrontDoorGround["endpoints"];
  /** Serve from processes of their own; absent: from this one. */
  readonly workers?: WorkersPlan;
}

/** An API server with its controllers. */
export interface RunningApi {
  readonly server: RunningApiServer;
  readonly stores: ObjectStores;
  /** Takes other keys for the tokens of service accounts. */
  renewKeys(keys: ServiceAccountKeys): void;
  /** Resolves once a fresh cluster's objects are there. */
  bootstrapped(): Promise<void>;
  stop(): Promise<void>;
}

/** Bound: how long the last writes of the controllers may take, which no quorum may be there for. */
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
 * What extension API servers are told of how clients are known. It is asked for with every look at the
 * ConfigMap, so that renewed authorities get there.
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

/** What the loops work with beside the options. */
interface LoopGround {
  readonly stores: ObjectStores;
  readonly schema: ReturnType<typeof builtinSchema>;
  readonly port: number;
  readonly tls: () => TlsMaterial;
  readonly tokens: ServiceAccountTokens | undefined;
  readonly remote: RemoteServers;
  readonly storesOf: (controller: ControllerName) => ObjectStores;
}

function startLoops(options: ServeApiOptions, ground: LoopGround): RunningControllers {
  const { stores, schema, port, tls, tokens, remote, storesOf } = ground;
  const { clock, random, log, leadership, endpointAddress, identity } = options;
  return startControllers({
    stores,
    schema,
    clock,
    random,
    log,
    leadership,
    bootstrap: {
      authentication: authenticationInfo(options, tls),
      serviceRanges: options.serviceRanges,
      serviceAddress: kubernetesServiceAddress(options.serviceRanges),
      securePort: port,
      nodePort: options.kubernetesNodePort,
    },
    rootCertificate: options.rootCertificate,
    kubeletClientGroup: kubeletClientGroup(options),
    signSecretToken: tokens && ((token) => tokens.issueForSecret(token)),
    identity: identity && { ...identity, address: `${endpointAddress ?? options.listen.host}:${port}` },
    endpoints: endpointAddress
      ? { leases: new MasterLeases(options.kv, options.keyPrefix), address: endpointAddress, port }
      : undefined,
    enabled: options.controllers,
    remote,
    storesOf,
    namespaceSettleMs: options.namespaceSettleMs,
  });
}

async function openDoor(
  options: ServeApiOptions,
  ground: Pick<FrontDoorGround, "stores" | "schema" | "encryption" | "metrics">,
): Promise<FrontDoor> {
  const { workers, storeMetrics, members } = options;
  if (workers) {
    const { ApiWorkers } = await import("../workers/api-workers.ts");
    return ApiWorkers.start(options, workers, { log: options.log, storeMetrics, members });
  }
  return openFrontDoor(options, { ...options, ...ground });
}

/** Resolves once the port is open and the caches have loaded, which needs a quorum. */
export async function serveApi(options: ServeApiOptions): Promise<RunningApi> {
  const { kv, clock, log } = options;
  const schema = servedSchema(options.runtimeConfig);
  const metrics = new HostMetrics();
  const encryption = await openEncryptionOf(options, { ...options, schema, metrics });
  const imports = new ImportGuard(options);
  const stores = openStores(options, { ...options, schema, encryption, imports }, options.image);
  try {
    await stores.ready();
    await imports.open();
    const door = await openDoor(options, { stores, schema, encryption, metrics });
    let { tls } = options;
    // Tokens that lie in secrets never end: only keys of our own sign them.
    const keys = options.serviceAccounts?.signingSocket === undefined ? options.serviceAccounts : undefined;
    const tokens = keys && new ServiceAccountTokens({ ...keys, clock });
    const server: RunningApiServer = {
      ...door.server,
      renewTls: (renewed) => {
        tls = renewed;
        door.server.renewTls(renewed);
      },
    };
    const remote = new RemoteServers({
      stores,
      random: options.random,
      settings: options.proxying ?? {},
      connect: egressConnect(options.egress),
      proxyClient: () => tls.proxyClient,
    });
    // What these loops may do is not in question: there are no roles to ask.
    const admitted = storesOfControllers(stores, () =>
      openAdmission(options, { ...options, stores, schema }, { authorizer: alwaysAllowAuthorizer }),
    );
    const ground = {
      stores,
      schema,
      port: server.port,
      tls: () => tls,
      tokens,
      remote,
      storesOf: admitted.of,
    };
    const loops = startLoops({ ...options, leadership: imports.suspend(options.leadership) }, ground);
    const bootstrapped = loops.bootstrapped().then(() => door.bootstrapDone());
    const intervalMs = options.compactionIntervalMs ?? 0;
    const compactor =
      intervalMs > 0
        ? new StoreCompactor({ kv, clock, log, intervalMs, isPaused: () => imports.isImporting })
        : undefined;
    return {
      server,
      stores,
      renewKeys: (keys) => {
        tokens?.renewKeys(keys);
        door.renewKeys(keys);
      },
      bootstrapped: () => bootstrapped,
      stop: async () => {
        door.stopComing();
        compactor?.stop();
        const delayMs = options.shutdownDelayMs ?? 0;
        if (delayMs > 0) await new Promise<void>((resolve) => startTimer(delayMs, resolve));
        const drained = server.stop({ graceMs: DRAIN_MS });
        await within(loops.stop(), clock, LAST_WRITES_MS);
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
