/**
 * The Membership port on a replica that is asked by requests: over its thread's port, or over the peer port
 * of a member anywhere. How long a call may take is the replica's to say.
 */
import { CodedError } from "@quorate/base";
import type { Membership, NewMember } from "@quorate/mvcc";
import type { MemberView } from "@quorate/replica";
import type { ReplicaRequest } from "./replica-control.ts";

/** A request that can be asked from anywhere. */
type MemberRequest = Exclude<ReplicaRequest, { op: "status" | "stop" }>;

/** The members, as whoever answers `ask` knows them. */
export class RemoteMembership implements Membership {
  readonly #ask: (request: MemberRequest) => Promise<unknown>;

  constructor(ask: (request: MemberRequest) => Promise<unknown>) {
    this.#ask = ask;
  }

  list(linearizable: boolean): Promise<readonly MemberView[]> {
    return this.#members({ op: "members", linearizable });
  }

  add({ peerUrls, isLearner: learner }: NewMember): Promise<MemberView> {
    return this.#added({ op: "member-add", peerUrls, learner });
  }

  async remove(id: bigint): Promise<void> {
    await this.#ask({ op: "member-remove", id });
  }

  replace(id: bigint, { peerUrls, isLearner: learner }: NewMember): Promise<MemberView> {
    return this.#added({ op: "member-replace", id, peerUrls, learner });
  }

  async update(id: bigint, peerUrls: readonly string[]): Promise<void> {
    await this.#ask({ op: "member-update", id, peerUrls });
  }

  async promote(id: bigint): Promise<void> {
    await this.#ask({ op: "member-promote", id });
  }

  async moveLeader(to: bigint): Promise<void> {
    await this.#ask({ op: "move-leader", id: to });
  }

  async #members(request: MemberRequest): Promise<readonly MemberView[]> {
    return (await this.#ask(request)) as readonly MemberView[];
  }

  /** The answer holds all members; a URL belongs to one of them alone. */
  async #added(request: MemberRequest & { readonly peerUrls: readonly string[] }): Promise<MemberView> {
    const members = await this.#members(request);
    const added = members.find(({ peerUrls }) => peerUrls.some((url) => request.peerUrls.includes(url)));
    if (!added) throw new CodedError("MEMBER_NOT_FOUND", "the member was added and is gone already");
    return added;
  }
}
