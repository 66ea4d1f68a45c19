/**
 * Starts a pre-vote when the leader has been silent for the adaptive election timeout, before Raft's own
 * ticks would. The leader stays unless it has timed out on a quorum.
 *
 * Time in which this process was stalled does not count: the leader's messages may be waiting in the socket,
 * or the whole machine was paused and the leader with it.
 *
 * In the middle of a frame only Raft's own, longest timeout applies: the link is slow and saturated then, and
 * its pauses say little about the leader.
 */
import type { Clock, Timer } from "@quorate/base";
import { type MemberId, NO_MEMBER, type Raft } from "@quorate/raft";
import type { ReplicaTimes } from "../replica-times.ts";
import type { ElectionTimeout } from "./election-timeout.ts";

/** The stagger between two voters' campaigns: the earlier one may have failed along with the leader. */
const TURN_MS = 40;
/** A timer later than this indicates a stall, which also delayed the sockets. */
const PUNCTUAL_MS = 10;

/** What the watch needs of the replica. */
export interface LeaderFailureDetectorOptions {
  readonly clock: Clock;
  readonly raft: Pick<Raft, "head" | "loseLeader" | "campaign">;
  readonly times: ReplicaTimes;
  readonly timeout: ElectionTimeout;
  /** The newest round trip to the member. */
  readonly roundTripMs: (member: MemberId) => number;
  /** Runs a step of raft outside of a tick; does nothing once the member has stopped. */
  readonly act: (run: () => void) => void;
  readonly note: (line: string) => void;
}

/** One member's failure detector for its leader. */
export class LeaderFailureDetector {
  readonly #options: LeaderFailureDetectorOptions;
  /** The term of the last leader message. */
  #term = 0;
  #heardAt = 0;
  /** How long this process has been stalled since then. */
  #stalledMs = 0;
  /** When part of a frame came last, unless an append has been completed since. */
  #partAt = Number.NEGATIVE_INFINITY;
  #tickedAt = 0;
  #timer: Timer | undefined;

  constructor(options: LeaderFailureDetectorOptions) {
    this.#options = options;
  }

  /** Whether the leader's last message is so recent that a partial frame adds nothing. */
  get wasJustHeard(): boolean {
    const { clock, times } = this.#options;
    return this.#isFollowing && clock.now() - this.#heardAt < times.heartbeatMs / 2;
  }

  /** Raft has accepted an append or heartbeat from its leader, or a partial frame as one. */
  heard(what: "app" | "heartbeat" | "part"): void {
    const { clock, raft, times, timeout } = this.#options;
    const now = clock.now();
    // The tick reports a stall of this process, before or after this message.
    const stalledMs = this.#stalledMs + Math.max(0, now - this.#tickedAt - times.heartbeatMs);
    if (raft.head.term === this.#term) timeout.delayed(now - this.#heardAt - stalledMs - times.heartbeatMs);
    this.#term = raft.head.term;
    this.#heardAt = now;
    // A heartbeat may have come by the second connection, with the frame still on its way.
    if (what !== "heartbeat") this.#partAt = what === "part" ? now : Number.NEGATIVE_INFINITY;
    this.#stalledMs = 0;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Called on every tick, which was `lateMs` late. */
  tick(lateMs: number): void {
    const { clock, raft, times, timeout, roundTripMs } = this.#options;
    this.#tickedAt = clock.now();
    timeout.age(times.heartbeatMs);
    timeout.delayed(lateMs);
    if (!this.#isFollowing) return;
    timeout.roundTrip(roundTripMs(raft.head.leader));
    this.#stalledMs = Math.min(this.#stalledMs + lateMs, clock.now() - this.#heardAt);
    this.#timer?.cancel();
    const { ms } = timeout;
    const leftMs = this.#heardAt + this.#stalledMs + ms - clock.now();
    const isInFrame = this.#heardAt - this.#partAt < times.electionMs;
    // The longest timeout is raft's own.
    if (leftMs > times.heartbeatMs || ms >= times.electionMs || isInFrame) return;
    const waitMs = Math.max(1, leftMs);
    const dueAt = clock.now() + waitMs;
    this.#after(waitMs, () => {
      if (clock.now() - dueAt <= PUNCTUAL_MS) this.#giveUp();
      else this.#after(PUNCTUAL_MS, () => this.#giveUp());
    });
  }

  get #isFollowing(): boolean {
    const { role, leader, term } = this.#options.raft.head;
    return role === "follower" && leader !== NO_MEMBER && term === this.#term;
  }

  #giveUp(): void {
    if (!this.#isFollowing) return;
    const { clock, raft, note } = this.#options;
    const { leader, term } = raft.head;
    note(`member ${leader.toString(16)} has been silent for ${Math.round(clock.now() - this.#heardAt)} ms`);
    const votersAhead = raft.loseLeader(leader);
    if (votersAhead === 0) return;
    this.#after(votersAhead * TURN_MS, () => {
      if (raft.head.term === term && raft.head.role === "follower") raft.campaign();
    });
  }

  #after(ms: number, run: () => void): void {
    const { clock, act } = this.#options;
    this.#timer = clock.setTimer(ms, () => act(run));
  }
}
