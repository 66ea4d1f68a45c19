/**
 * Proposal forwarding: passes proposals to the leader of a term (to Raft, if that is this member), and
 * accepts those that other members forward. Together with ProposalQueue this keeps a command from being
 * appended twice.
 */
import type { MemberId } from "@quorate/raft";
import { decodeCommand } from "../codec/command-codec.ts";
import type { PeerMessage } from "../peers/peer-transport.ts";
import { decodeProposal, encodeProposal, encodeProposals, splitProposals } from "./proposal-codec.ts";
import type { Attempt, ProposalQueue } from "./proposal-queue.ts";

/** Bound: sessions (restarts) per member that are tracked; messages of older ones are no longer in flight. */
const SESSIONS_MAX = 8;

/** What the attempts need of the replica. */
export interface ProposalAttemptsOptions {
  readonly self: MemberId;
  /** Changes with every restart of a member. */
  readonly session: number;
  readonly queue: ProposalQueue;
  readonly raft: () => { readonly term: number; readonly leader: MemberId; readonly role: string };
  /** Appends to Raft's log; false if this member is not the leader, or is transferring the leadership. */
  readonly append: (entries: readonly Uint8Array[]) => boolean;
  /** The log ends with proposals of that other member. */
  readonly appendedFor: (member: MemberId) => void;
  /** Whether this many queued commands are to be sent in this turn. */
  readonly isDue: (waiting: number) => boolean;
  readonly isConnected: (member: MemberId) => boolean;
  /** False if the message was certainly not sent. */
  readonly send: (to: MemberId, message: PeerMessage) => boolean;
}

/** An attempt of another member, checked and not yet appended. */
interface ReceivedAttempt {
  readonly from: MemberId;
  readonly attempt: PeerMessage & { kind: "propose" };
  readonly entries: readonly Uint8Array[];
}

/** The attempts of this member, and those that others make with it. */
export class ProposalAttempts {
  readonly #options: ProposalAttemptsOptions;
  /**
   * The newest attempt of each session of each member, for deduplication. Attempts of an earlier session may
   * still be in flight when the next begins.
   */
  readonly #seen = new Map<MemberId, Map<number, number>>();
  readonly #received: ReceivedAttempt[] = [];
  /** The member that the last attempt was sent to. */
  #sentTo: MemberId = 0n;

  constructor(options: ProposalAttemptsOptions) {
    this.#options = options;
  }

  /** Sends the queued proposals if there is a leader. */
  flush(): void {
    const { queue, raft, self, isConnected, isDue } = this.#options;
    let { waiting } = queue;
    for (const { entries } of this.#received) waiting += entries.length;
    if (!isDue(waiting)) return;
    for (const received of this.#received.splice(0)) this.#appendReceived(received);
    const { term, leader, role } = raft();
    if (role === "leader") this.#attemptHere(term);
    else if (leader !== 0n && leader !== self && isConnected(leader)) this.#attemptThere(leader, term);
  }

  /** Another member forwards its proposals to this one. */
  received(from: MemberId, attempt: PeerMessage & { kind: "propose" }): void {
    const { session, sequence } = attempt;
    // Safety: a duplicate or late message must not be appended again. A duplicate of a rejected one gets no
    // response either: it is retried in the next term.
    if (!this.#isNew(from, session, sequence)) return;
    this.#received.push({ from, attempt, entries: readable(attempt.data) });
  }

  #appendReceived({ from, attempt, entries }: ReceivedAttempt): void {
    const { raft, append, send } = this.#options;
    const { session, sequence } = attempt;
    const { role, term } = raft();
    // Safety: an attempt is valid in its own term only; the sender counts on that when it tries again.
    const isOurs = role === "leader" && term === attempt.term;
    if (!isOurs || !append(entries)) send(from, { kind: "refused", session, sequence });
    else this.#options.appendedFor(from);
  }

  /** The connection with a member broke: what was sent to it may not have arrived. */
  lost(member: MemberId): void {
    if (member === this.#sentTo) this.#options.queue.doubt();
  }

  refused(message: PeerMessage & { kind: "refused" }): void {
    if (message.session === this.#options.session) this.#options.queue.refused(message.sequence);
  }

  #isNew(from: MemberId, session: number, sequence: number): boolean {
    let sessions = this.#seen.get(from);
    if (!sessions) {
      sessions = new Map();
      this.#seen.set(from, sessions);
    }
    if (sequence <= (sessions.get(session) ?? 0)) return false;
    sessions.set(session, sequence);
    if (sessions.size > SESSIONS_MAX) sessions.delete(sessions.keys().next().value!);
    return true;
  }

  #attemptHere(term: number): void {
    const { queue, append } = this.#options;
    for (;;) {
      const attempt = queue.takeAttempt(term);
      if (!attempt) return;
      if (append(attempt.proposals.map(encodeProposal))) continue;
      queue.refused(attempt.sequence);
      return;
    }
  }

  #attemptThere(leader: MemberId, term: number): void {
    const { queue, session } = this.#options;
    const send = ({ sequence, proposals }: Attempt): boolean => {
      const data = encodeProposals(proposals);
      return this.#options.send(leader, { kind: "propose", term, session, sequence, data });
    };
    this.#sentTo = leader;
    // Safety: first, since a leader accepts attempts in the order of their numbers only.
    if (!queue.repeat(term, send)) return;
    for (;;) {
      const attempt = queue.takeAttempt(term);
      if (!attempt) return;
      if (send(attempt)) continue;
      queue.refused(attempt.sequence);
      return;
    }
  }
}

/**
 * The entries of an attempt. Safety: what can't be read would stop every member that applies it, so it is
 * never logged.
 */
function readable(data: Uint8Array): readonly Uint8Array[] {
  const entries = splitProposals(data);
  for (const entry of entries) decodeCommand(decodeProposal(entry).command);
  return entries;
}
