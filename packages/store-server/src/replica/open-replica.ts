/**
 * Assembles a member from data directory, peer transport and replica. The only place that knows both the disk
 * and the replica package. Runs in the replica's worker thread, or in process for tests.
 */
import { existsSync, statSync } from "node:fs";
import type { Socket } from "node:net";
import { CodedError, SystemClock, systemRandom } from "@quorate/base";
import { readTls } from "@quorate/cluster-pki/read-pem";
import { logOfLines, RenewedFiles } from "@quorate/cluster-pki/renewed-files";
import { diskSpaceOf, fileDamaged } from "@quorate/disk";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import {
  fetchClusterDescription,
  type MemberAttributes,
  memberIdOf,
  type Peer,
  type PeerTls,
  parseInitialCluster,
  parsePeerUrl,
  Replica,
  SocketPeerTransport,
  storeOptionsOf,
  turnScheduler,
} from "@quorate/replica";
import { handleAdminRequest } from "./handle-admin-request.ts";
import { identifyMember, type MemberIdentity } from "./member-identity.ts";
import { openDirectory } from "./open-directory.ts";
import { openState, withRestartAdvice } from "./open-state.ts";
import { PeerListeners } from "./peer-listeners.ts";
import { notePeerUrlChange } from "./peer-url-change.ts";
import { PeersFile } from "./peers-file.ts";
import type { OpenReplica } from "./replica-control.ts";
import type { ReplicaSettings } from "./replica-settings.ts";

/** Callbacks from an open replica to its owner. */
export interface ReplicaHooks {
  /** Logs one line. */
  readonly note: (line: string) => void;
  /** Called on every leader change; 0n if there is no known leader. */
  readonly leaderChanged?: (leader: bigint) => void;
  /** See ReplicaOptions. */
  readonly publishRevision?: (revision: number | undefined) => void;
  /** See ReplicaOptions. */
  readonly hasOneClient?: boolean;
  /** Reloads `peerCertificates`: resolves with the new ones if they have changed. Never rejects. */
  readonly renewPeerTls?: () => Promise<PeerTls | undefined>;
  /** Resolves once the API server uses the certificate files as they are now. */
  readonly reloadCertificates?: () => Promise<void>;
  /** Aborted on shutdown: a start that waits for other members gives up. */
  readonly stopping?: AbortSignal;
  /** Reports a fatal error. */
  readonly failed: (error: Error) => void;
}

interface Plan {
  readonly peerUrls: readonly string[];
  readonly initial: readonly MemberAttributes[];
  readonly tls: PeerTls | undefined;
}

const TOKEN = "etcd-cluster";
const SNAPSHOT_COUNT = 10_000;
const RECORD_CACHE_BYTES = 64 * 1024 * 1024;
const LOG_BYTES_MAX = 32 * 1024 * 1024;

/** The members of --initial-cluster, with their IDs in a new cluster. Throws INVALID_INITIAL_CLUSTER. */
function initialMembersOf(settings: ReplicaSettings): readonly MemberAttributes[] {
  const token = settings.initialClusterToken ?? TOKEN;
  return parseInitialCluster(settings.initialCluster).map(({ name, peerUrls }) => ({
    id: memberIdOf(peerUrls, token),
    name,
    peerUrls,
    clientUrls: [],
  }));
}

async function planOf(settings: ReplicaSettings, isKnown: boolean): Promise<Plan> {
  const { peerCertificates, peerTls } = settings;
  const tls = peerCertificates ?? (peerTls && (await readTls(peerTls, "peer-")));
  const { advertisePeerUrls } = settings;
  // Compat: the bootstrap flags are ignored once the member has data.
  if (isKnown && advertisePeerUrls) return { peerUrls: advertisePeerUrls, initial: [], tls };
  const initial = initialMembersOf(settings);
  const own = initial.find((member) => member.name === settings.name);
  if (!own) {
    const message = `--initial-cluster ${settings.initialCluster} does not name this member, ${settings.name}`;
    throw new CodedError("INVALID_INITIAL_CLUSTER", message);
  }
  return { peerUrls: own.peerUrls, initial, tls };
}

/** Bound: a peer that is silent for less may only be busy. */
const PEER_SILENCE_MS_MIN = 2000;

function renewalOf({ peerTls: files }: ReplicaSettings, hooks: ReplicaHooks): ReplicaHooks["renewPeerTls"] {
  if (!files) return hooks.renewPeerTls;
  const read = (): Promise<PeerTls> => readTls(files, "peer-");
  const renewed = new RenewedFiles({ paths: Object.values(files), read, log: logOfLines(hooks.note) });
  return () => renewed.take();
}

