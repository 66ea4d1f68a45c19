/** The application's requests to its replica besides Kv: status, membership, stop. Plain data both ways. */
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
  /** Atomically removes `id` and adds a new member. */
  | {
      readonly op: "member-replace";
      readonly id: bigint;
      readonly peerUrls: readonly string[];
      readonly learner: boolean;
    }
  | { readonly op: "member-promote"; readonly id: bigint }
  | { readonly op: "member-update"; readonly id: bigint; readonly peerUrls: readonly string[] }
  | { readonly op: "move-leader"; readonly id: bigint };

/** The response to a request: the status, the resulting member list, or nothing. */
export type ReplicaResponse = ReplicaStatus | readonly MemberView[] | null;

/** Executes a request on the replica's thread. */
export async function handleControlRequest(
  open: OpenReplica,
  request: ReplicaRequest,
): Promise<ReplicaResponse> {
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
