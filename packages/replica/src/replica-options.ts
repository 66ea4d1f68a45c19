/** A replica's options and status. */

import type { Clock, Random } from "@quorate/base";
import type { StateStorage } from "@quorate/mvcc";
import type { DurableLog, MemberId, RecoveredLog } from "@quorate/raft";
import type { LoadedState } from "./log/load-applied-state.ts";
import type { BackupStatus, LogBackup } from "./log/log-backup.ts";
import type { LogTrimmerOptions } from "./log/log-trimmer.ts";
import type { MemberAttributes } from "./members/member-attributes.ts";
import type { MemberView } from "./members/member-book.ts";
import type { PeerTrafficCounts } from "./peers/peer-traffic.ts";
import type { ControlResponse, Peer, PeerTransport } from "./peers/peer-transport.ts";
import type { Scheduler } from "./scheduler.ts";
import type { AutoCompaction } from "./upkeep/auto-compactor.ts";
import type { ReplicaCountsView } from "./upkeep/replica-counts.ts";
import type { DiskSpace } from "./upkeep/space-guard.ts";

/** The member's identity, its ports and its limits. */
export interface ReplicaOptions {
  readonly id: MemberId;
  readonly clusterId: bigint;
  /** The name that this member publishes. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** Transfer the leadership as soon as another voter can take it. Needs empty `clientUrls`. */
  readonly isArbiter?: boolean;
  /** The data directory's ID. It is published, so that a member can't rejoin without its data. */
  readonly directoryId?: bigint;
  /** The initial members of a new cluster; absent if this member joins one. */
  readonly bootstrap?: readonly MemberAttributes[];
  /** The other members are permanently lost: continue as a single-member cluster with the local data. */
  readonly forceNewCluster?: boolean;
  /** The peers to connect to before the state contains the membership. */
  readonly seeds?: readonly Peer[];
  readonly log: DurableLog;
  /** What the log held; its entries don't stay in memory with the options. */
  readonly recovered: RecoveredLog;
  readonly state: StateStorage;
  /** The result of `loadAppliedState`, if the caller has already run it. */
  readonly loaded?: LoadedState;
  readonly transport: PeerTransport;
  readonly clock: Clock;
  readonly random: Random;
  readonly scheduler: Scheduler;
  /** Milliseconds between ticks; a leader's heartbeat goes out with each. */
  readonly heartbeatMs?: number;
  /** The election timeout; at least five heartbeats. Absent: adaptive. */
  readonly electionMs?: number;
  /** The default request timeout. etcd: 5 s + 2 election timeouts. */
  readonly requestTimeoutMs?: number;
  readonly trim?: LogTrimmerOptions;
  readonly backup?: LogBackup;
  /** The interval of watch progress notifications; etcd: 10 minutes. */
  readonly progressNotifyMs?: number;
  readonly quotaBytes?: number;
  /** The size of the record cache; absent: no cache. */
  readonly cacheBytes?: number;
  /** Auto-compaction; absent: off. */
  readonly autoCompaction?: AutoCompaction;
  /** The interval of the leader's corruption check; 0 or absent: off. */
  readonly corruptCheckMs?: number;
  /** Reports free disk space; absent: it is not monitored. */
  readonly diskSpace?: () => Promise<DiskSpace>;
  /** Reject membership changes that would endanger the quorum; default: true, as in etcd. */
  readonly strictReconfigCheck?: boolean;
  /** How long a member must have been connected to count for such a change; 0 if absent. etcd: 5 s. */
  readonly healthIntervalMs?: number;
  /** False: each renewal of a lease waits for a majority, and for all before it to be applied. */
  readonly fastLeaseRenewal?: boolean;
  /** As a learner, request promotion as soon as it has caught up. */
  readonly promoteWhenReady?: boolean;
  /**
   * Gets the revision that a barrier would give, for as long as that needs no round; undefined at other
   * times. The last value holds at every moment, even for a reader in another thread.
   */
  readonly publishRevision?: (revision: number | undefined) => void;
  /**
   * The reader of `publishRevision` is the only client. Nobody learns of a later revision before it does, so
   * the published one stays as it is for as long as the member is alone.
   */
  readonly hasOneClient?: boolean;
  /** Handles admin calls on the peer port. */
  readonly control?: (request: unknown) => Promise<ControlResponse>;
  /** Logs one line. */
  readonly note?: (line: string) => void;
  /** Called on every leader change; 0n if there is no known leader. */
  readonly leaderChanged?: (leader: MemberId) => void;
  /** Called with the other members at the start, and whenever they may have changed. */
  readonly peersChanged?: (peers: readonly Peer[]) => void;
  /** Reports a fatal error, with which the process must exit. Called once. */
  readonly failed: (error: Error) => void;
}

/** A request's timeout and abort signal. */
export interface RequestOptions {
  readonly timeoutMs?: number;
  /** As in Kv's `CallOptions`. */
  readonly canFailOver?: boolean;
  readonly signal?: AbortSignal;
}

/** A member's local view of itself and the others. */
export interface ReplicaStatus extends ReplicaCountsView {
  readonly id: MemberId;
  readonly clusterId: bigint;
  readonly name: string;
  readonly role: string;
  readonly leader: MemberId;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactRevision: number;
  /** Keys and values over all revisions that are kept. */
  readonly dbSizeBytes: number;
  readonly logEntries: number;
  readonly logBytes: number;
  /** Of `logBytes` those in memory: the rest is read from the disk when a follower needs it. */
  readonly logMemoryBytes: number;
  readonly pendingProposals: number;
  readonly isLearner: boolean;
  readonly members: readonly MemberView[];
  /** On the leader: each member's match index. */
  readonly progress: readonly { readonly id: MemberId; readonly match: number; readonly state: string }[];
  readonly alarms: readonly string[];
  /** Times that this member has seen another leader than before. */
  readonly leaderChanges: number;
  /** The current election timeout. */
  readonly electionTimeoutMs: number;
  /** Heartbeats that this member, as the leader, sent too late. */
  readonly heartbeatFailures: number;
  /** Absent without continuous backup. */
  readonly backup?: BackupStatus;
  /** Peer traffic counters. */
  readonly peers: readonly PeerTrafficCounts[];
}
