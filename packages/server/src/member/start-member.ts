/**
 * Assembles one member: the replica in its thread, and the API server and controllers on its Kv. Files and
 * ports are checked before the replica starts, so that a failed start changes nothing.
 */

import { setTimeout as delay } from "node:timers/promises";
import { hasCode, SystemClock } from "@quorate/base";
import { findPkiFolder } from "@quorate/cluster-pki/pki-folder";
import { readCaBundle, readKeyPair } from "@quorate/cluster-pki/read-credentials";
import { noteLevel } from "@quorate/store-server/note-level";
import {
  type RunningReplica,
  type StartReplicaOptions,
  startReplica,
} from "@quorate/store-server/start-replica";
import { DEFAULT_ETCD_API, type EtcdApiSettings } from "@quorate/store-server/surface-settings";
import { placeSocket } from "../workers/workers-plan.ts";
import { LeaderWatch } from "./leader-watch.ts";
import {
  checkSecurePort,
  type MemberApi,
  type MemberCredentials,
  type MemberStore,
  readCredentials,
  SETTLE_MS,
  serveMemberApi,
  untilStoreResponds,
} from "./member-api.ts";
import { asLog, type Logger } from "./member-log.ts";
import type { MemberOptions } from "./member-options.ts";
import { settled, stopOpeningApi } from "./stop-opening-api.ts";
import { yieldLeadership } from "./yield-leadership.ts";

/**
 * The largest quota that etcd recommends. Its default of 2 GiB is too little for the 150,000 pods that
 * Kubernetes supports, with their history since the last compaction.
 */
const QUOTA_BYTES = 8 * 2 ** 30;

const LAST_WORD_MS = 2_000;

/** A member whose replica runs. */
export interface RunningMember {
  readonly leader: string | undefined;
  /** Resolves with the reason when the member can't go on; undefined after `stop`. */
  readonly ended: Promise<Error | undefined>;
  /** Resolves once it serves requests. */
  untilReady(): Promise<void>;
  stop(options?: { readonly transferLeadership?: boolean }): Promise<void>;
}

/** Callbacks for a member's events. */
export interface MemberHooks {
  readonly log: Logger;
  readonly leaderChanged: (leader: string | undefined) => void;
}

/** Options of the etcd API in the replica's thread, with etcd's limits. */
async function surfaceOf({ etcdClients, peers }: MemberOptions): Promise<EtcdApiSettings | undefined> {
  if (!etcdClients) return undefined;
  const { tls: tlsFiles, isCertificateRequired, listenUrls } = etcdClients;
  const { cert, key } = await readKeyPair(tlsFiles, ["--cert-file", "--key-file"]);
  const clientCa = await readCaBundle(tlsFiles.caFile, "--trusted-ca-file");
  return {
    ...DEFAULT_ETCD_API,
    listenUrls,
    tls: { cert, key, clientCa, requireClientCertificate: isCertificateRequired },
    tlsFiles,
    certificateNamesAreUsers: isCertificateRequired,
    electionMs: peers.electionMs,
  };
}

async function checkPeerCredentials({ peers }: MemberOptions): Promise<void> {
  if (!peers.tls) return;
  await readKeyPair(peers.tls, ["--peer-cert-file", "--peer-key-file"]);
  await readCaBundle(peers.tls.caFile, "--peer-trusted-ca-file");
}

async function openReplica(
  options: MemberOptions,
  log: Logger,
  leaders: LeaderWatch,
  { socket, reloadCertificates }: Pick<StartReplicaOptions, "socket" | "reloadCertificates">,
): Promise<RunningReplica> {
  const folder = findPkiFolder(options.name, options.peers.tls?.certFile);
  const { peers, etcdClients } = options;
  const surface = await surfaceOf(options);
  return startReplica({
    surface,
    advertiseClientUrls: etcdClients?.advertiseUrls,
    socket,
    dataDir: options.dataDirectory,
    name: options.name,
    initialCluster: peers.initialCluster,
    initialClusterState: peers.initialClusterState,
    initialClusterToken: peers.initialClusterToken,
    promoteWhenReady: peers.promoteWhenReady,
    listenPeerUrls: peers.listenUrls,
    peerTls: peers.tls,
    pki:
      folder === undefined
        ? undefined
        : { folder, requiredFlags: peers.requiredFlags ?? [], reachableUrl: peers.reachableUrl },
    reloadCertificates,
    heartbeatMs: peers.heartbeatMs,
    electionMs: peers.isElectionMeasured ? undefined : peers.electionMs,
    snapshotCount: options.snapshotCount,
    quotaBytes: options.quotaBytes ?? QUOTA_BYTES,
    backup: options.backup,
    note: (line) => log[noteLevel(line)]({ part: "replica" }, line),
    leaderChanged: (leader) => leaders.changed(leader),
  });
}

