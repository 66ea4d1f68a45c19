/**
 * The `Kv` port: etcd v3's key-value, lease and watch operations as one interface with three providers (the
 * embedded replica, the socket of a worker, an external etcd). Requests and responses carry etcd's field
 * meanings exactly.
 *
 * Ordering that every provider keeps: a response is delivered after the watch batches of every revision up to
 * the response's header revision, for the watches of the same connection that were open and not `isBehind`
 * when the call was made. So a cache that is fed by such a watch has seen a write when the write's promise
 * resolves, and has seen all that a `barrier` covers when the barrier resolves.
 */

import type { Caller } from "./auth-request.ts";

/** All int64 of the wire that are revisions or counts; safe integers inside. */
export type Revision = number;
/** Lease ids are unsigned 64-bit; 0n is "no lease". */
export type LeaseId = bigint;

export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  readonly version: number;
  readonly lease: LeaseId;
}

export interface ResponseHeader {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly revision: Revision;
  readonly raftTerm: number;
}

export type SortOrder = "none" | "ascend" | "descend";
export type SortTarget = "key" | "version" | "create" | "mod" | "value";

/** `rangeEnd` absent: one key; `[0]`: all keys from `key` on; otherwise [key, rangeEnd). */
export interface RangeRequest {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** 0 or absent: no limit. */
  readonly limit?: number;
  /** 0 or absent: the newest. Throws COMPACTED below the compaction, FUTURE_REVISION above the newest. */
  readonly revision?: Revision;
  readonly sortOrder?: SortOrder;
  readonly sortTarget?: SortTarget;
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly minModRevision?: Revision;
  readonly maxModRevision?: Revision;
  readonly minCreateRevision?: Revision;
  readonly maxCreateRevision?: Revision;
}

export interface RangeResponse {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  /** Keys in the range, whatever the limit. */
  readonly count: number;
  /**
   * Frees the memory of a large response at once, if the provider can: its keys and values must not be used
   * any more.
   */
  readonly release?: () => void;
}

export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease?: LeaseId;
  readonly prevKv?: boolean;
  readonly ignoreValue?: boolean;
  readonly ignoreLease?: boolean;
}

export interface PutResponse {
  readonly header: ResponseHeader;
  readonly prevKv?: KeyValue;
}

export interface DeleteRangeRequest {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly prevKv?: boolean;
}

export interface DeleteRangeResponse {
  readonly header: ResponseHeader;
  readonly deleted: number;
  readonly prevKvs: readonly KeyValue[];
}

export type CompareResult = "equal" | "not-equal" | "greater" | "less";
export type CompareTarget =
  | { readonly target: "version"; readonly version: number }
  | { readonly target: "create"; readonly createRevision: Revision }
  | { readonly target: "mod"; readonly modRevision: Revision }
  | { readonly target: "value"; readonly value: Uint8Array }
  | { readonly target: "lease"; readonly lease: LeaseId };

export type Compare = CompareTarget & {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly result: CompareResult;
};

export type RequestOp =
  | { readonly op: "range"; readonly request: RangeRequest }
  | { readonly op: "put"; readonly request: PutRequest }
  | { readonly op: "delete-range"; readonly request: DeleteRangeRequest }
  | { readonly op: "txn"; readonly request: TxnRequest };

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

export type ResponseOp =
  | { readonly op: "range"; readonly response: RangeResponse }
  | { readonly op: "put"; readonly response: PutResponse }
  | { readonly op: "delete-range"; readonly response: DeleteRangeResponse }
  | { readonly op: "txn"; readonly response: TxnResponse };

/** Where the time of a transaction went inside the store, in milliseconds. */
export interface CommitTimes {
  /** From its arrival until a quorum had it on disk. */
  readonly raftMs: number;
  /** Of that, the duration of this member's last WAL write with its fsync. */
  readonly syncMs: number;
  /** From then on, until it was applied here. */
  readonly applyMs: number;
}

export interface TxnResponse {
  readonly header: ResponseHeader;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
  /** Absent if the provider does not know. */
  readonly took?: CommitTimes;
}

export interface CompactRequest {
  readonly revision: Revision;
  /** Resolve only after the physical compaction has finished. */
  readonly physical?: boolean;
}

/** One key's change at one revision. */
export interface Change {
  readonly type: "put" | "delete";
  /** For a delete: key and modRevision (the revision of the delete), empty value, version 0. */
  readonly kv: KeyValue;
  /** The key's state before, where the watch asked for it and the history still holds it. */
  readonly prevKv?: KeyValue;
}

export interface WatchRequest {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** First revision of interest; absent or 0: from the next one on. */
  readonly startRevision?: Revision;
  readonly prevKv?: boolean;
  readonly noPut?: boolean;
  readonly noDelete?: boolean;
  /**
   * Also deliver empty batches as progress notifications with the revision the watch has reached (about every
   * 10 minutes when idle).
   */
  readonly progressNotify?: boolean;
  /**
   * The sink wants no more values than this. A provider that is ahead of its sink may then end the watch
   * without an error, after the batch that reaches it.
   */
  readonly bytesMax?: number;
}

/**
 * Revisions are whole within a batch and ascend over batches; none is left out, none comes twice.
 * A batch without changes is a progress notification: every change up to `revision` has been delivered.
 */
export interface WatchBatch {
  readonly revision: Revision;
  readonly changes: readonly Change[];
}

export interface WatchSink {
  batch(batch: WatchBatch): void;
  /**
   * Receives the first changes of a large revision, part by part; the next `batch` has the rest. Parts
   * followed by `closed` must be discarded. With this, a large revision may arrive after the response to its
   * write.
   */
  part?(part: WatchBatch): void;
  /**
   * The watch is over and delivers nothing more. COMPACTED carries details.compactRevision; a provider that
   * lost its connection reports UNAVAILABLE and the owner resumes from its last revision + 1; a slow sink
   * gets SLOW_WATCHER.
   */
  closed(error: Error | undefined): void;
}