function openTransport(
  settings: ReplicaSettings,
  plan: Plan,
  identity: MemberIdentity,
  hooks: ReplicaHooks & { readonly join: ((socket: Socket) => void) | undefined },
) {
  const urls = settings.listenPeerUrls ?? plan.peerUrls;
  const renewTls = renewalOf(settings, hooks);
  return SocketPeerTransport.listen({
    self: identity.id,
    clusterId: identity.clusterId,
    directoryId: identity.directoryId,
    listen: urls.map(parsePeerUrl),
    tls: plan.tls,
    renewTls,
    join: hooks.join,
    clock: new SystemClock(),
    random: systemRandom(),
    // Longer than the election timeout, which should detect a silent leader first.
    silenceMs: Math.max(PEER_SILENCE_MS_MIN, 2 * (settings.electionMs ?? 0)),
    note: hooks.note,
  });
}

/**
 * Opens the member in this thread. Throws CodedErrors whose message is one line that names the thing and the
 * fix.
 */
export async function openReplica(settings: ReplicaSettings, hooks: ReplicaHooks): Promise<OpenReplica> {
  const directory = await openDirectory(settings, hooks.note);
  const closers: (() => Promise<unknown>)[] = [() => directory.close({ asFound: true })];
  try {
    const isKnown = directory.identity !== undefined;
    let plan = await planOf(settings, isKnown);
    const isToBeNew = settings.initialClusterState !== "existing";
    const identity = await identifyMember(directory, { ...plan, name: settings.name, isNew: isToBeNew });
    const { log, recovered } = await directory.openLog({ readOnly: true });
    closers.unshift(() => log.close());
    const logWrittenAt = settings.backup && statSync(log.lastPath, { throwIfNoEntry: false })?.mtimeMs;
    const urlsFile = `${directory.path}/peer-urls.json`;
    // Safety: that file is written after the log. Without its log a member has forgotten its vote.
    if (isKnown && log.segmentCount === 0 && existsSync(urlsFile))
      throw fileDamaged(log.lastPath, "it has no log files");
    // The replacement of an initial member does not bootstrap the cluster.
    const hasData = recovered.entries.length > 0 || recovered.start.index > 1;
    // A first start that was killed may have left only the identity: the bootstrap flags still count then.
    if (!hasData) plan = { ...plan, initial: initialMembersOf(settings) };
    const isNew = isToBeNew && (hasData || plan.initial.some(({ id }) => id === identity.id));
    const bootstrap = isNew ? plan.initial : undefined;
    let opened: OpenReplica | undefined;
    const { pki } = settings;
    const serveJoin = (socket: Socket): void => {
      socket.on("error", () => {});
      void import("../join/serve-join.ts").then((join) => join.serveJoin(socket, opened?.replica, pki!));
    };
    const transport = await openTransport(settings, plan, identity, { ...hooks, join: pki && serveJoin });
    closers.unshift(() => transport.close());
    const peersFile = await PeersFile.read(directory.path, hooks.note);
    closers.unshift(() => peersFile.written());
    const cacheBytes = settings.cachesRecords ? RECORD_CACHE_BYTES : 0;
    const { state, loaded } = await openState({
      directory,
      identity,
      log,
      recovered,
      bootstrap,
      storeOptions: storeOptionsOf({ ...identity, quotaBytes: settings.quotaBytes, cacheBytes }),
      firstMembers: () => initialMembersOf(settings),
      knownPeerUrls: settings.forceNewCluster ? [] : peersFile.urls,
      ownUrls: plan.peerUrls,
      tls: plan.tls,
      waitMs: settings.rebuildWaitMs,
      signal: hooks.stopping,
      note: hooks.note,
    });
    closers.unshift(() => state.close());
    // Records this member's address for the admin commands.
    await writeFileAtomically(urlsFile, `${JSON.stringify(plan.peerUrls)}\n`, 0o600);
    const seeds: readonly Peer[] = isNew ? [] : await seedsOf(plan);
    const snapshotCount = settings.snapshotCount ?? SNAPSHOT_COUNT;
    // More than etcd keeps: a member that was away for some seconds of a busy cluster should not need a
    // snapshot.
    const entriesKept = settings.catchUpEntries ?? snapshotCount * 3;
    const backup =
      settings.backup &&
      (await (
        await import("@quorate/backup/continuous-backup")
      ).ContinuousBackup.open(settings.backup, {
        dataDir: directory.path,
        logWrittenAt,
        peerTls: () => transport.tls,
        needsNewTimeline: settings.forceNewCluster === true && hasData,
      }));
    const listenUrls = settings.listenPeerUrls ?? plan.peerUrls;
    const listeners = pki?.reachableUrl ? new PeerListeners(transport, listenUrls, hooks.note) : undefined;
    const replica = await Replica.open({
      ...identity,
      name: settings.name,
      peerUrls: plan.peerUrls,
      clientUrls: settings.advertiseClientUrls ?? [],
      bootstrap,
      seeds,
      isArbiter: settings.isArbiter,
      log,
      recovered,
      state,
      loaded,
      transport,
      clock: new SystemClock(),
      random: systemRandom(),
      scheduler: turnScheduler,
      ...pick(settings),
      cacheBytes,
      backup,
      trim: { entriesMax: snapshotCount + entriesKept, entriesKept, bytesMax: LOG_BYTES_MAX },
      control: async (request) => {
        if (!opened) throw new CodedError("UNAVAILABLE", "the member is starting");
        const reload = () => Promise.all([transport.reloadTls(), hooks.reloadCertificates?.()]);
        return handleAdminRequest(opened, request, pki && { ...pki, reload });
      },
      note: hooks.note,
      leaderChanged: hooks.leaderChanged,
      publishRevision: hooks.publishRevision,
      hasOneClient: hooks.hasOneClient,
      peersChanged: (peers) => {
        peersFile.update(peers);
        if (opened) listeners?.follow(opened.replica);
      },
      failed: hooks.failed,
    });
    backup?.start(replica);
    if (backup) closers.unshift(() => backup.stop());
    state.onDamage = (found) => {
      const error = withRestartAdvice(found);
      // Deferred, so that it does not run inside the read that detected the damage.
      setImmediate(() => replica.fail(error));
      return error;
    };
    if (settings.initialCorruptCheck) await checkInitially(replica, hooks);
    opened = {
      replica,
      stop: async (options) => {
        await backup?.stop();
        await replica.stop(options);
        await backup?.close();
        await peersFile.written();
        await directory.close();
      },
    };
    if (listeners) listeners.follow(replica);
    else void notePeerUrlChange(replica, settings.advertisePeerUrls ?? plan.peerUrls);
    return opened;
  } catch (error) {
    for (const close of closers) await close().catch(() => {});
    throw error;
  }
}

