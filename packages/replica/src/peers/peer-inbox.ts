/** Dispatches incoming peer messages. */
import { CodedError, hasCode } from "@quorate/base";
import type { MemberId, Raft } from "@quorate/raft";
import type { LeaderCalls } from "../leader/leader-calls.ts";
import type { LeaderFailureDetector } from "../leader/leader-failure-detector.ts";
import type { StalledFollowers } from "../leader/stalled-followers.ts";
import type { RollbackDetector } from "../members/rollback-detector.ts";
import type { ProposalAttempts } from "../proposals/proposal-attempts.ts";
import type { PeerMessage, PeerRejection } from "./peer-transport.ts";

/** The parts of a replica that peers speak to. */
export interface PeerInboxOptions {
  readonly self: MemberId;
  readonly raft: Raft;
  readonly attempts: ProposalAttempts;
  readonly calls: LeaderCalls;
  readonly silence: LeaderFailureDetector;
  readonly rollback: RollbackDetector;
  readonly followers: StalledFollowers;
  readonly isRemoved: (member: MemberId) => boolean;
  readonly note: (line: string) => void;
}

/** Receives messages; the replica guards the calls and schedules the work. */
export class PeerInbox {
  readonly #options: PeerInboxOptions;

  constructor(options: PeerInboxOptions) {
    this.#options = options;
  }

  /** A malformed message is dropped alone; any other error is a broken invariant. */
  receive(from: MemberId, messages: readonly PeerMessage[]): void {
    if (this.#options.isRemoved(from)) return;
    this.#options.followers.heard(from);
    for (const one of messages) {
      try {
        this.#receiveOne(from, one);
      } catch (error) {
        if (!hasCode(error, "MALFORMED_FRAME")) throw error;
        this.#options.note(`a message of member ${from.toString(16)} was dropped: ${error.message}`);
      }
    }
  }

  /**
   * Part of a frame has arrived: on a slow link a large entry takes longer than an election timeout, and its
   * sender is alive. True if raft has something to send.
   */
  receiving(from: MemberId): boolean {
    const { raft, silence, followers } = this.#options;
    followers.heard(from);
    if (silence.wasJustHeard || !raft.reportReceiving(from)) return false;
    silence.heard("part");
    return true;
  }

  /** The connection with a member broke: if it led, an election starts at once (ADR 0010). */
  lost(member: MemberId, leader: MemberId): void {
    const { raft, attempts } = this.#options;
    attempts.lost(member);
    this.#options.followers.lost(member);
    raft.reportUnreachable(member);
    if (member === leader) raft.loseLeader(member);
  }

  /** Messages for the member were dropped. */
  unreachable(member: MemberId): void {
    this.#options.raft.reportUnreachable(member);
  }

  /** The fatal error for a peer's rejection of this member; undefined if the rejection may be temporary. */
  fatalRejection(by: MemberId, refusal: PeerRejection, reason: string): CodedError | undefined {
    if (refusal === "DIRECTORY_REPLACED") {
      return new CodedError("DIRECTORY_REPLACED", `member ${by.toString(16)} refuses this member: ${reason}`);
    }
    if (refusal !== "MEMBER_REMOVED") return undefined;
    const message = `this member was removed from the cluster (says member ${by.toString(16)}): ${reason}`;
    return new CodedError("MEMBER_REMOVED", message);
  }

  #receiveOne(from: MemberId, one: PeerMessage): void {
    const { self, raft, attempts, calls, silence, rollback } = this.#options;
    if (one.kind === "raft") {
      const { message } = one;
      if (message.to !== self || message.type === "snap") return;
      raft.step(message);
      const isOfLeader = message.type === "app" || message.type === "heartbeat";
      if (isOfLeader && message.term === raft.head.term) silence.heard(message.type);
      if (message.type === "heartbeat") rollback.check();
    } else if (one.kind === "propose") attempts.received(from, one);
    else if (one.kind === "refused") attempts.refused(one);
    else if (one.kind === "ask") calls.asked(from, one);
    else calls.responded(one);
  }
}
