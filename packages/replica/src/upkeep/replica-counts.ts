/** A member's metrics counters, beyond those of its parts. */

import { Distribution } from "@quorate/metrics";
import type { MemberId } from "@quorate/raft";
import type { LeaseCounts } from "../leader/lessor.ts";
import type { ApplyCounts } from "../state/apply-times.ts";
import type { CompactionCounts } from "./compaction-times.ts";
import { DURATION_BUCKETS_MS, type DurationSummary, summaryOf } from "./duration-summary.ts";

/** Snapshots to or from one other member. */
export interface SnapshotCounts {
  readonly id: MemberId;
  readonly underWay: number;
  readonly succeeded: number;
  readonly failed: number;
  /** Of those that succeeded. */
  readonly durations: DurationSummary;
}

/** A copy of the counters for the metrics. */
export interface ReplicaCountsView {
  readonly failedProposals: number;
  readonly failedReads: number;
  /** Whether this member is installing a snapshot. */
  readonly isInstalling: boolean;
  /** Bytes that were written to the log. */
  readonly logWrittenBytes: number;
  /** Writes of the log, each made durable. */
  readonly logWrite: DurationSummary;
  /** The same without their syncs. */
  readonly logWriteCall: DurationSummary;
  readonly slowReads: number;
  readonly promotions: number;
  readonly leases: LeaseCounts;
  readonly applies: ApplyCounts;
  readonly compactions: CompactionCounts;
  /** Batches written to the applied state. */
  readonly stateWrite: DurationSummary;
  readonly snapshotsSent: readonly SnapshotCounts[];
  readonly snapshotsReceived: readonly SnapshotCounts[];
}

interface CountingParts {
  readonly proposals: { readonly failures: number };
  readonly reads: { readonly failures: number; readonly slowRounds: number };
  readonly writer: { readonly writtenBytes: number };
  readonly snapshots: { readonly isInstalling: boolean };
  readonly changes: { readonly promotions: number };
  readonly leases: { readonly counts: LeaseCounts };
  readonly applier: { readonly times: { readonly counts: ApplyCounts } };
  readonly background: { readonly compactions: { readonly counts: CompactionCounts } };
}

/** etcd's buckets of `snapshot_send_total_duration_seconds`. */
const SNAPSHOT_BUCKETS_MS = Array.from({ length: 10 }, (_, i) => 100 * 2 ** i);

/** Snapshots in one direction, by member. */
class SnapshotTally {
  readonly #members = new Map<
    MemberId,
    { underWay: number; succeeded: number; failed: number; durations: Distribution }
  >();

  began(id: MemberId): void {
    this.#of(id).underWay++;
  }

  ended(id: MemberId, ok: boolean, ms: number): void {
    const member = this.#of(id);
    member.underWay--;
    if (ok) {
      member.succeeded++;
      member.durations.observe(ms);
    } else member.failed++;
  }

  view(): readonly SnapshotCounts[] {
    return [...this.#members].map(([id, member]) => ({
      ...member,
      id,
      durations: summaryOf(member.durations),
    }));
  }

  #of(id: MemberId) {
    let member = this.#members.get(id);
    if (!member) {
      const durations = new Distribution(SNAPSHOT_BUCKETS_MS);
      member = { underWay: 0, succeeded: 0, failed: 0, durations };
      this.#members.set(id, member);
    }
    return member;
  }
}

/** The counts of one replica since its start. */
export class ReplicaCounts {
  readonly logWrite = new Distribution(DURATION_BUCKETS_MS);
  readonly logWriteCall = new Distribution(DURATION_BUCKETS_MS);
  readonly stateWrite = new Distribution(DURATION_BUCKETS_MS);
  readonly snapshotsSent = new SnapshotTally();
  readonly snapshotsReceived = new SnapshotTally();

  /** With what the replica's parts count themselves. */
  view({
    proposals,
    reads,
    writer,
    snapshots,
    changes,
    leases,
    applier,
    background,
  }: CountingParts): ReplicaCountsView {
    return {
      slowReads: reads.slowRounds,
      promotions: changes.promotions,
      leases: leases.counts,
      applies: applier.times.counts,
      compactions: background.compactions.counts,
      logWriteCall: summaryOf(this.logWriteCall),
      failedProposals: proposals.failures,
      failedReads: reads.failures,
      logWrittenBytes: writer.writtenBytes,
      isInstalling: snapshots.isInstalling,
      logWrite: summaryOf(this.logWrite),
      stateWrite: summaryOf(this.stateWrite),
      snapshotsSent: this.snapshotsSent.view(),
      snapshotsReceived: this.snapshotsReceived.view(),
    };
  }
}
