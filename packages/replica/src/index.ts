export * from "./codec/byte-reader.ts";
export * from "./codec/byte-writer.ts";
export { decodeCommand, encodeCommand, type LogCommand } from "./codec/command-codec.ts";
export { fetchClusterDescription } from "./control/cluster-description.ts";
export { ControlClient } from "./control/control-client.ts";
export * from "./kv/frame-carrier.ts";
export * from "./kv/kv-port-server.ts";
export * from "./kv/kv-socket.ts";
export * from "./kv/port-kv.ts";
export * from "./log/load-applied-state.ts";
export * from "./log/log-trimmer.ts";
export { peerUrlsInLog } from "./log/peer-urls-in-log.ts";
export { replayEntries, replayFromBootstrap } from "./log/replay-entries.ts";
export * from "./members/cluster-membership.ts";
export * from "./members/member-attributes.ts";
export * from "./members/member-book.ts";
export type { HostNetwork } from "./peers/host-network.ts";
export * from "./peers/memory-peer-network.ts";
export {
  readPeerMessages,
  readSnapshotHead,
  writePeerMessages,
  writeSnapshotHead,
} from "./peers/peer-codec.ts";
export * from "./peers/peer-socket.ts";
export type { PeerTrafficCounts } from "./peers/peer-traffic.ts";
export type * from "./peers/peer-transport.ts";
export * from "./peers/socket-peer-transport.ts";
export { decodeProposal, encodeProposals } from "./proposals/proposal-codec.ts";
export * from "./replica.ts";
export * from "./replica-kv.ts";
export type * from "./replica-options.ts";
export * from "./scheduler.ts";
export * from "./snapshots/snapshot-codec.ts";
export { storeOptionsOf } from "./state/store-options.ts";
export { untilPublished } from "./until-published.ts";
export type { AutoCompaction } from "./upkeep/auto-compactor.ts";
export { type MemberHash, oddOnes } from "./upkeep/corruption-check.ts";
export * from "./upkeep/duration-histogram.ts";
export type { ReplicaCountsView, SnapshotCounts } from "./upkeep/replica-counts.ts";
export type { DiskSpace } from "./upkeep/space-guard.ts";
