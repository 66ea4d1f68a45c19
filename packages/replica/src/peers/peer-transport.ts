/**
 * The PeerTransport port: messages between the members of a cluster, unreliable as raft expects it (dropped,
 * never changed; those of one connection in order), and snapshot streams for a member that fell behind.
 * `SocketPeerTransport` is the real one, `MemoryPeerNetwork` the in-memory one.
 */
import type { MemberId, Message, SnapshotMeta } from "@quorate/raft";
import type { MemberAttributes } from "../members/member-attributes.ts";
import type { PeerTrafficCounts } from "./peer-traffic.ts";

/** What members send each other between snapshots. */
export type PeerMessage =
  | { readonly kind: "raft"; readonly message: Message }
  /** Proposals for the leader of exactly this term, in the form that an entry has. */
  | {
      readonly kind: "propose";
      readonly term: number;
      /** Changes with every restart of a member. */
      readonly session: number;
      /** Ascends within a session. */
      readonly sequence: number;
      readonly data: Uint8Array;
    }
  /** The proposals of that `propose` were not appended and never will be. */
  | { readonly kind: "refused"; readonly session: number; readonly sequence: number }
  /** A call that only the leader can serve; `body` is packed data. */
  | { readonly kind: "ask"; readonly session: number; readonly sequence: number; readonly body: Uint8Array }
  | {
      readonly kind: "answer";
      readonly session: number;
      readonly sequence: number;
      readonly body: Uint8Array;
    };

/** Another member, as the configuration names it. */
export interface Peer {
  readonly id: MemberId;
  /** `https://host:port`; tried in order. */
  readonly urls: readonly string[];
}

/** The header of a snapshot transfer. */
export interface SnapshotHead {
  /** The raft message that announces it; stepped into raft once the state has arrived. */
  readonly message: Message;
  readonly meta: SnapshotMeta;
}

/** The cluster, as one of its members sees it. */
export interface ClusterDescription {
  readonly clusterId: bigint;
  readonly members: readonly MemberAttributes[];
}

/** Why a member rejected a connection. */
export type PeerRejection =
  | "CLUSTER_MISMATCH"
  | "MEMBER_MISMATCH"
  | "MEMBER_REMOVED"
  | "PROTOCOL_MISMATCH"
  /** It lost its data directory, and with it its vote and log, so it can't continue under its ID. */
  | "DIRECTORY_REPLACED";

/** The response to an admin call. */
export interface ControlResponse {
  readonly result: unknown;
  /** Sent before the result. */
  readonly chunks?: AsyncIterable<Uint8Array>;
}

/** A transport's callbacks; never called synchronously from one of its own methods. */
export interface PeerHandlers {
  receive(from: MemberId, messages: readonly PeerMessage[]): void;
  /** Part of a frame of the member's messages has arrived, and the rest is on its way. */
  receiving?(from: MemberId): void;
  /** The connection from or to the member was reset or closed: its process is likely gone. */
  lost(member: MemberId): void;
  /** Messages for the member were dropped. */
  unreachable(member: MemberId): void;
  /**
   * Consumes the state; resolves when all of it is durable beside the state in use. Rejecting ends the
   * stream.
   */
  snapshot(from: MemberId, head: SnapshotHead, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** The cluster description for a joining member. */
  describe(): ClusterDescription;
  /** Whether this member was removed from the cluster: its connections are rejected. */
  isRemoved(member: MemberId): boolean;
  /** Whether the member was known with another data directory: its connections are rejected. */
  isReplaced?(member: MemberId, directoryId: bigint): boolean;
  /** A member of a cluster with this one's ID looks for the member `to` here, and was rejected. */
  misdirected?(from: MemberId, to: MemberId): void;
  /** Handles an admin call; absent if none are served. */
  control?(request: unknown): Promise<ControlResponse>;
  /** A peer has permanently rejected this member. */
  refused(by: MemberId, refusal: PeerRejection, reason: string): void;
}

/** The connections of one member with the others. */
export interface PeerTransport {
  /** Called once, before anything else. */
  start(handlers: PeerHandlers): void;
  /** The members to be connected with from now on, without this one. */
  setPeers(peers: readonly Peer[]): void;
  /**
   * Sends in order; false, after calling `unreachable`, where all of it was dropped. Never blocks, never
   * throws. What was sent may still be lost.
   */
  send(to: MemberId, messages: readonly PeerMessage[]): boolean;
  /** Sends a snapshot with backpressure; resolves when the receiver has acknowledged all of it. */
  sendSnapshot(to: MemberId, head: SnapshotHead, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** Whether messages to the member are likely to arrive. */
  isConnected(member: MemberId): boolean;
  /** The newest round trip to the member in milliseconds, 0 before the first; absent if none is timed. */
  roundTripMs?(member: MemberId): number;
  /** Traffic counters, one for each peer; absent if nothing is counted. */
  traffic?(): readonly PeerTrafficCounts[];
  close(): Promise<void>;
}

/** The longest of the newest round trips to those of `members` that are connected; 0 if none is timed. */
export function longestRoundTripMs(transport: PeerTransport, members: readonly MemberId[]): number {
  let longestMs = 0;
  for (const member of members) {
    if (transport.isConnected(member)) longestMs = Math.max(longestMs, transport.roundTripMs?.(member) ?? 0);
  }
  return longestMs;
}
