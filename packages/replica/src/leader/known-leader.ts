/** Tracks the current leader, and notifies the replica's parts of leader changes. */
import type { MemberId, SoftState } from "@quorate/raft";
import type { MemberChanges } from "../members/member-changes.ts";
import type { ReadBarrier } from "../read-barrier.ts";
import type { Lessor } from "./lessor.ts";

/** The parts of a replica that depend on the leader. */
export interface KnownLeaderOptions {
  readonly self: MemberId;
  readonly leases: Lessor;
  readonly changes: MemberChanges;
  readonly reads: ReadBarrier;
  readonly now: () => number;
  readonly note: (line: string) => void;
  readonly leaderChanged?: (leader: MemberId) => void;
}

/** The current leader. */
export class KnownLeader {
  readonly #options: KnownLeaderOptions;
  #leader: MemberId = 0n;
  #leading = false;
  #lostAt = Number.NEGATIVE_INFINITY;
  #leaderChanges = 0;
  /** The last term whose leader was counted: a leader that timed out and came back is no change. */
  #countedTerm = 0;
  #heartbeatFailures = 0;
  #tickedMs: number | undefined;

  constructor(options: KnownLeaderOptions) {
    this.#options = options;
  }

  /** 0n if none is known. */
  get leader(): MemberId {
    return this.#leader;
  }

  /** How long no leader has been known: 0 while there is one, infinite before the first. */
  get leaderlessMs(): number {
    return this.#leader === 0n ? this.#options.now() - this.#lostAt : 0;
  }

  /** Whether it is this member. */
  get leading(): boolean {
    return this.#leading;
  }

  /** For the metrics. */
  get counts(): { readonly leaderChanges: number; readonly heartbeatFailures: number } {
    return { leaderChanges: this.#leaderChanges, heartbeatFailures: this.#heartbeatFailures };
  }

  /** Called on every tick. Compat: a heartbeat after twice the interval counts as a failure for each peer. */
  tick(heartbeatMs: number, peers: number): void {
    const now = this.#options.now();
    if (this.#leading && this.#tickedMs !== undefined && now - this.#tickedMs > heartbeatMs * 2)
      this.#heartbeatFailures += peers;
    this.#tickedMs = this.#leading ? now : undefined;
  }

  /** Raft reports a change of role or leader. */
  changed({ leader, role }: SoftState, term: number): void {
    const { leases, changes, reads, now } = this.#options;
    const leading = role === "leader";
    const isOther = leader !== this.#leader;
    if (isOther && leader !== 0n && term !== this.#countedTerm) {
      this.#countedTerm = term;
      this.#leaderChanges++;
    }
    if (isOther) this.#tell(leader, term);
    if (leading && !this.#leading) leases.lead(term);
    if (!leading && this.#leading) {
      leases.follow();
      changes.leadershipLost();
    }
    if (isOther && leader === 0n) this.#lostAt = now();
    this.#leader = leader;
    this.#leading = leading;
    if (isOther) this.#options.leaderChanged?.(leader);
    if (isOther && leader !== 0n) reads.leaderChanged(now());
  }

  #tell(leader: MemberId, term: number): void {
    const { self, note } = this.#options;
    if (leader === 0n) note(`no leader in term ${term}`);
    else if (leader === self) note(`this member leads in term ${term}`);
    else note(`member ${leader.toString(16)} leads in term ${term}`);
  }
}
