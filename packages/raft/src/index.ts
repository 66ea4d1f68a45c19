export { changedConf, decodeConfChange, encodeConfChange, leavesJoint, NO_CONF } from "./conf-change.ts";
export type { DurableLog, LogBatch, LogPoint, RecoveredLog } from "./durable-log.ts";
export { MemoryRaftLog } from "./memory-raft-log.ts";
export {
  type ConfChange,
  type ConfChangeType,
  type ConfState,
  type Entry,
  type HardState,
  type MemberId,
  type Message,
  type MessageType,
  NO_MEMBER,
  type ReadState,
  type Ready,
  type SnapshotMeta,
  type SoftState,
} from "./message.ts";
export { allMembers, quorumIndex } from "./quorum.ts";
export { type FollowerStatus, Raft, type RaftStatus } from "./raft.ts";
export { RAFT_DEFAULTS, type RaftConfig } from "./raft-config.ts";
