export { ByteReader } from "./codec/byte-reader.ts";
export { ByteWriter } from "./codec/byte-writer.ts";
export { decodeCommand, encodeCommand, type LogCommand } from "./codec/command-codec.ts";
export { fetchClusterDescription } from "./control/cluster-description.ts";
export { ControlClient } from "./control/control-client.ts";
export { MessagePortCarrier } from "./kv/frame-carrier.ts";
export { serveKvPort } from "./kv/kv-port-server.ts";
export { type KvSocketAddress, listenKvSocket } from "./kv/kv-socket.ts";
export {
  BOOTSTRAP_POINT,
  type FoundData,
  type LoadedState,
  loadAppliedState,
} from "./log/load-applied-state.ts";
export type { BackupStatus, LogBackup } from "./log/log-backup.ts";
export { peerUrlsInLog } from "./log/peer-urls-in-log.ts";
export { replayEntries, replayFromBootstrap } from "./log/replay-entries.ts";
export { ClusterMembership } from "./members/cluster-membership.ts";
export {
  clusterIdOf,
  type MemberAttributes,
  memberIdOf,
  parseInitialCluster,
} from "./members/member-attributes.ts";
export { EMPTY_CONF, MemberBook, type MemberView } from "./members/member-book.ts";
export type { HostNetwork } from "./peers/host-network.ts";
export {
  readPeerMessages,
  readSnapshotHead,
  writePeerMessages,
  writeSnapshotHead,
} from "./peers/peer-codec.ts";
export { JOIN_SERVER_NAME, type PeerTls, parsePeerUrl } from "./peers/peer-socket.ts";
export type { PeerTrafficCounts } from "./peers/peer-traffic.ts";
export type {
  ControlResponse,
  Peer,
  PeerHandlers,
  PeerMessage,
  PeerTransport,
  SnapshotHead,
} from "./peers/peer-transport.ts";
export { SocketPeerTransport } from "./peers/socket-peer-transport.ts";
export { decodeProposal, encodeProposals } from "./proposals/proposal-codec.ts";
export { Replica } from "./replica.ts";
export { ReplicaKv } from "./replica-kv.ts";
export type { ReplicaStatus } from "./replica-options.ts";
export { pausedScheduler, turnScheduler } from "./scheduler.ts";
export { decodeState, encodeState } from "./snapshots/snapshot-codec.ts";
export { storeOptionsOf } from "./state/store-options.ts";
export { untilPublished } from "./until-published.ts";
export type { AutoCompaction } from "./upkeep/auto-compactor.ts";
export type { DurationSummary } from "./upkeep/duration-summary.ts";
export type { SnapshotCounts } from "./upkeep/replica-counts.ts";
export type { DiskSpace } from "./upkeep/space-guard.ts";
