/**
 * The `EtcdBackend` port: what the etcd API needs of its member. `Kv` and `Membership` do most of the work;
 * the rest (users, alarms, hashes) is read from the state machine.
 */

import type { Family } from "@quorate/metrics";
import type { CallOptions, Command, CommandResponse, Kv, Membership, Store, TxnRequest } from "@quorate/mvcc";

/** A streamed backup: its length and its bytes. */
export interface SnapshotFile {
  readonly bytes: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** One member, as its etcd API sees it. */
export interface EtcdBackend {
  readonly kv: Kv;
  readonly membership: Membership;
  /** Throws what `kv.txn` does for an invalid request. */
  checkTxn(request: TxnRequest): void;
  /** This member's state machine: another one after a snapshot was installed. */
  store(): Store;
  /** Proposes a command; resolves when it is applied here, rejects with Kv's errors. */
  propose(command: Command, options?: CallOptions): Promise<CommandResponse | undefined>;
  /** Whether this member knows a leader. */
  hasLeader(): boolean;
  /** How long it has known none; absent: for too long to wait for an election. */
  leaderlessMs?(): number;
  /** Whether this member leads. */
  isLeader(): boolean;
  isLearner(): boolean;
  /** The applied state as of the call, in etcd's snapshot file format. `signal` stops the reading. */
  snapshot(storageVersion?: string, signal?: AbortSignal): Promise<SnapshotFile>;
  /** More for /metrics, in Prometheus' text form. */
  metrics?(): readonly Family[];
  /** Bytes the state takes on disk, and how many may be used. */
  dbSize(): Promise<{ readonly bytes: number; readonly quotaBytes: number }>;
}
