/** What a member's store has done, under etcd's names: commands, leases, compactions. */

import type { Family } from "@quorate/metrics";
import type { DurationSummary, ReplicaStatus } from "@quorate/replica";
import { familyOf, histogram, type Row } from "./families.ts";

/** In the order in which they are printed. */
export function workMetrics(status: ReplicaStatus): Family[] {
  const { leases, applies, compactions } = status;
  const counter = (name: string, help: string, value: number): Row => [name, help, "counter", value];
  const times = (name: string, help: string, summary: DurationSummary) =>
    histogram(name, help, [[{}, summary]]);
  return [
    ...[
      counter("etcd_debugging_lease_granted_total", "Leases granted.", leases.ttls.count),
      counter("etcd_debugging_lease_renewed_total", "Lease renewals, on the leader.", leases.renewed),
      counter("etcd_debugging_lease_revoked_total", "Leases revoked, expired ones too.", leases.revoked),
      counter("etcd_debugging_server_lease_expired_total", "Leases expired, on the leader.", leases.expired),
      counter("etcd_server_slow_apply_total", "Commands that took over 100 ms to apply.", applies.slow),
      counter("etcd_server_slow_read_indexes_total", "ReadIndex rounds that were retried.", status.slowReads),
      counter(
        "etcd_server_learner_promote_successes",
        "Learner promotions, on the leader.",
        status.promotions,
      ),
      [
        "etcd_debugging_mvcc_db_compaction_last",
        "Unix time at which the last compaction ended.",
        "gauge",
        Math.floor(compactions.lastEndMs / 1000),
      ] satisfies Row,
    ].map(familyOf),
    times("etcd_debugging_lease_ttl_total", "TTLs of granted leases in seconds.", leases.ttls),
    times(
      "etcd_disk_wal_write_duration_seconds",
      "Latency of WAL writes without the fsync.",
      status.logWriteCall,
    ),
    times(
      "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
      "Duration of compactions.",
      compactions.whole,
    ),
    ...["db", "index"].map((part) =>
      times(
        `etcd_debugging_mvcc_${part}_compaction_pause_duration_milliseconds`,
        "Duration of compaction slices; each covers index and records.",
        compactions.slices,
      ),
    ),
    histogram(
      "etcd_server_apply_duration_seconds",
      "Apply latency, by kind of command.",
      applies.kinds.map((kind) => [
        { op: nameOf(kind.op), success: `${kind.ok}`, version: "v3" },
        kind.times,
      ]),
    ),
  ];
}

/** "DeleteRange" of "delete-range". */
function nameOf(op: string): string {
  return op === "compact"
    ? "Compaction"
    : op.replace(/(?:^|-)(.)/g, (_, first: string) => first.toUpperCase());
}
