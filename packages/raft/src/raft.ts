/**
 * The public interface of Raft: messages and ticks in, `Ready` out. Pure: the same inputs give the same
 * outputs.
 *
 * Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", and Ongaro's dissertation;
 * pre-vote and check-quorum as in etcd-io/raft, asynchronous storage writes as the only mode.
 */
import type { Random } from "@quorate/base";
import { changedConf, encodeConfChange, isJoint, leavesJoint } from "./conf-change.ts";
import { Core, EMPTY } from "./core.ts";
import { handleVoteRequest, holdsLease, hup } from "./election.ts";
import {
  type ConfChange,
  type ConfState,
  type HardState,
  type LostEntries,
  type MemberId,
  type Message,
  NO_MEMBER,
  type Ready,
  type Role,
  type SoftState,
} from "./message.ts";
import type { ProgressState } from "./progress.ts";
import { allVoters, isVoter } from "./quorum.ts";
import type { RaftConfig } from "./raft-config.ts";
import type { RaftLogReader } from "./raft-log-reader.ts";
import {
  broadcastAppend,
  broadcastCommit,
  broadcastHeartbeat,
  isAlone,
  isQuorumWith,
  maybeCommit,
  quorumIsActive,
  releasePostponedReads,
  requestRead,
  sendAppend,
} from "./replication.ts";
import { stepCandidate, stepFollower } from "./step-follower.ts";
import { mayProposeConfChange, type ProposeResult, propose, stepLeader } from "./step-leader.ts";

/** What the leader knows of a follower. */
export interface FollowerStatus {
  readonly match: number;
  readonly next: number;
  readonly state: ProgressState;
  readonly recentActive: boolean;
  readonly isLearner: boolean;
  readonly inflight: number;
  readonly pendingSnapshot: number;
}

/** What a member knows. */
export interface RaftStatus {
  readonly id: MemberId;
  readonly term: number;
  readonly vote: MemberId;
  readonly role: Role;
  readonly leader: MemberId;
  readonly commit: number;
  readonly applied: number;
  readonly lastIndex: number;
  readonly conf: ConfState;
  /** Leaders only: what is known of each member. */
  readonly progress: ReadonlyMap<MemberId, FollowerStatus>;
  readonly transferee: MemberId;
}

/** How many campaigns follow each other quickly after a leader's connection broke. */
const HURRIED_CAMPAIGNS = 4;

/** The consensus of one member. */
export class Raft {
  readonly #core: Core;
  #reportedSoftState: SoftState;
  #reportedHardState: HardState;

  constructor(config: RaftConfig, log: RaftLogReader, random: Random) {
    this.#core = new Core(config, log, random);
    this.#reportedSoftState = { role: "follower", leader: NO_MEMBER };
    this.#reportedHardState = config.hardState;
  }

  /** Handles a message of another member, or of the member itself (those of `afterPersist`). */
  step(message: Message): void {
    const core = this.#core;
    if (message.type === "storage-append-resp") {
      this.#stored(message);
      return;
    }
    if (message.term > core.term) {
      if (!this.#newerTerm(message)) return;
    } else if (message.term > 0 && message.term < core.term) {
      olderTerm(core, message);
      return;
    }
    if (message.type === "vote" || message.type === "pre-vote") handleVoteRequest(core, message);
    else if (core.role === "leader") stepLeader(core, message);
    else if (core.role === "follower") stepFollower(core, message);
    else stepCandidate(core, message);
  }

  /** Handles the term of a message that is ahead of us; false if the message ends here. */
  #newerTerm(message: Message): boolean {
    const core = this.#core;
    if (message.type === "vote" || message.type === "pre-vote") {
      // A partitioned member must not depose a leader that the others still hear from (dissertation 4.2.3).
      if (message.force !== true && holdsLease(core)) {
        if (message.type === "pre-vote") core.earlyPreVote = message;
        return false;
      }
    }
    const isGrantedPreVote = message.type === "pre-vote-resp" && message.reject !== true;
    if (message.type === "pre-vote" || isGrantedPreVote) return true;
    const fromLeader = message.type === "app" || message.type === "heartbeat" || message.type === "snap";
    core.becomeFollower(message.term, fromLeader ? message.from : NO_MEMBER);
    return true;
  }

