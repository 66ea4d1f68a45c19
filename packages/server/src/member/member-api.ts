/**
 * Starts the API server from MemberOptions and reloads its certificates. Shared by members with a built-in
 * store and with an external etcd.
 */
import { hostname } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import type { KubeletTls, TlsMaterial } from "@quorate/apiserver";
import { hasCode, SystemClock, systemRandom } from "@quorate/base";
import {
  isSignedBy,
  readCaBundle,
  readKeyPair,
  readNamedKeyPair,
  readProxyCaBundle,
  readServiceAccountKeys,
  type ServiceAccountKeys,
} from "@quorate/cluster-pki/read-credentials";
import { RenewedFiles } from "@quorate/cluster-pki/renewed-files";
import { identityLeaseName, type Leadership, type SettleMs } from "@quorate/controllers";
import { checkPortFree } from "@quorate/host/port-probe";
import type { Kv } from "@quorate/mvcc";
import type { StoreOverride } from "@quorate/registry";
import type { SharedOverride, WorkersPlan } from "../workers/workers-plan.ts";
import { asLog, type Logger, levelOfVerbosity } from "./member-log.ts";
import type { KubeletFiles, MemberOptions } from "./member-options.ts";
import type { RunningApi } from "./serve-api.ts";

/** How long other members and API workers may still see a deleted namespace as active. */
export const SETTLE_MS = 1_000;
/** How long the store may take to respond before a warning is logged. */
const NOTE_MS = 5_000;
const BARRIER_TIMEOUT_MS = 2_000;
const PAUSE_MS = 20;

/** The certificates, keys and CA bundles of a member, as PEM. */
export interface MemberCredentials {
  readonly tls: TlsMaterial;
  readonly rootCertificate: string;
  readonly serviceAccountKeys: ServiceAccountKeys;
}

/** A member's connections to the stores of --etcd-servers-overrides. */
export interface OverrideConnections {
  readonly stores: readonly StoreOverride[];
  /** Empty without API workers. */
  readonly shared: readonly SharedOverride[];
  /** Resolves with the reason when the member can't go on with one of them. */
  readonly failed: Promise<Error>;
  /** Waits for each store, and warns of objects in `main` that the overrides hide. */
  untilResponding(main: Kv): Promise<void>;
  close(): Promise<void>;
}

/** The store that a member's API server runs on. */
export interface MemberStore {
  readonly kv: Kv;
  /** The stores of --etcd-servers-overrides. */
  readonly overrides?: OverrideConnections;
  readonly leadership: Leadership;
  readonly namespaceSettleMs: SettleMs;
  /** See ServingRules. */
  readonly hasPeers?: boolean;
  readonly storeMetrics?: (delays?: readonly number[]) => Promise<string>;
  /** See ApiServerDependencies. */
  readonly members?: () => Promise<string>;
  /** How the API's processes reach the store; absent: it is served from this one. */
  readonly workers?: Pick<WorkersPlan, "socket" | "signal">;
}

/** Throws CERTIFICATE_INVALID naming flag, file and fix. */
export async function readCredentials({ files, apiServer }: MemberOptions): Promise<MemberCredentials> {
  const { namedServing, rootCaFile, proxyClient, tokenKeys } = files;
  const serving = await readKeyPair(files.serving, ["--tls-cert-file", "--tls-private-key-file"]);
  const clientCa = await readCaBundle(files.clientCaFile, "--client-ca-file");
  const requestHeader = apiServer.access?.authentication?.requestHeader;
  return {
    tls: {
      ...serving,
      named: namedServing.length > 0 ? await Promise.all(namedServing.map(readNamedKeyPair)) : undefined,
      clientCa,
      proxyCa: requestHeader && (await readProxyCaBundle(requestHeader, clientCa)),
      proxyClient:
        proxyClient &&
        (await readKeyPair(proxyClient, ["--proxy-client-cert-file", "--proxy-client-key-file"])),
      kubelet: await readKubeletTls(files.kubelets),
    },
    rootCertificate: rootCaFile ? await readCaBundle(rootCaFile, "--root-ca-file") : clientCa,
    serviceAccountKeys: tokenKeys
      ? await readServiceAccountKeys(tokenKeys)
      : { signingKey: "", otherKeys: [] },
  };
}

