/**
 * Wires the parts of a replica to each other and to the loop in `replica.ts`. No part does anything before
 * that loop runs.
 */

import type { Entry, MemberId, MemoryRaftLog, Message } from "@quorate/raft";
import { Raft } from "@quorate/raft";
import type { LogCommand } from "./codec/command-codec.ts";
import { DiskLag } from "./leader/disk-lag.ts";
import { ElectionTimeout } from "./leader/election-timeout.ts";
import { KnownLeader } from "./leader/known-leader.ts";
import { type LeaderCall, LeaderCalls } from "./leader/leader-calls.ts";
import { LeaderDuties } from "./leader/leader-duties.ts";
import { LeaderFailureDetector } from "./leader/leader-failure-detector.ts";
import { LeaseRenewals } from "./leader/lease-renewals.ts";
import { Lessor } from "./leader/lessor.ts";
import { DEFAULT_TRIM, LogTrimmer } from "./log/log-trimmer.ts";
import { LogWriter } from "./log/log-writer.ts";
import { type RecoveredReplica, raftConfigOf } from "./log/recover-replica.ts";
import { MemberChanges } from "./members/member-changes.ts";
import { RollbackDetector } from "./members/rollback-detector.ts";
import { ConnectionAges } from "./peers/connection-ages.ts";
import { PeerInbox } from "./peers/peer-inbox.ts";
import { PeerOutbox } from "./peers/peer-outbox.ts";
import { ProposalAttempts } from "./proposals/proposal-attempts.ts";
import { ProposalPace } from "./proposals/proposal-pace.ts";
import { ProposalQueue } from "./proposals/proposal-queue.ts";
import { ReadBarrier } from "./read-barrier.ts";
import type { ReplicaOptions } from "./replica-options.ts";
import type { ReplicaTimes } from "./replica-times.ts";
import { SnapshotExchange } from "./snapshots/snapshot-exchange.ts";
import type { ArrivedSnapshot } from "./snapshots/snapshot-receiver.ts";
import { type AppliedState, Applier } from "./state/applier.ts";
import { storeOptionsOf } from "./state/store-options.ts";
import { BackgroundWork } from "./upkeep/background-work.ts";
import { ReplicaCounts } from "./upkeep/replica-counts.ts";
import { Upkeep } from "./upkeep/upkeep.ts";

/** What the parts need of the replica's loop. */
export interface ReplicaLoop {
  /** Proposes a command, for one term only if that is given. */
  propose(command: LogCommand, onlyTerm?: number): Promise<unknown>;
  /** Resolves when all that was acknowledged before the call is applied here. */
  barrier(): Promise<void>;
  /** Calls the leader, or `target` if given. */
  callLeader(call: LeaderCall, target?: MemberId): Promise<unknown>;
  /** These entries are durable, and so is the state that the messages acknowledge. */
  persisted(entries: readonly Entry[], messages: readonly Message[]): void;
  /** A configuration change is to be applied. */
  applyConf(entry: Entry, state: AppliedState): void;
  /** The state is at `index`. */
  applied(index: number): void;
  /** The members' addresses may have changed. */
  connectPeers(): void;
  /** Processes Raft's pending Readies. */
  takeReadies(): void;
  /** Switches all parts to a snapshot's state. */
  replaceState(arrived: ArrivedSnapshot): void;
  /** Runs what may break an invariant. */
  guard(run: () => void): void;
  /** There is work for the loop. */
  wake(): void;
  note(line: string): void;
  /** Reports a fatal error. */
  failed(error: Error): void;
}

/** The parts of one replica. */
export type ReplicaParts = ReturnType<typeof wireReplica>;