export interface Watch {
  cancel(): void;
  /**
   * Requests a progress batch as soon as the watch is caught up. None comes for a watch that starts beyond
   * the next revision.
   */
  requestProgress(): void;
  /**
   * Whether it may still be catching up from the history, so that responses overtake its changes. A progress
   * batch ends that. Always false where responses wait for such a watch.
   */
  isBehind(): boolean;
}

export interface LeaseGrantRequest {
  /** 0n: the server chooses. */
  readonly id: LeaseId;
  readonly ttlSeconds: number;
}

export interface LeaseStatus {
  readonly id: LeaseId;
  /** Remaining seconds, -1 where the lease is gone. */
  readonly ttlSeconds: number;
  readonly grantedTtlSeconds: number;
  readonly keys: readonly Uint8Array[];
}

/**
 * Errors are CodedErrors with one of these codes; etcd-api maps them to etcd's gRPC texts, the registry to
 * Statuses.
 */
export type KvErrorCode =
  | "COMPACTED"
  | "FUTURE_REVISION"
  | "EMPTY_KEY"
  | "DUPLICATE_KEY"
  | "TOO_MANY_OPS"
  | "REQUEST_TOO_LARGE"
  | "VALUE_PROVIDED"
  | "LEASE_PROVIDED"
  | "KEY_NOT_FOUND"
  | "INVALID_SORT_OPTION"
  | "LEASE_NOT_FOUND"
  | "LEASE_EXISTS"
  | "LEASE_TTL_TOO_LARGE"
  | "NO_SPACE"
  | "CORRUPT"
  /** No leader, or the majority is gone: nothing was written. */
  | "NO_LEADER"
  /** The response did not come in time: the write may or may not have happened. */
  | "TIMEOUT"
  /** The leader changed while the write was in flight: it may or may not have happened. */
  | "LEADER_CHANGED"
  | "TOO_MANY_REQUESTS"
  | "UNAVAILABLE"
  | "STOPPED"
  | "SLOW_WATCHER";

/** How long a call may take; absent: the provider's request timeout (etcd: 5 s + 2 x election timeout). */
export interface CallOptions {
  readonly timeoutMs?: number;
  /**
   * The caller can retry on another member: the wait for a quorum ends with the provider's request timeout,
   * also if `timeoutMs` is longer.
   */
  readonly canFailOver?: boolean;
  readonly signal?: AbortSignal;
  /** The user that a write is made for under etcd's auth; it is authorized at apply time. */
  readonly caller?: Caller;
  /** For callers that encode the response of a txn or delete anyway; providers may ignore it. */
  readonly takeKvs?: KvTaker;
}

/**
 * Called for each large list of keys in a response. The function that it returns borrows the keys one by one,
 * in etcd's encoding, and returns true; that `kvs` or `prevKvs` stays empty.
 */
export type KvTaker = (of: ResponseOp) => (bytes: Buffer, start: number, end: number) => boolean;

/** Some keys of a range, in order. */
export interface RangePiece {
  readonly kvs: readonly KeyValue[];
  /** Whether it is the end of the range. */
  readonly isLast: boolean;
}

/** The key-value store, from any provider. */
export interface Kv {
  /**
   * A range at a given revision in pieces, of providers for which one call is cheaper than many. It ends
   * before the last piece where the store can't stream or the stream breaks: `range` reads the rest then.
   */
  rangePieces?(request: RangeRequest & { readonly revision: Revision }): AsyncIterable<RangePiece>;
  range(request: RangeRequest, options?: CallOptions): Promise<RangeResponse>;
  put(request: PutRequest, options?: CallOptions): Promise<PutResponse>;
  deleteRange(request: DeleteRangeRequest, options?: CallOptions): Promise<DeleteRangeResponse>;
  txn(request: TxnRequest, options?: CallOptions): Promise<TxnResponse>;
  compact(request: CompactRequest, options?: CallOptions): Promise<ResponseHeader>;

  /** Starts a watch; the sink may be called from now on, never synchronously within this call. */
  watch(request: WatchRequest, sink: WatchSink): Watch;

  /**
   * A linearizable read point without data: resolves with a revision at least as new as every write
   * acknowledged by any member before the call. Calls of one event-loop turn share one round.
   */
  barrier(options?: CallOptions): Promise<Revision>;
  /**
   * Such a revision at once, where it is known without a round. Unlike a barrier it says nothing of what
   * watches have delivered.
   */
  findLatestRevision?(): Revision | undefined;

  leaseGrant(request: LeaseGrantRequest, options?: CallOptions): Promise<LeaseStatus>;
  leaseRevoke(id: LeaseId, options?: CallOptions): Promise<ResponseHeader>;
  /** Renews; resolves with the new TTL in seconds, 0 if the lease is gone (as in etcd). */
  leaseKeepAlive(id: LeaseId, options?: CallOptions): Promise<number>;
  leaseTimeToLive(id: LeaseId, withKeys: boolean, options?: CallOptions): Promise<LeaseStatus>;
  leases(options?: CallOptions): Promise<readonly LeaseId[]>;

  /** This member's local view of itself and the cluster. */
  status(): Promise<KvStatus>;
  close(): Promise<void>;
}

export interface KvStatus {
  readonly header: ResponseHeader;
  /** 0n if none is known. */
  readonly leader: bigint;
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  readonly dbSizeBytes: number;
  readonly isLearner: boolean;
  readonly errors: readonly string[];
  readonly members: readonly MemberStatus[];
}

export interface MemberStatus {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}
