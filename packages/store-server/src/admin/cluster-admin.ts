/**
 * The ClusterAdmin port: cluster administration for the CLI, over the members' peer ports (`PeerAdmin`) or
 * their etcd API (`EtcdAdmin`).
 */
import type { BackupStatus } from "@quorate/replica";

/** An entry of the member list. */
export interface AdminMember {
  readonly id: bigint;
  /** Empty until it has started for the first time. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  readonly isArbiter?: boolean;
}

/** The status that a member reports; unknown fields are absent. */
export interface AdminStatus {
  readonly id: bigint | undefined;
  readonly name: string;
  readonly endpoint: string;
  readonly role: "leader" | "follower" | "learner" | "candidate" | "unknown";
  readonly isArbiter?: boolean;
  readonly term?: number;
  readonly lastIndex?: number;
  readonly appliedIndex?: number;
  readonly revision?: number;
  readonly dbSizeBytes?: number;
  readonly alarms: readonly string[];
  /** The 99th percentile of WAL write latency. */
  readonly diskMsP99?: number;
  /** Absent without `--backup-url`, and over the etcd API. */
  readonly backup?: BackupStatus;
  /** Why no status is available. */
  readonly problem?: string;
}

/** A cluster that can be administered. Calls reject with CodedErrors of one line. */
export interface ClusterAdmin {
  members(): Promise<readonly AdminMember[]>;
  /** The status of every known member. */
  status(): Promise<readonly AdminStatus[]>;
  /** Resolves with the new member. */
  add(peerUrls: readonly string[], isLearner: boolean): Promise<AdminMember>;
  remove(id: bigint): Promise<void>;
  /**
   * Replaces member `id`; resolves with the new member. Atomic over the peer ports. etcd's API has no such
   * call: there the removal stays if the add fails.
   */
  replace(id: bigint, peerUrls: readonly string[], isLearner: boolean): Promise<AdminMember>;
  promote(id: bigint): Promise<void>;
  update(id: bigint, peerUrls: readonly string[]): Promise<void>;
  moveLeader(to: bigint): Promise<void>;
  /** The bytes of a backup. */
  backup(): AsyncIterable<Uint8Array>;
  close(): void;
}