  #stored(message: Message): void {
    const core = this.#core;
    if (message.snapshot) {
      core.log.stableSnapshotTo(message.snapshot.index);
      core.log.appliedTo(message.snapshot.index);
    }
    // Safety: a response of an earlier term may be about entries that were since replaced at the same
    // indexes.
    if (message.term < core.term) return;
    if ((message.index ?? 0) > 0) core.log.stableTo(message.index!, message.logTerm ?? 0);
  }

  /** One tick of the logical clock. */
  tick(): void {
    const core = this.#core;
    core.electionElapsed++;
    if (core.role === "leader") {
      this.#tickLeader();
      return;
    }
    this.#respondToEarlyPreVote();
    if (core.electionElapsed < core.electionTimeout || !core.isPromotable) return;
    core.electionElapsed = 0;
    // The leader timed out: if the first campaign fails, it is retried soon.
    if (core.leader !== NO_MEMBER) core.hurriedCampaigns = HURRIED_CAMPAIGNS;
    // Also if this member may not campaign: the old leader's lease would block its vote.
    core.leader = NO_MEMBER;
    hup(core, "pre-vote");
  }

  /** Responds to a pre-vote of a member that noticed the leader's loss a moment earlier. */
  #respondToEarlyPreVote(): void {
    const core = this.#core;
    const early = core.earlyPreVote;
    if (!early || holdsLease(core)) return;
    core.earlyPreVote = undefined;
    if (early.term > core.term && early.from !== core.leader) handleVoteRequest(core, early);
  }

  #tickLeader(): void {
    const core = this.#core;
    core.heartbeatElapsed++;
    if (core.electionElapsed >= core.config.electionTicks) {
      core.electionElapsed = 0;
      if (!quorumIsActive(core)) {
        core.becomeFollower(core.term, NO_MEMBER);
        return;
      }
      // The leadership transfer timed out: keep leading.
      core.transferee = NO_MEMBER;
    }
    if (core.heartbeatElapsed >= core.config.heartbeatTicks) {
      core.heartbeatElapsed = 0;
      broadcastHeartbeat(core);
    }
  }

  /**
   * Proposes data, one entry each; a follower forwards them to the leader. "accepted" is no promise of a
   * commit.
   */
  propose(data: readonly Uint8Array[]): ProposeResult {
    return this.#propose(data.map((bytes) => ({ type: "normal" as const, data: bytes })));
  }

  /**
   * Proposes a change of configuration. "dropped" where this member leads and another change is in progress;
   * a leader that it was forwarded to appends an empty entry in its place then.
   */
  proposeConfChange(change: ConfChange): ProposeResult {
    const core = this.#core;
    if (core.role === "leader" && !mayProposeConfChange(core, leavesJoint(change))) return "dropped";
    return this.#propose([{ type: "conf", data: encodeConfChange(change) }]);
  }

  /**
   * Whether this leader would drop a new configuration change for now: it has yet to apply an earlier one or
   * the entries from before its term, is in a joint configuration, or transfers the leadership.
   */
  get defersConfChanges(): boolean {
    const core = this.#core;
    if (core.role !== "leader") return false;
    return !mayProposeConfChange(core, false) || core.transferee !== NO_MEMBER;
  }

  #propose(drafts: { readonly type: "normal" | "conf"; readonly data: Uint8Array }[]): ProposeResult {
    const core = this.#core;
    if (core.role === "leader") return propose(core, drafts);
    if (core.leader === NO_MEMBER) return "no-leader";
    const entries = drafts.map((draft) => ({ index: 0, term: 0, ...draft }));
    core.send({ type: "prop", to: core.leader, entries });
    return "accepted";
  }

  /**
   * The driver applies a committed change; must be called for every conf entry, in order. Returns the new
   * configuration.
   */
  applyConfChange(change: ConfChange): ConfState {
    const core = this.#core;
    core.conf = changedConf(core.conf, change);
    if (core.role !== "leader") return core.conf;
    core.rebuildProgress();
    if (!isVoter(core.conf, core.id)) {
      // Removed, or only a learner from here on: somebody else must lead.
      core.becomeFollower(core.term, NO_MEMBER);
      return core.conf;
    }
    if (core.transferee !== NO_MEMBER && !isVoter(core.conf, core.transferee)) core.transferee = NO_MEMBER;
    if (maybeCommit(core)) {
      releasePostponedReads(core);
      broadcastAppend(core);
    } else {
      for (const member of core.progress.keys()) if (member !== core.id) sendAppend(core, member, false);
    }
    this.#maybeLeaveJoint();
    return core.conf;
  }

  /**
   * Requests a ReadIndex. The result is a ReadState with the same context, or nothing (the caller retries).
   */
  readIndex(context: bigint): void {
    const core = this.#core;
    if (core.role === "leader") requestRead(core, { from: core.id, context });
    else if (core.leader !== NO_MEMBER) {
      core.send({ type: "read-index", to: core.leader, logTerm: core.term, context });
    }
  }

  /** Starts a leadership transfer to `to`. */
  transferLeadership(to: MemberId): void {
    const core = this.#core;
    const message: Message = { type: "transfer-leader", from: to, to: core.leader, term: 0 };
    if (core.role === "leader") stepLeader(core, message);
    else if (core.leader !== NO_MEMBER) core.messages.push(message);
  }

  campaign(): void {
    hup(this.#core, "pre-vote");
  }

  /**
   * The driver considers the leader lost. Forgets it, so that its lease blocks no vote, and campaigns: the
   * voters one after the other by rank, a tick or two apart, to avoid a split vote. Returns the number of
   * voters whose turn this member waits for.
   */
  loseLeader(member: MemberId): number {
    const core = this.#core;
    if (core.leader !== member || core.role === "leader") return 0;
    core.becomeFollower(core.term, NO_MEMBER);
    this.#respondToEarlyPreVote();
    if (!core.isPromotable || core.role !== "follower") return 0;
    core.hurriedCampaigns = HURRIED_CAMPAIGNS;
    const rank = allVoters(core.conf)
      .filter((voter) => voter !== member)
      .sort((a, b) => (a < b ? -1 : 1))
      .indexOf(core.id);
    if (rank === 0) hup(core, "pre-vote");
    else core.electionTimeout = 2 * rank + core.random.int(2);
    return rank;
  }

  /** The longest round trip to another member: campaigns wait that much longer for their votes. */
  reportRoundTrip(ticks: number): void {
    this.#core.roundTripTicks = Math.min(ticks, this.#core.config.electionTicks);
  }

  /**
   * Part of a long message from the member has arrived, and its heartbeats or their responses wait behind
   * that. True if the member is this term's leader, and counts as heard.
   */
  reportReceiving(member: MemberId): boolean {
    const core = this.#core;
    const progress = core.progress.get(member);
    if (core.role === "leader" && progress) progress.recentActive = true;
    if (member !== core.termLeader) return false;
    // Safety: the same as a late copy of an earlier heartbeat. It commits nothing and confirms no read, and
    // its response satisfies the leader's CheckQuorum.
    this.step({ type: "heartbeat", from: member, to: core.id, term: core.term, commit: 0 });
    return true;
  }

  /** A message to the member could not be delivered: it is probed until it responds again. */
  reportUnreachable(member: MemberId): void {
    const progress = this.#core.progress.get(member);
    if (this.#core.role === "leader" && progress?.state === "replicate") progress.becomeProbe();
  }

  /** The stream of a snapshot ended; the follower's own response shows what it has. */
  reportSnapshot(member: MemberId, ok: boolean): void {
    const progress = this.#core.progress.get(member);
    if (this.#core.role !== "leader" || progress?.state !== "snapshot") return;
    if (!ok) progress.pendingSnapshot = 0;
    progress.becomeProbe();
    // The next append waits for the follower's response, or for a heartbeat's.
    progress.paused = true;
  }

  /** The state machine has applied everything up to `index`. */
  applied(index: number): void {
    this.#core.log.appliedTo(index);
    this.#maybeLeaveJoint();
  }

  #maybeLeaveJoint(): void {
    const core = this.#core;
    if (core.role !== "leader" || !core.conf.autoLeave || !isJoint(core.conf)) return;
    if (core.pendingConfIndex > core.log.applied) return;
    propose(core, [{ type: "conf", data: encodeConfChange({ steps: [], context: EMPTY }) }]);
  }

  /** The work since the last call; undefined if there is none. */
  take(): Ready | undefined {
    const core = this.#core;
    if (core.role === "leader") broadcastCommit(core);
    const softState: SoftState = { role: core.role, leader: core.leader };
    const softChanged =
      softState.role !== this.#reportedSoftState.role || softState.leader !== this.#reportedSoftState.leader;
    const hardState = core.hardState();
    const reported = this.#reportedHardState;
    const voteChanged = hardState.term !== reported.term || hardState.vote !== reported.vote;
    const hardChanged = voteChanged || hardState.commit !== reported.commit;
    const snapshot = core.log.takeSnapshot();
    const entries = core.log.takeUnstable();
    const mustSync = entries.length > 0 || snapshot !== undefined || voteChanged;
    if (mustSync && core.log.hasUnstable) {
      // The member's messages to itself, delivered once the write is durable.
      const { lastIndex: index, lastTerm: logTerm } = core.log;
      core.send({ type: "storage-append-resp", to: core.id, index, logTerm, snapshot });
    }
    const committed = core.log.takeCommitted(core.config.committedBytesMax);
    if (committed.length) this.#releaseUncommitted(committed);
    const { messages, afterPersist, readStates } = core;
    if (
      !softChanged &&
      !hardChanged &&
      !mustSync &&
      committed.length === 0 &&
      messages.length === 0 &&
      afterPersist.length === 0 &&
      readStates.length === 0
    ) {
      return undefined;
    }
    core.messages = [];
    core.afterPersist = [];
    core.readStates = [];
    if (softChanged) this.#reportedSoftState = softState;
    if (hardChanged) this.#reportedHardState = hardState;
    return {
      softState: softChanged ? softState : undefined,
      hardState: hardChanged ? hardState : undefined,
      snapshot,
      entries,
      messages,
      afterPersist,
      committed,
      readStates,
      mustSync,
    };
  }

  #releaseUncommitted(committed: Ready["committed"]): void {
    const core = this.#core;
    if (core.uncommittedBytes === 0) return;
    let bytes = 0;
    for (const entry of committed) bytes += entry.data.length;
    core.uncommittedBytes = Math.max(0, core.uncommittedBytes - bytes);
  }

  /** The cheap part of `status`, for the hot path. */
  get head(): { readonly term: number; readonly leader: MemberId; readonly role: Role } {
    return this.#core;
  }

  /** Whether entries are in flight: a leader's to a quorum, a follower's to its own disk. */
  get isAppending(): boolean {
    const { role, log } = this.#core;
    return role === "leader" ? log.committed < log.lastIndex : log.hasUnstable;
  }

  /** Whether this member leads, and needs others for a commit. */
  get isReplicating(): boolean {
    return this.#core.role === "leader" && !isAlone(this.#core);
  }

  /** Whether this member and that other one are a quorum. */
  isQuorumWith(other: MemberId): boolean {
    return isQuorumWith(this.#core, other);
  }

  /** An entry that this member has acknowledged to its leader and no longer has; else 0. */
  get lostIndex(): number {
    return this.#core.leader === NO_MEMBER ? 0 : this.#core.lostIndex;
  }

  /** The followers that were found, since the last call, to have lost entries; they are sent again. */
  takeLostEntries(): readonly LostEntries[] {
    return this.#core.lostEntries.splice(0);
  }

  /** Of the newest entry, stable or not. */
  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }

  status(): RaftStatus {
    const core = this.#core;
    const progress = new Map<MemberId, FollowerStatus>();
    if (core.role === "leader") {
      for (const [member, known] of core.progress) {
        progress.set(member, {
          match: known.match,
          next: known.next,
          state: known.state,
          recentActive: known.recentActive,
          isLearner: known.isLearner,
          inflight: known.inflights.count,
          pendingSnapshot: known.pendingSnapshot,
        });
      }
    }
    return {
      id: core.id,
      term: core.term,
      vote: core.vote,
      role: core.role,
      leader: core.leader,
      commit: core.log.committed,
      applied: core.log.applied,
      lastIndex: core.log.lastIndex,
      conf: core.conf,
      progress,
      transferee: core.transferee,
    };
  }
}

/** A message of an earlier term: mostly ignored; a stale sender is sent our term. */
function olderTerm(core: Core, message: Message): void {
  if (message.type === "heartbeat" || message.type === "app") {
    // A partitioned leader, or a member whose term we passed while it was unreachable: our term updates it.
    core.send({ type: "app-resp", to: message.from });
  } else if (message.type === "pre-vote") {
    core.send({ type: "pre-vote-resp", to: message.from, reject: true });
  }
}
