/** The metrics of continuous backup; none without `--backup-url`. */
import type { Family } from "@quorate/metrics";
import type { ReplicaStatus } from "@quorate/replica";
import { familyOf, type Row } from "./families.ts";

/** Every member reports them; the leader's are current. */
export function backupMetrics({ backup }: ReplicaStatus): Family[] {
  if (!backup) return [];
  const { problem, lagMs, revision = 0, snapshotTime = 0, failures } = backup;
  const rows: readonly Row[] = [
    [
      "quorate_backup_healthy",
      "Whether the backup works and is at most 5 s behind.",
      "gauge",
      Number(!problem),
    ],
    ["quorate_backup_lag_seconds", "Age of the newest moment that can be restored.", "gauge", lagMs / 1000],
    ["quorate_backup_revision", "The newest revision that can be restored.", "gauge", revision],
    [
      "quorate_backup_snapshot_timestamp_seconds",
      "When the newest snapshot was taken.",
      "gauge",
      snapshotTime / 1000,
    ],
    [
      "quorate_backup_failures_total",
      "Attempts to use the backup's bucket that failed.",
      "counter",
      failures,
    ],
  ];
  return rows.map(familyOf);
}
