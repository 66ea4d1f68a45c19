/**
 * An in-memory Membership to go with `LocalKv`: the same rules and errors, without real members. An added
 * member counts as started and caught up once `start` is called.
 */
import { CodedError } from "@quorate/base";
import type { MemberStatus } from "./kv.ts";
import { checkPeerUrls, checkUrlsAreFree, type Membership, type NewMember } from "./membership.ts";

/** Members that exist by name only; the first leads. */
export class LocalMembership implements Membership {
  readonly #members = new Map<bigint, MemberStatus>();
  #leader: bigint;
  #nextId: bigint;

  constructor(first: MemberStatus) {
    this.#members.set(first.id, first);
    this.#leader = first.id;
    this.#nextId = first.id + 1n;
  }

  get leader(): bigint {
    return this.#leader;
  }

  /** The member `id` has started, under this name. */
  start(id: bigint, name: string): void {
    this.#members.set(id, { ...this.#find(id), name });
  }

  async list(): Promise<readonly MemberStatus[]> {
    return [...this.#members.values()];
  }

  async add(member: NewMember): Promise<MemberStatus> {
    return this.#add(member, [...this.#members.values()]);
  }

  async remove(id: bigint): Promise<void> {
    this.#checkRemoval(id, 1);
    this.#members.delete(id);
    if (this.#leader === id) this.#leader = this.#voters()[0]!.id;
  }

  async replace(id: bigint, member: NewMember): Promise<MemberStatus> {
    checkPeerUrls(member.peerUrls);
    this.#checkRemoval(id, member.isLearner ? 1 : 0);
    const others = [...this.#members.values()].filter((other) => other.id !== id);
    const added = this.#add(member, others);
    this.#members.delete(id);
    if (this.#leader === id) this.#leader = this.#voters()[0]!.id;
    return added;
  }

  async update(id: bigint, peerUrls: readonly string[]): Promise<void> {
    checkPeerUrls(peerUrls);
    const member = this.#find(id);
    checkUrlsAreFree(
      peerUrls,
      [...this.#members.values()].filter((other) => other !== member),
    );
    this.#members.set(id, { ...member, peerUrls });
  }

  async promote(id: bigint): Promise<void> {
    const member = this.#find(id);
    const shown = id.toString(16);
    if (!member.isLearner) throw new CodedError("NOT_A_LEARNER", `member ${shown} is not a learner`);
    if (member.name === "") throw new CodedError("LEARNER_NOT_READY", `member ${shown} has not started yet`);
    this.#members.set(id, { ...member, isLearner: false });
  }

  async moveLeader(to: bigint): Promise<void> {
    if (!this.#voters().some(({ id }) => id === to)) {
      throw new CodedError("BAD_LEADER_TRANSFEREE", `member ${to.toString(16)} is not a voting member`);
    }
    this.#leader = to;
  }

  #add({ peerUrls, isLearner }: NewMember, others: readonly MemberStatus[]): MemberStatus {
    checkPeerUrls(peerUrls);
    checkUrlsAreFree(peerUrls, others);
    const member = { id: this.#nextId++, name: "", peerUrls, clientUrls: [], isLearner };
    this.#members.set(member.id, member);
    return member;
  }

  #checkRemoval(id: bigint, votersLeft: number): void {
    const member = this.#find(id);
    if (member.isLearner || this.#voters().length > votersLeft) return;
    throw new CodedError("LAST_VOTER", `member ${id.toString(16)} is the only one that votes`);
  }

  #find(id: bigint): MemberStatus {
    const member = this.#members.get(id);
    if (!member) throw new CodedError("MEMBER_NOT_FOUND", `member ${id.toString(16)} is not in the cluster`);
    return member;
  }

  #voters(): readonly MemberStatus[] {
    return [...this.#members.values()].filter((member) => !member.isLearner);
  }
}
