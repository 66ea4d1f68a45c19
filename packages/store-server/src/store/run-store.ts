/**
 * Runs `quorate store`: reads settings from flags, environment or file, starts one member with its etcd API
 * on the main thread (nothing else runs here), logs in etcd's format, and shuts down on a signal.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { databaseOf } from "@quorate/backup/etcd-traces";
import { CodedError, hasCode } from "@quorate/base";
import { logConnectionLimits } from "@quorate/base/connection-budget";
import type { EtcdApi } from "@quorate/etcd-api";
import { failureLine } from "@quorate/host/failure-line";
import { keepCompiledCode } from "@quorate/host/keep-compiled-code";
import { notifySystemd } from "@quorate/host/service-manager";
import { isAtTerminal } from "@quorate/host/terminal";
import { tuneEngine } from "@quorate/host/tune-engine";
import { untilPublished } from "@quorate/replica";
import { noteLevel } from "../replica/note-level.ts";
import { openReplica, type ReplicaHooks } from "../replica/open-replica.ts";
import type { OpenReplica } from "../replica/replica-control.ts";
import { stageOf } from "./feature-gates.ts";
import { openEtcdApi } from "./open-etcd-api.ts";
import { logSlowCall, logStart } from "./start-lines.ts";
import { refuse, type StoreConfig } from "./store-config.ts";
import type { StoreLog } from "./store-log.ts";
import { readStoreSettings, type StoreSettings } from "./store-settings.ts";

/** The shutdown grace period for in-flight requests: etcd's default request timeout. */
const GRACE_MS = 7_000;
/** Bound: the cleanup after a fatal error. */
const CLEANUP_MS = 1_000;
/** Bound: a store that can't stop cleanly within this time is terminated. */
const STOP_MS = 20_000;
const FAILED = 1;
/** As in etcd: a member connected for less than this is not active for the strict reconfig check. */
const HEALTH_INTERVAL_MS = 5_000;

/** A store that runs. */
interface RunningStore {
  readonly open: OpenReplica;
  readonly api: EtcdApi;
}

/** Runs until a signal or a failure; resolves never, the process ends. */
export async function runStore(args: readonly string[]): Promise<void> {
  const found = await readStoreSettings(args, process.env);
  if (typeof found === "number") {
    process.exitCode = found;
    return;
  }
  const { config, log } = found;
  logConnectionLimits((message) => log.warn(message));
  // A partly updated state must not keep running.
  process.on("uncaughtException", (error) => {
    log.fatal("unexpected failure", { error: failureLine(error), stacktrace: error.stack });
    process.exit(FAILED);
  });
  const failed = Promise.withResolvers<Error>();
  const stopping = untilSignal();
  const asked = new AbortController();
  void stopping.then(() => asked.abort());
  let store: RunningStore;
  try {
    store = await start(config, found, log, { failed: failed.resolve, stopping: asked.signal });
  } catch (error) {
    log.fatal("discovery failed", { error: failureLine(error) });
    process.exit(FAILED);
  }
  // Node would write it on exit, but termination by a signal skips that.
  keepCompiledCode();
  tuneEngine("store");
  const why = await Promise.race([stopping, failed.promise]);
  if (why instanceof Error) await endFailed(store, why, log);
  else await endBySignal(store, why, config, log);
}

async function start(
  config: StoreConfig,
  { peerTls, clientTls, renewPeerTls, renewClientTls, jwt }: StoreSettings,
  log: StoreLog,
  hooks: Pick<ReplicaHooks, "failed" | "stopping">,
): Promise<RunningStore> {
  const { initialCluster, initialClusterToken } = await clusterOf(config, log);
  const open = await openReplica(
    {
      dataDir: config.dataDir,
      walDir: config.walDir,
      name: config.name,
      initialCluster,
      initialClusterState: config.initialClusterState,
      initialClusterToken,
      listenPeerUrls: config.listenPeerUrls,
      advertisePeerUrls: config.advertisePeerUrls,
      advertiseClientUrls: config.advertiseClientUrls,
      peerCertificates: peerTls,
      heartbeatMs: config.heartbeatMs,
      electionMs: config.isElectionMeasured ? undefined : config.electionMs,
      snapshotCount: config.snapshotCount,
      catchUpEntries: config.catchUpEntries,
      strictReconfigCheck: config.strictReconfigCheck,
      fastLeaseRenewal: config.features.FastLeaseKeepAlive === true,
      healthIntervalMs: HEALTH_INTERVAL_MS,
      progressNotifyMs: config.progressNotifyMs > 0 ? config.progressNotifyMs : undefined,
      forceNewCluster: config.forceNewCluster,
      autoCompaction: config.autoCompaction,
      backup: config.backup,
      corruptCheckMs: config.corruptCheckMs,
      initialCorruptCheck: config.initialCorruptCheck,
      cachesRecords: true,
      quotaBytes: config.quotaBytes < 0 ? Number.MAX_SAFE_INTEGER : config.quotaBytes,
    },
    { note: (line) => logNote(line, log), renewPeerTls, ...hooks },
  );
  const ready = untilPublished(open.replica);
  try {
    const api = await openEtcdApi(
      open.replica,
      {
        listenUrls: config.listenClientUrls,
        listenHttpUrls: config.listenClientHttpUrls,
        listenMetricsUrls: config.listenMetricsUrls,
        tls: clientTls,
        certificateNamesAreUsers: config.clientTls.clientCertAuth,
        jwt,
        extensiveMetrics: config.extensiveMetrics,
        features: Object.entries(config.features).map(([name, isOn]) => ({
          name,
          stage: stageOf(name),
          isOn,
        })),
        tokenTtlSeconds: config.authTokenTtlSeconds,
        bcryptCost: config.bcryptCost,
        txnOpsMax: config.txnOpsMax,
        requestBytesMax: config.requestBytesMax,
        concurrentStreamsMax: config.concurrentStreamsMax,
        keepAliveIntervalMs: config.keepAliveIntervalMs,
        keepAliveTimeoutMs: config.keepAliveTimeoutMs,
        electionMs: config.electionMs,
        learnersMax: config.learnersMax,
        gateway: config.gateway,
        httpAccess: config.httpAccess,
      },
      ready,
      {
        renewTls: renewClientTls,
        slowCalls: { thresholdMs: config.warningUnaryMs, tell: (call) => logSlowCall(call, log) },
        rejected: (remote, error) =>
          log.warn("rejected connection on client endpoint", { "remote-addr": remote, error }),
      },
    );
    logStart(open, api, config, log);
    void ready.then(() => {
      logReady(api, log);
      return notifySystemd("READY=1");
    });
    return { open, api };
  } catch (error) {
    await open.stop();
    throw error;
  }
}