async function openApi(
  options: MemberOptions,
  credentials: MemberCredentials,
  replica: RunningReplica,
  leaders: LeaderWatch,
  log: Logger,
  { workers, overrides }: Pick<MemberStore, "workers" | "overrides">,
): Promise<MemberApi> {
  await untilStoreResponds(replica.kv, () => {
    if (leaders.leader === undefined) log.warn("no quorum yet: are the other members started?");
    else log.info(`catching up with the leader, ${leaders.leader}, before serving requests`);
  });
  await overrides?.untilResponding(replica.kv);
  const { members } = await replica.status();
  // Members may be added later.
  const isAlone = async () => (await replica.status().catch(() => undefined))?.members.length === 1;
  return serveMemberApi(options, credentials, log, {
    kv: replica.kv,
    leadership: leaders,
    namespaceSettleMs: async () => (!workers && (await isAlone()) ? 0 : SETTLE_MS),
    hasPeers: members.length > 1,
    workers,
    overrides,
    members: async () => (await import("./members-report.ts")).membersReport(options.peers),
    storeMetrics: async (delays) =>
      (await import("@quorate/store-server/store-metrics")).storeMetrics(await replica.status(), delays),
  });
}

/** Opens the member and begins to serve; it is ready once a quorum of members is there. */
export async function startMember(options: MemberOptions, hooks: MemberHooks): Promise<RunningMember> {
  const { log } = hooks;
  const credentials = await readCredentials(options);
  await checkPeerCredentials(options);
  await checkSecurePort(options);
  const overrides =
    options.storeOverrides && (await (await import("./override-stores.ts")).openOverrideStores(options, log));
  const leaders = new LeaderWatch((leader) => {
    log.info({ leader }, leader === undefined ? "no leader is known" : `${leader} leads`);
    hooks.leaderChanged(leader);
  });
  const socket = options.apiWorkers > 1 ? placeSocket(options.dataDirectory) : undefined;
  const givenUp = new AbortController();
  const replicaOpening = openReplica(options, log, leaders, {
    socket,
    reloadCertificates: async () => (await opening).reloadCertificates(),
  });
  // While the replica opens in its thread, this one loads the API server's code.
  const [replica] = await Promise.all([replicaOpening, import("./serve-api.ts")]);
  const [memberId, clusterId] = [replica.id.toString(16), replica.clusterId.toString(16)];
  log.info({ memberId, clusterId }, "the replica runs");
  await leaders.follow(replica);
  const workers = socket && { socket, signal: givenUp.signal };
  const opening: Promise<MemberApi> = openApi(options, credentials, replica, leaders, log, {
    workers,
    overrides,
  });
  const yielding = yieldLeadership(replica, new SystemClock(), asLog(log));
  opening.then(yielding.cancel, yielding.cancel);
  const failedToOpen = new Promise<Error>((resolve) => {
    opening.catch((error: Error) => resolve(error));
  });
  const serverEnded = opening.then(
    (api) => api.server.ended,
    () => new Promise<undefined>(() => {}),
  );
  return {
    get leader() {
      return leaders.leader;
    },
    // The replica's error takes precedence over errors that it causes.
    ended: Promise.race([
      replica.exited,
      ...(overrides ? [overrides.failed] : []),
      failedToOpen.then(async (error) => reasonOf(replica, error)),
      serverEnded.then((error) => error ?? replica.exited),
    ]),
    untilReady: async () => {
      await (await opening).bootstrapped();
    },
    stop: async (stopOptions) => {
      yielding.cancel();
      await stopOpeningApi(opening, givenUp);
      await overrides?.close();
      await replica.stop(stopOptions);
    },
  };
}

/** Why the API server failed to start: the replica's error, if that was the cause. */
async function reasonOf(replica: RunningReplica, error: Error): Promise<Error> {
  // Its store ends a moment before its thread has reported why.
  const isEnding = hasCode(error, "STOPPED");
  const reported = isEnding ? delay(LAST_WORD_MS, undefined, { ref: false }) : settled();
  return (await Promise.race([replica.exited, reported])) ?? error;
}