/** The initial corruption check. Throws CORRUPT if most of the responding members have a different hash. */
async function checkInitially(replica: Replica, hooks: ReplicaHooks): Promise<void> {
  const hashes = await replica.compareMembers();
  const own = hashes.find(({ id }) => id === replica.id)!.hash!;
  const others = hashes.filter(
    ({ id, hash }) => id !== replica.id && hash?.compactRevision === own.compactRevision,
  );
  const differing = others.filter(({ hash }) => hash!.hash !== own.hash).length;
  const agreeing = others.length - differing;
  if (differing === 0 || differing < agreeing + 1) {
    hooks.note(`the data of this member matches that of ${agreeing} other members`);
    return;
  }
  await replica.stop();
  const message =
    `the data of this member differs from that of ${differing} of ${others.length} others at revision ` +
    `${own.hashRevision}: move its data directory away, remove it from the cluster and add it again`;
  throw new CodedError("CORRUPT", message);
}

function pick(settings: ReplicaSettings) {
  const { heartbeatMs, electionMs, requestTimeoutMs, quotaBytes, progressNotifyMs } = settings;
  const { strictReconfigCheck, healthIntervalMs, promoteWhenReady, forceNewCluster } = settings;
  const members = { strictReconfigCheck, healthIntervalMs, promoteWhenReady, forceNewCluster };
  const { autoCompaction, corruptCheckMs } = settings;
  const care = { autoCompaction, corruptCheckMs, diskSpace: () => diskSpaceOf(settings.dataDir) };
  const times = { heartbeatMs, electionMs, requestTimeoutMs, progressNotifyMs };
  return { ...times, quotaBytes, ...members, ...care, fastLeaseRenewal: settings.fastLeaseRenewal };
}

/** The peers that a joining member accepts before its state contains the membership. */
async function seedsOf(plan: Plan): Promise<readonly Peer[]> {
  for (const { peerUrls } of plan.initial) {
    for (const url of peerUrls) {
      if (plan.peerUrls.includes(url)) continue;
      const description = await fetchClusterDescription(url, plan.tls).catch(() => undefined);
      if (description) return description.members.map(({ id, peerUrls: urls }) => ({ id, urls }));
    }
  }
  return [];
}