/** The initial cluster from the flags or, for a member without data, from the discovery service. */
async function clusterOf(
  config: StoreConfig,
  log: StoreLog,
): Promise<{ readonly initialCluster: string; readonly initialClusterToken: string }> {
  const { discovery, dataDir, name, advertisePeerUrls, initialCluster, initialClusterToken } = config;
  const isKnown = existsSync(join(dataDir, "member.json")) || existsSync(databaseOf(dataDir));
  // Safety: ignoring it would make each member a cluster of its own.
  if (config.unusableDiscovery && !isKnown) refuse(config.unusableDiscovery);
  if (!discovery || isKnown) return { initialCluster, initialClusterToken };
  const { discoverCluster, readDiscovery } = await import("./discovery.ts");
  const own = { name, peerUrls: advertisePeerUrls };
  const note = (line: string): void => log.info(line, { endpoints: discovery.endpoints });
  const found = await discoverCluster(await readDiscovery(discovery), own, note);
  return { initialCluster: found, initialClusterToken: discovery.token };
}

/** Logs a message of the replica. */
function logNote(line: string, log: StoreLog): void {
  const caller = "quorate/replica";
  // Compat: etcd's log message for rejected peers, which operators search for.
  if (line.startsWith("a peer connection"))
    log.warn("rejected connection on peer endpoint", { caller, error: line });
  else log[noteLevel(line)](line, { caller });
}

function logReady(api: EtcdApi, log: StoreLog): void {
  log.info("ready to serve client requests");
  for (const url of api.urls) {
    const address = url.replace(/^[a-z]+:\/\//, "");
    if (/^(https|unixs):/.test(url)) {
      log.info("serving client traffic securely", { traffic: "grpc+http", address });
    } else {
      log.info("serving client traffic insecurely; this is strongly discouraged!", {
        traffic: "grpc+http",
        address,
      });
    }
  }
}

/** Resolves with the first shutdown signal; a second one exits at once. */
function untilSignal(): Promise<NodeJS.Signals> {
  if (!isAtTerminal) process.on("SIGHUP", () => {});
  return new Promise((resolve) => {
    let isStopping = false;
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      process.on(signal, () => {
        if (isStopping) process.exit(FAILED);
        isStopping = true;
        resolve(signal);
      });
    }
  });
}

const SIGNAL_NAMES: Readonly<Partial<Record<NodeJS.Signals, string>>> = {
  SIGINT: "interrupt",
  SIGTERM: "terminated",
};

async function endBySignal(
  { open, api }: RunningStore,
  signal: NodeJS.Signals,
  config: StoreConfig,
  log: StoreLog,
): Promise<void> {
  setTimeout(() => process.exit(FAILED), STOP_MS).unref();
  const about = {
    name: config.name,
    "data-dir": config.dataDir,
    "advertise-peer-urls": config.advertisePeerUrls,
    "advertise-client-urls": config.advertiseClientUrls,
  };
  log.info("received signal; shutting down", { signal: SIGNAL_NAMES[signal] });
  log.info("closing etcd server", about);
  await api.close(GRACE_MS);
  await open.stop({ transferLeadership: true });
  log.info("closed etcd server", about);
  // The first process of a container is not ended by a signal that it has no handler for.
  if (process.pid === 1) process.exit(0);
  // As in etcd, the parent process sees termination by the signal.
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}

async function endFailed({ open, api }: RunningStore, error: Error, log: StoreLog): Promise<never> {
  const isRemoved = hasCode(error, "MEMBER_REMOVED");
  const code = error instanceof CodedError ? error.code : "INTERNAL";
  if (isRemoved)
    log.warn("server error", { error: "the member has been permanently removed from the cluster" });
  else log.fatal("the member stopped on a fatal error", { error: failureLine(error), code });
  if (isRemoved) log.warn("data-dir used by this member must be removed");
  await Promise.race([api.close(0).then(() => open.stop()), delay(CLEANUP_MS)]);
  process.exit(isRemoved ? 0 : FAILED);
}
