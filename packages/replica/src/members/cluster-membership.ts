/**
 * The Membership port on a replica in the same thread. The leader validates and proposes a change; it is done
 * when this member has applied it.
 *
 * No read barrier follows a change: an added member that is not running yet may have cost the quorum. The
 * local state also reveals a change whose response was lost, as when a leader removes itself.
 */
import { CodedError, hasCode, sleepOn } from "@quorate/base";
import {
  type CallOptions,
  checkPeerUrls,
  checkUrlsAreFree,
  kvError,
  type MemberStatus,
  type Membership,
  type NewMember,
} from "@quorate/mvcc";
import type { MemberId } from "@quorate/raft";
import type { LeaderCall } from "../leader/leader-calls.ts";
import type { Replica } from "../replica.ts";
import { memberIdOf } from "./member-attributes.ts";
import type { MemberBook, MemberView } from "./member-book.ts";
import { checkLearnerLimit } from "./reconfig-check.ts";

type MembershipCall = Extract<LeaderCall, { op: "change-members" | "replace-member" }>;

/** Membership limits, and how member IDs are derived. */
export interface ClusterMembershipOptions {
  /** --max-learners; absent: no limit. */
  readonly learnersMax?: number;
  /** The id of a new member; absent: as etcd makes it, of its URLs and the time. */
  readonly idOf?: (peerUrls: readonly string[]) => MemberId;
}

/** The interval of polling for an applied change. */
const LOOK_MS = 5;
/** Bound: the wait for the leader's response to a change that is already applied here; it may be lost. */
const RESPONSE_MS = 500;

/** The members, by the leader's calls and the applied state. */
export class ClusterMembership implements Membership {
  readonly #replica: Replica;
  readonly #learnersMax: number | undefined;
  readonly #idOf: (peerUrls: readonly string[]) => MemberId;

  constructor(replica: Replica, options: ClusterMembershipOptions = {}) {
    this.#replica = replica;
    this.#learnersMax = options.learnersMax;
    this.#idOf = options.idOf ?? ((peerUrls) => this.#freshId(peerUrls));
  }

  async list(linearizable: boolean, options: CallOptions = {}): Promise<readonly MemberView[]> {
    if (linearizable) await this.#replica.barrier(options);
    return this.#book.list();
  }

  async add({ peerUrls, isLearner }: NewMember, options: CallOptions = {}): Promise<MemberStatus> {
    checkPeerUrls(peerUrls);
    const learnersMax = this.#learnersMax;
    // Compat: a leader of an earlier release does not check it.
    if (isLearner) checkLearnerLimit(this.#book.list(), learnersMax);
    const member = this.#idOf(peerUrls);
    const change = isLearner ? "add-learner" : "add";
    const call = { op: "change-members", change, member, peerUrls, learnersMax } as const;
    await this.#change(call, (book) => book.find(member) !== undefined, options);
    return { id: member, name: "", peerUrls, clientUrls: [], isLearner };
  }

  async remove(id: MemberId, options: CallOptions = {}): Promise<void> {
    // Compat: in the data of earlier releases a removed member can be back, and must be able to go.
    if (this.#book.isRemoved(id) && !this.#book.find(id)) throw unknown(id);
    const call = { op: "change-members", change: "remove", member: id, peerUrls: [] } as const;
    await this.#change(call, (book) => !book.find(id), options);
  }

  async replace(
    leaving: MemberId,
    { peerUrls, isLearner: asLearner }: NewMember,
    options: CallOptions = {},
  ): Promise<MemberStatus> {
    checkPeerUrls(peerUrls);
    const member = this.#idOf(peerUrls);
    const call = { op: "replace-member", leaving, member, peerUrls, asLearner } as const;
    await this.#change(call, (book) => book.find(member) !== undefined && !book.find(leaving), options);
    return { id: member, name: "", peerUrls, clientUrls: [], isLearner: asLearner };
  }

  async update(id: MemberId, peerUrls: readonly string[], options: CallOptions = {}): Promise<void> {
    checkPeerUrls(peerUrls);
    await this.#replica.barrier(options);
    const known = this.#book.find(id);
    if (!known) throw unknown(id);
    checkUrlsAreFree(
      peerUrls,
      this.#book.list().filter((other) => other.id !== id),
    );
    await this.#replica.propose({ op: "member-update", member: { ...known, peerUrls } }, options);
  }

  async promote(id: MemberId, options: CallOptions = {}): Promise<void> {
    const call = { op: "change-members", change: "promote", member: id, peerUrls: [] } as const;
    await this.#change(call, (book) => book.find(id) !== undefined && !book.isLearner(id), options);
  }

  async moveLeader(to: MemberId, options: CallOptions = {}): Promise<void> {
    await this.#replica.callLeader({ op: "move-leader", member: to }, options);
  }

  get #book(): MemberBook {
    return this.#replica.state.membership;
  }

  /** Sends the change to the leader; resolves when it is applied here. */
  async #change(
    call: MembershipCall,
    isSeen: (book: MemberBook) => boolean,
    options: CallOptions,
  ): Promise<void> {
    const replica = this.#replica;
    const { clock } = replica.options;
    // It would have no visible effect: let the leader return the error.
    if (isSeen(this.#book)) {
      await replica.callLeader(call, options);
      return;
    }
    let refusal: unknown;
    let isPending = true;
    const { leader } = replica;
    void replica
      .callLeader(call, options)
      .catch((error: unknown) => {
        // A leader that removes itself can't respond any more.
        if (!hasCode(error, "STOPPED") && !hasCode(error, "LEADER_CHANGED")) refusal = error;
      })
      .then(() => {
        isPending = false;
      });
    const leaving = call.op === "replace-member" ? call.leaving : call.change === "remove" && call.member;
    const end = replica.deadline(options);
    while (!isSeen(this.#book)) {
      if (refusal !== undefined) throw refusal;
      // A removed member may only learn of it when the others reject its connections.
      if (leaving === replica.id && hasCode(replica.failure, "MEMBER_REMOVED")) return;
      if (clock.now() > end) throw kvError("TIMEOUT");
      await sleepOn(clock, LOOK_MS);
    }
    if (leaving === leader) return;
    // What is applied may be another client's change: additions at one URL within a second get the same ID.
    const responseEnd = Math.min(end, clock.now() + RESPONSE_MS);
    while (isPending && clock.now() < responseEnd) await sleepOn(clock, LOOK_MS);
    if (hasCode(refusal, "MEMBER_EXISTS", "MEMBER_NOT_FOUND", "NOT_A_LEARNER")) throw refusal;
  }

  #freshId(peerUrls: readonly string[]): MemberId {
    const now = Math.floor(this.#replica.options.clock.wallMs() / 1000);
    // A member added at these URLs within this second has the same ID, and IDs are never reused.
    for (let seconds = now; ; seconds++) {
      const id = memberIdOf(peerUrls, "", seconds);
      if (!this.#book.isRemoved(id) && !this.#book.find(id)) return id;
    }
  }
}

function unknown(id: MemberId): CodedError {
  return new CodedError("MEMBER_NOT_FOUND", `member ${id.toString(16)} is not in the cluster`);
}
