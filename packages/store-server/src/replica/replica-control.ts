/**
 * What the application asks of its replica besides Kv: status, membership, stopping. Plain data both ways.
 */
import { ClusterMembership, type MemberView, type Replica, type ReplicaStatus } from "@quorate/replica";

/** An open member. */
export interface OpenReplica {
  readonly replica: Replica;
  stop(options?: { readonly transferLeadership?: boolean }): Promise<void>;
}

/** A request; ids are member ids. */
export type ReplicaRequest =
  | { readonly op: "status" }
  | { readonly op: "stop"; readonly transferLeadership: boolean }
  | { readonly op: "members"; readonly linearizable: boolean }
  | { readonly op: "member-add"; readonly peerUrls: readonly string[]; readonly learner: boolean }
  | { readonly op: "member-remove"; readonly id: bigint }
  /** `id` goes and a new member comes: both or neither. */
  | {
      readonly op: "member-replace";
      readonly id: bigint;
      readonly peerUrls: readonly string[];
      readonly learner: boolean;
    }
  | { readonly op: "member-promote"; readonly id: bigint }
  | { readonly op: "member-update"; readonly id: bigint; readonly peerUrls: readonly string[] }
  | { readonly op: "move-leader"; readonly id: bigint };

/** The answer to a request: the status, the members as they are then, or nothing. */
export type ReplicaAnswer = ReplicaStatus | readonly MemberView[] | null;

/** Carries a request out on the replica's own thread. */
export async function answerControl(open: OpenReplica, request: ReplicaRequest): Promise<ReplicaAnswer> {
  const { replica } = open;
  const membership = new ClusterMembership(replica);
  switch (request.op) {
    case "status":
      return replica.status();
    case "stop":
      await open.stop({ transferLeadership: request.transferLeadership });
      return null;
    case "members":
      return membership.list(request.linearizable);
    case "member-add":
      await membership.add({ peerUrls: request.peerUrls, isLearner: request.learner });
      break;
    case "member-remove":
      await membership.remove(request.id);
      break;
    case "member-replace":
      await membership.replace(request.id, { peerUrls: request.peerUrls, isLearner: request.learner });
      break;
    case "member-promote":
      await membership.promote(request.id);
      break;
    case "member-update":
      await membership.update(request.id, request.peerUrls);
      break;
    case "move-leader":
      await membership.moveLeader(request.id);
  }
  return membership.list(false);
}
