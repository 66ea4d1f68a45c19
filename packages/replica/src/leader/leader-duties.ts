/**
 * What the leader does for the cluster on request: lease renewals, membership changes, leadership transfer.
 */
import { type Clock, CodedError, sleepOn } from "@quorate/base";
import { type KvHash, kvError } from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import type { MemberBook } from "../members/member-book.ts";
import type { MemberChanges } from "../members/member-changes.ts";
import type { SpaceQuorum } from "../upkeep/space-quorum.ts";
import type { LeaderCall } from "./leader-calls.ts";
import type { Lessor } from "./lessor.ts";

/** What the duties need of the replica. */
export interface LeaderDutiesOptions {
  readonly self: MemberId;
  readonly clock: Clock;
  /** The timeout of a leadership transfer. */
  readonly transferMs: number;
  readonly leases: Lessor;
  readonly changes: MemberChanges;
  readonly membership: () => MemberBook;
  readonly leader: () => MemberId;
  readonly barrier: () => Promise<void>;
  readonly hash: (revision: number) => Promise<KvHash>;
  readonly space: Pick<SpaceQuorum, "reportShort">;
  /** Starts Raft's leadership transfer. */
  readonly transfer: (to: MemberId) => void;
}

const LOOK_MS = 10;

/** Executes the calls that LeaderCalls brings to the leader. */
export class LeaderDuties {
  readonly #options: LeaderDutiesOptions;

  constructor(options: LeaderDutiesOptions) {
    this.#options = options;
  }

  /** `from`: the calling member. Throws NOT_LEADER if this member does not lead (any more). */
  async carryOut(call: LeaderCall, from?: MemberId): Promise<unknown> {
    const { leases, changes, leader, self, barrier, hash } = this.#options;
    if (call.op === "move-leader") return this.moveLeader(call.member);
    if (call.op === "short-of-space") return this.#options.space.reportShort(from ?? self);
    if (call.op === "change-members" || call.op === "replace-member") return changes.carryOut(call);
    if (call.op === "lease-renew") {
      const ttls = await leases.renew([call.lease, ...(call.more ?? [])], from);
      return call.more ? ttls : ttls[0];
    }
    await barrier();
    if (call.op === "hash-kv") return hash(call.revision);
    if (leader() !== self) throw new CodedError("NOT_LEADER", "this member is not the leader");
    return leases.remainingSeconds(call.lease);
  }

  /** Resolves when `to` leads. Throws BAD_LEADER_TRANSFEREE, or TIMEOUT if the transfer does not complete. */
  async moveLeader(to: MemberId): Promise<void> {
    const { membership, self, transfer, clock, transferMs, leader } = this.#options;
    if (!membership().conf.voters.includes(to)) {
      throw new CodedError("BAD_LEADER_TRANSFEREE", `member ${to.toString(16)} is not a voting member`);
    }
    if (membership().find(to)?.isArbiter) {
      const message = `member ${to.toString(16)} is an arbiter: choose a member that serves clients`;
      throw new CodedError("BAD_LEADER_TRANSFEREE", message);
    }
    if (to === self) return;
    transfer(to);
    const end = clock.now() + transferMs;
    while (leader() !== to) {
      if (clock.now() > end) throw kvError("TIMEOUT");
      await sleepOn(clock, LOOK_MS);
    }
  }

  /** Transfers leadership to the most up-to-date voter of `candidates` that is no arbiter. Never rejects. */
  async handOver(
    candidates: readonly { readonly id: MemberId; readonly match: number }[],
    note: (line: string) => void,
  ): Promise<void> {
    const { self, membership } = this.#options;
    const { voters } = membership().conf;
    const [best] = candidates
      .filter(({ id }) => id !== self && voters.includes(id) && !membership().find(id)?.isArbiter)
      .sort((a, b) => b.match - a.match);
    if (!best) return;
    note(`transferring the leadership to member ${best.id.toString(16)}`);
    await this.moveLeader(best.id).catch((error: Error) =>
      note(`the leadership transfer failed: ${error.message}`),
    );
  }
}
