export type { ApplyContext, ApplyResult } from "./apply-result.ts";
export {
  type AuthRequest,
  type Caller,
  decodeAuthRequest,
  encodeAuthRequest,
  type Permission,
  type PermissionType,
} from "./auth-request.ts";
export { AuthStore } from "./auth-store.ts";
export { bytesOf, textOf, textRange } from "./byte-text.ts";
export { checkDeleteRange, checkPut, checkRange, checkTxn, type RequestLimits } from "./check-request.ts";
export type { Command, CommandResponse, PlainCommand } from "./command.ts";
export { DeferredReads } from "./deferred-reads.ts";
export { FrozenHistory } from "./frozen-history.ts";
export type {
  CallOptions,
  Change,
  CommitTimes,
  CompactRequest,
  Compare,
  CompareResult,
  DeleteRangeRequest,
  DeleteRangeResponse,
  KeyValue,
  Kv,
  KvErrorCode,
  KvStatus,
  KvTaker,
  LeaseGrantRequest,
  LeaseId,
  LeaseStatus,
  MemberStatus,
  PutRequest,
  PutResponse,
  RangePiece,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
  Revision,
  SortOrder,
  SortTarget,
  TxnRequest,
  TxnResponse,
  Watch,
  WatchBatch,
  WatchRequest,
  WatchSink,
} from "./kv.ts";
export { isKvErrorCode, kvError } from "./kv-error.ts";
export { LeaseExpiry } from "./lease-expiry.ts";
export { LocalKv } from "./local-kv.ts";
export { LocalMembership } from "./local-membership.ts";
export { checkPeerUrls, checkUrlsAreFree, type Membership, type NewMember } from "./membership.ts";
export { MemoryOrderedStore } from "./memory-ordered-store.ts";
export {
  type OpenBatch,
  type OrderedStore,
  openBatch,
  type PageOptions,
  type StoreEntry,
  type StoreRange,
  type StoreWrite,
} from "./ordered-store.ts";
export type { ReadOnlyTxn } from "./read-only-txn.ts";
export { revisionKey, writeUint64 } from "./record.ts";
export { sortedKeyBytes } from "./sorted-lease-keys.ts";
export { stateDamage } from "./state-damage.ts";
export { StateDigest } from "./state-digest.ts";
export type { KvHash } from "./state-hash.ts";
export {
  type AuthRecord,
  isRevisionRecord,
  metaNameOf,
  type RecordBytes,
  readAuth,
  readLease,
  readMarks,
  readMetaRecords,
  readRevision,
  STATE_RANGES,
  type StateMarks,
  writeAlarm,
  writeAuth,
  writeLease,
  writeMarks,
  writeRevision,
} from "./state-record.ts";
export { RESTORE_REVISION_BUMP, StateRestore } from "./state-restore.ts";
export { MemoryStateStorage, type StagedState, type StatePoint, type StateStorage } from "./state-storage.ts";
export { Store } from "./store.ts";
export type { StoreOptions } from "./store-options.ts";
export { WatchHub } from "./watch-hub.ts";
