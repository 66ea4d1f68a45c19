/**
 * The Membership port on a remote replica, reached over its thread's message port or over a member's peer
 * port. The replica enforces the timeouts.
 */
import { CodedError } from "@quorate/base";
import type { Membership, NewMember } from "@quorate/mvcc";
import type { MemberView } from "@quorate/replica";
import type { ReplicaRequest } from "./replica-control.ts";

/** A request that both transports accept. */
type MemberRequest = Exclude<ReplicaRequest, { op: "status" | "stop" }>;

/** The membership according to the member that `ask` reaches. */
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

  /** The response lists all members; a peer URL identifies exactly one. */
  async #added(request: MemberRequest & { readonly peerUrls: readonly string[] }): Promise<MemberView> {
    const members = await this.#members(request);
    const added = members.find(({ peerUrls }) => peerUrls.some((url) => request.peerUrls.includes(url)));
    if (!added) throw new CodedError("MEMBER_NOT_FOUND", "the member was added and is gone already");
    return added;
  }
}
