/**
 * The front door of a member in this process: who is let in, who may do what, admission, probes. The same for
 * a member that serves from one process and for each of the workers of one that serves from several.
 */

import {
  type ClientActivity,
  type FaultSource,
  type FlowView,
  type HostEndpoint,
  type HostMetrics,
  type RequestRecord,
  type RunningApiServer,
  startApiServer,
} from "@quorate/apiserver";
import { openAudit } from "@quorate/audit";
import {
  DEFAULT_AUTHORIZATION,
  FollowedReferences,
  FollowedRoles,
  NodeAuthorizer,
  OpenPaths,
  openAuthorization,
  openServiceAccountTokens,
  RbacAuthorizer,
} from "@quorate/auth";
import type { Clock, Log, Random } from "@quorate/base";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import type { RunningEncryption } from "@quorate/encryption";
import type { builtinSchema } from "@quorate/kinds";
import type { Kv } from "@quorate/mvcc";
import { type CacheImage, ObjectLookup, type ObjectStores, openObjectStores } from "@quorate/registry";
import { ConfiguredWebhooks, convertByWebhook } from "@quorate/webhook";
import { authorizationSource } from "../flags/authorization-flags.ts";
import type { FrontDoorSettings } from "./front-door-settings.ts";
import { type DoorState, healthChecks } from "./health-checks.ts";
import type { ImportGuard } from "./import-guard.ts";
import { openAdmission, serviceRouteOf } from "./open-admission.ts";
import { openAuthenticationOf } from "./open-authentication.ts";

/** What a front door stands on. */
export interface FrontDoorGround {
  readonly kv: Kv;
  readonly schema: ReturnType<typeof builtinSchema>;
  readonly stores: ObjectStores;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Absent: values lie in the store as they are. */
  readonly encryption?: RunningEncryption | undefined;
  /** What parts of this process measure that are older than its server. */
  readonly metrics: HostMetrics;
  /** Prometheus text that `/metrics` appends to its own. */
  readonly storeMetrics?: () => Promise<string>;
  /** Prometheus text of all processes, which `/metrics` answers instead. */
  readonly collectMetrics?: () => Promise<string>;
  /** The members and how they are, as JSON. */
  readonly members?: () => Promise<string>;
  /** See ApiServerOptions. */
  readonly faults?: FaultSource;
  /** Beside those of the live page. */
  readonly endpoints?: readonly HostEndpoint[];
  /** Flow control of all processes. */
  readonly collectFlows?: () => Promise<readonly FlowView[]>;
  /** Slow requests of all processes. */
  readonly collectRequests?: () => Promise<readonly RequestRecord[]>;
  /** Writers and watchers of all processes. */
  readonly collectActivity?: () => Promise<readonly ClientActivity[]>;
}

/** An open port, by whatever process serves it. */
export interface FrontDoor {
  readonly server: RunningApiServer;
  /** Takes other keys for the tokens of service accounts. */
  renewKeys(keys: ServiceAccountKeys): void;
  /** A fresh cluster's objects are there: it may be ready. */
  bootstrapDone(): void;
  /** It is about to stop: it is not ready any more. */
  stopComing(): void;
}

/** The object stores that a front door of these settings serves. */
export function openStores(
  settings: FrontDoorSettings,
  ground: Pick<FrontDoorGround, "kv" | "schema" | "clock" | "random" | "encryption"> & {
    readonly imports: ImportGuard;
  },
  image?: CacheImage,
): ObjectStores {
  const { keyPrefix, eventTtlSeconds, serviceRanges, nodePorts } = settings;
  const { schema, clock, random, encryption } = ground;
  const stores: ObjectStores = openObjectStores({
    kv: encryption?.kv ?? ground.kv,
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
    requireWritable: ground.imports.requireWritable,
  });
  const webhooks = new ConfiguredWebhooks(new ObjectLookup(stores), serviceRouteOf(settings, stores, random));
  return stores;
}

/** Resolves once the port is open. The stores are ready. */
export async function openFrontDoor(
  settings: FrontDoorSettings,
  ground: FrontDoorGround,
): Promise<FrontDoor> {
  const { kv, schema, stores, clock, random, log, encryption, metrics } = ground;
  const { storeMetrics, collectMetrics, collectFlows, collectRequests, members } = ground;
  const state: DoorState = { isBootstrapped: false, isStopping: false };
  const roles = new FollowedRoles(stores, clock, log);
  const rbac = new RbacAuthorizer(roles);
  const references = new FollowedReferences(stores, clock, log);
  const authorizer = openAuthorization(settings.access?.authorization ?? DEFAULT_AUTHORIZATION, {
    clock,
    log,
    meter: metrics.meter,
    serverId: settings.serverId ?? "",
    rbac,
    node: new NodeAuthorizer(references),
    ...authorizationSource(settings.access?.authorization),
  });
  const audit = settings.access?.audit && openAudit(settings.access.audit, clock, log, metrics.meter);
  const tracer =
    settings.tracing &&
    (await import("../tracing/open-tracing.ts")).openTracing(settings.tracing, settings.serverId ?? "", log);
  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => {
    known.close();
    tokens?.close();
    roles.stop();
    references.stop();
    admission.stop?.();
    authorizer.close();
    closed ??= Promise.all([audit?.close(), tracer?.close()]).then(() => undefined);
    return closed;
  };
  await roles.ready();
  const admission = await openAdmission(settings, ground, { authorizer, rbac });
  const authentication = settings.access?.authentication ?? {};
  const { requestHeader } = authentication;
  const tokens =
    settings.serviceAccounts && (await openServiceAccountTokens({ ...settings.serviceAccounts, clock }, log));
  const known = await openAuthenticationOf(settings, { stores, clock, log, tokens }, metrics);
  const page = settings.servesPage ? await import("../page/page-endpoints.ts") : undefined;
  const ofPage = page?.pageEndpoints({ stores, clock, members }) ?? [];
  const server = await startApiServer({
    ...settings,
    schema,
    stores,
    authenticator: known.authenticator,
    requestHeaders: requestHeader,
    tokens,
    audit: audit?.audit,
    authorizer: page ? new OpenPaths(page.OPEN_PAGE_PATHS, authorizer) : authorizer,
    endpoints: [...ofPage, ...(ground.endpoints ?? [])],
    admission,
    clock,
    random,
    log,
    healthChecks: healthChecks(kv, stores, state, encryption?.checks),
    metrics,
    extraMetrics: storeMetrics,
    collectMetrics,
    collectFlows,
    collectRequests,
    collectActivity: ground.collectActivity,
    tracer,
    faults: ground.faults,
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
    bootstrapDone: () => {
      state.isBootstrapped = true;
    },
    stopComing: () => {
      state.isStopping = true;
    },
  };
}