/** Creates the parts from the recovered log and state. */
export function wireReplica(
  options: ReplicaOptions,
  recovered: RecoveredReplica,
  times: ReplicaTimes,
  loop: ReplicaLoop,
) {
  const { id: self, clock, random, transport } = options;
  const { electionMs, electionTicks, transferMs } = times;
  const { guard, wake, note, failed } = loop;
  const session = random.int(2 ** 20) * 2 ** 32 + random.int(2 ** 32);
  const now = (): number => clock.now();
  const isConnected = (member: MemberId): boolean => transport.isConnected(member);
  const counts = new ReplicaCounts();

  const raftLog: MemoryRaftLog = recovered.raftLog;
  const raft = new Raft(raftConfigOf(self, recovered, electionTicks), raftLog, random);
  const proposals = new ProposalQueue(self, session);
  const reads = new ReadBarrier(
    BigInt(session) << 11n,
    (context) => raft.readIndex(context),
    (askedAt) => leases.confirmed(askedAt),
  );

  const timeout = new ElectionTimeout(times);
  const silence = new LeaderFailureDetector({
    clock,
    raft,
    times,
    timeout,
    note,
    roundTripMs: (member) => transport.roundTripMs?.(member) ?? 0,
    act: (run) => {
      guard(run);
      wake();
    },
  });
  const diskLag = new DiskLag(now, Math.max(times.electionMsMin, electionMs / 2));

  const applier = new Applier(
    recovered.state,
    { self, proposals, now, written: (ms) => counts.stateWrite.observe(ms) },
    {
      conf: loop.applyConf,
      command: (command, result) => {
        const plain = command.op === "as-user" ? command.command : command;
        if (result.ok) leases.applied(plain, result.response);
      },
      membershipChanged: loop.connectPeers,
      applied: loop.applied,
      failed,
      wake,
    },
  );
  const membership = () => applier.state.membership;
  const background = new BackgroundWork(applier, clock, wake, options.progressNotifyMs);
  const writer = new LogWriter(options.log, now, {
    persisted: (entries, messages) => guard(() => loop.persisted(entries, messages)),
    failed,
    measured: (ms) => {
      counts.logWrite.observe(ms);
      counts.logWriteCall.observe(options.log.lastWriteCallMs ?? ms);
      timeout.synced(ms);
    },
  });

  const leases = new Lessor(recovered.state.store, {
    now,
    heartbeatMs: times.heartbeatMs,
    hasBacklog: (): boolean => applier.backlog > 0,
    extendMs: electionMs,
    isFast: options.fastLeaseRenewal ?? true,
    barrier: loop.barrier,
    revoke: (lease, onlyTerm) => loop.propose({ op: "lease-revoke", id: lease }, onlyTerm),
    checkpoint: (remaining, onlyTerm) =>
      loop.propose({ op: "lease-checkpoint", leases: remaining }, onlyTerm),
  });
  const outbox = new PeerOutbox(transport, clock, wake);
  const ages = new ConnectionAges(isConnected, clock.now());
  const changes = new MemberChanges({
    raft,
    clock,
    membership,
    self,
    isConnected,
    wake,
    waitMs: times.requestTimeoutMs / 2,
    strict: options.strictReconfigCheck ?? true,
    isStable: (member) => ages.isConnectedFor(member, options.healthIntervalMs ?? 0),
  });
  const knownLeader = new KnownLeader({
    self,
    leases,
    changes,
    reads,
    now,
    note,
    leaderChanged: (leader) => options.leaderChanged?.(leader),
  });
  const leader = () => knownLeader.leader;
  const upkeep = new Upkeep({
    options,
    note,
    state: () => applier.state,
    propose: loop.propose,
    barrier: loop.barrier,
    ask: loop.callLeader,
    writtenBytes: () => writer.writtenBytes,
    now: clock.now(),
  });
  const duties = new LeaderDuties({
    self,
    clock,
    transferMs,
    leases,
    changes,
    membership,
    leader,
    barrier: loop.barrier,
    hash: (revision) => upkeep.hash(revision),
    space: upkeep.spaceQuorum,
    transfer: (to) => {
      raft.transferLeadership(to);
      wake();
    },
  });

  const pace = new ProposalPace(clock, wake);
  const attempts = new ProposalAttempts({
    self,
    session,
    isConnected,
    queue: proposals,
    raft: () => raft.head,
    append: (entries) => raft.propose(entries) === "accepted",
    appendedFor: (member) => outbox.awaits(member, raft.lastIndex, raft.isQuorumWith(member)),
    isDue: (waiting) => pace.lets(waiting, raft.isAppending, raft.isReplicating),
    send: (to, message) => outbox.sendNow(to, message),
  });
  const calls = new LeaderCalls({
    clock,
    session,
    self,
    leader,
    carryOut: (call, from) => duties.carryOut(call, from),
    send: (to, message) => outbox.add(to, message),
  });
  const rollback = new RollbackDetector({ raft, heartbeatMs: times.heartbeatMs, isConnected, note });
  const inbox = new PeerInbox({
    self,
    raft,
    attempts,
    calls,
    note,
    silence,
    rollback,
    followers: leases.followers,
    isRemoved: (member) => membership().isRemoved(member),
  });
  const snapshots = new SnapshotExchange({
    self,
    raft,
    raftLog,
    writer,
    transport,
    counts,
    now,
    guard,
    wake,
    note,
    failed,
    storage: options.state,
    storeOptions: storeOptionsOf(options),
    takeReadies: loop.takeReadies,
    replaceState: loop.replaceState,
    applied: loop.applied,
  });
  const trimmer = new LogTrimmer(options.trim ?? DEFAULT_TRIM, {
    log: raftLog,
    writer,
    snapshots,
    followers: () => raft.status().progress.values(),
    backup: options.backup,
    stateBytes: () => applier.state.store.valueBytes,
    isShort: () => upkeep.isShortOfSpace,
  });

  const log = { raftLog, writer, trimmer, snapshots };
  const peers = { outbox, inbox, ages, rollback };
  const leading = { knownLeader, duties, leases, changes, calls, timeout, silence, diskLag };
  return {
    raft,
    ...log,
    applier,
    proposals,
    attempts,
    reads,
    renewals: new LeaseRenewals(options.scheduler, loop.callLeader),
    ...peers,
    ...leading,
    upkeep,
    background,
    counts,
  };
}
