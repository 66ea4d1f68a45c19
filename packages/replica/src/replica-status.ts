/** Builds a replica's status. */
import type { MemoryRaftLog, RaftStatus } from "@quorate/raft";
import type { ReplicaOptions, ReplicaStatus } from "./replica-options.ts";
import type { AppliedState } from "./state/applier.ts";
import type { ReplicaCountsView } from "./upkeep/replica-counts.ts";

type Counted =
  | keyof ReplicaCountsView
  | "pendingProposals"
  | "leaderChanges"
  | "heartbeatFailures"
  | "electionTimeoutMs";

/** On the leader: each member's match index; empty elsewhere. */
export function progressOf(status: RaftStatus): ReplicaStatus["progress"] {
  return [...status.progress].map(([id, { match, state }]) => ({ id, match, state }));
}

/** The status of Raft and the applied state. */
export function statusOf(
  { id, clusterId, name, transport, backup }: ReplicaOptions,
  raft: RaftStatus,
  { store, membership, log }: AppliedState & { readonly log: MemoryRaftLog },
): Omit<ReplicaStatus, Counted> {
  return {
    id,
    clusterId,
    name,
    role: raft.role,
    leader: raft.leader,
    term: raft.term,
    lastIndex: raft.lastIndex,
    commitIndex: raft.commit,
    appliedIndex: store.appliedIndex,
    revision: store.revision,
    compactRevision: store.compactRevision,
    dbSizeBytes: store.valueBytes,
    logEntries: log.length,
    logBytes: log.bytes,
    logMemoryBytes: log.memoryBytes,
    isLearner: membership.isLearner(id),
    members: membership.list(),
    progress: progressOf(raft),
    alarms: [...store.alarms],
    ...(backup && { backup: backup.status() }),
    peers: transport.traffic?.() ?? [],
  };
}
