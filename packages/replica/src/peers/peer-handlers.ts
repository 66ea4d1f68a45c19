/**
 * The callbacks of a replica's transport: each is guarded, and its work is batched with the rest of the turn.
 */
import { CodedError } from "@quorate/base";
import type { MemberId } from "@quorate/raft";
import type { MemberBook } from "../members/member-book.ts";
import type { ReplicaOptions } from "../replica-options.ts";
import type { SnapshotExchange } from "../snapshots/snapshot-exchange.ts";
import type { PeerInbox } from "./peer-inbox.ts";
import type { PeerHandlers } from "./peer-transport.ts";

/** The parts of the replica that peers reach. */
export interface PeerHandlersOptions {
  readonly options: ReplicaOptions;
  readonly inbox: PeerInbox;
  readonly snapshots: SnapshotExchange;
  readonly membership: () => MemberBook;
  readonly leader: () => MemberId;
  /** Runs what may break an invariant. */
  readonly guard: (run: () => void) => void;
  readonly wake: () => void;
  readonly failed: (error: Error) => void;
}

/** The handlers of one replica. */
export function peerHandlers(parts: PeerHandlersOptions): PeerHandlers {
  const { options, inbox, snapshots, membership, leader, guard, wake, failed } = parts;
  return {
    receive: (from, messages) =>
      guard(() => {
        inbox.receive(from, messages);
        wake();
      }),
    receiving: (from) =>
      guard(() => {
        if (inbox.receiving(from)) wake();
      }),
    lost: (member) =>
      guard(() => {
        inbox.lost(member, leader());
        wake();
      }),
    unreachable: (member) => guard(() => inbox.unreachable(member)),
    snapshot: (from, head, chunks) => snapshots.receive(from, head, chunks),
    describe: () => ({ clusterId: options.clusterId, members: membership().list() }),
    isRemoved: (member) => membership().isRemoved(member),
    isReplaced: (member, directoryId) => membership().isReplaced(member, directoryId),
    misdirected: (from, to) => {
      // The cluster ID comes from the first member's flags, so its replacement derives it from them again.
      const hasAlwaysBeenAlone =
        [...membership().ids(), ...membership().removed()].join() === `${options.id}`;
      if (hasAlwaysBeenAlone) failed(secondCluster(from, to));
    },
    control: options.control,
    refused: (by, refusal, reason) => {
      const fatal = inbox.fatalRejection(by, refusal, reason);
      if (fatal) failed(fatal);
    },
  };
}

function secondCluster(from: MemberId, to: MemberId): CodedError<"MEMBER_MISMATCH"> {
  const message =
    `this member has begun a second cluster: member ${from.toString(16)} of the first looks for member ` +
    `${to.toString(16)} at this peer URL. Move the data directory away (except for pki), and start with ` +
    "--initial-cluster-state existing and an --initial-cluster that names all members. " +
    "If this member was restored to replace that cluster, stop the old members instead";
  return new CodedError("MEMBER_MISMATCH", message);
}