async function readKubeletTls({ client, caFile }: KubeletFiles): Promise<KubeletTls> {
  const flags = ["--kubelet-client-certificate", "--kubelet-client-key"] as const;
  return {
    ...(client && (await readKeyPair(client, flags))),
    ca: caFile ? await readCaBundle(caFile, "--kubelet-certificate-authority") : undefined,
  };
}

/** Rejects if the API's port is in use, unless it may be shared. */
export async function checkSecurePort({ apiServer: { listen, rules } }: MemberOptions): Promise<void> {
  if (!rules?.sharesPort) await checkPortFree(listen.host, listen.port, "--secure-port");
}

/** Waits for the store, calling `late` where that takes long. Rejects only where the store has ended. */
export async function untilStoreResponds(kv: Kv, late: () => void): Promise<void> {
  const note = setTimeout(late, NOTE_MS);
  try {
    for (;;) {
      try {
        await kv.barrier({ timeoutMs: BARRIER_TIMEOUT_MS });
        return;
      } catch (error) {
        if (hasCode(error, "STOPPED")) throw error;
        // A store that fails at once must not starve the event loop, which delivers the cause.
        await delay(PAUSE_MS);
      }
    }
  } finally {
    clearTimeout(note);
  }
}

/** The API server of a member. */
export interface MemberApi extends RunningApi {
  /** Reloads the files now. Throws CERTIFICATE_INVALID if they can't be used. */
  reloadCertificates(): Promise<void>;
}

/** Resolves once the port is open and the caches have loaded. */
export async function serveMemberApi(
  options: MemberOptions,
  credentials: MemberCredentials,
  log: Logger,
  store: MemberStore,
): Promise<MemberApi> {
  const { serveApi } = await import("./serve-api.ts");
  const clock = new SystemClock();
  const say = asLog(log);
  const { workers, overrides } = store;
  // Read at each start of a worker, since the level may have changed.
  const logging = () => ({ level: log.level, member: options.name, format: options.logFormat });
  const setVerbosity = (verbosity: number): void => {
    log.level = levelOfVerbosity(verbosity);
  };
  const api = await serveApi({
    ...options.apiServer,
    ...options.controllers,
    rules: { ...options.apiServer.rules, hasPeers: store.hasPeers === true },
    kv: store.kv,
    overrides: overrides?.stores,
    overriddenResources: options.storeOverrides?.map(({ resources }) => resources),
    leadership: store.leadership,
    namespaceSettleMs: store.namespaceSettleMs,
    storeMetrics: store.storeMetrics,
    members: store.members,
    workers: workers && { ...workers, count: options.apiWorkers, log: logging, overrides: overrides?.shared },
    clock,
    random: systemRandom(),
    log: say,
    setVerbosity,
    tls: credentials.tls,
    rootCertificate: credentials.rootCertificate,
    isRootCaGuessed:
      !options.files.rootCaFile && !isSignedBy(credentials.tls.cert, credentials.rootCertificate),
    serviceAccounts: { ...credentials.serviceAccountKeys, ...options.tokenIssuer },
    serverId: identityLeaseName(identityOf(options)),
    identity: { hostname: hostname(), identity: identityOf(options) },
    shutdownDelayMs: options.shutdownDelayMs,
  });
  const { debugSocketPath } = options;
  const debugSocket =
    debugSocketPath === undefined
      ? undefined
      : await (await import("@quorate/apiserver/debug-socket")).openDebugSocket(
          debugSocketPath,
          api.setVerbosity,
        );
  const apply = ({ tls, serviceAccountKeys, rootCertificate }: MemberCredentials): void => {
    api.renewKeys(serviceAccountKeys);
    api.server.renewTls(tls);
    api.renewRootCertificate(rootCertificate);
  };
  const read = () => readCredentials(options);
  const reload = new RenewedFiles({ log: say, read, current: credentials }).poll(clock, apply);
  return {
    ...api,
    reloadCertificates: async () => apply(await read()),
    stop: () => {
      reload.stop();
      debugSocket?.close();
      return api.stop();
    },
  };
}

/** A name that is unique on the machine and in the cluster. */
export function identityOf({ name }: MemberOptions): string {
  return name === "default" ? hostname() : `${hostname()}/${name}`;
}
