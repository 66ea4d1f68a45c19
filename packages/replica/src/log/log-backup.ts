/** The `LogBackup` port: what a replica tells a continuous backup of its log, and what it asks of it. */
import type { Entry } from "@quorate/raft";

/** A member's view of its cluster's backup. Times are milliseconds since 1970. */
export interface BackupStatus {
  readonly url: string;
  readonly timeline?: string;
  /** Whether this member is the one that uploads: the leader. */
  readonly isUploading: boolean;
  /** The age of the newest restorable moment; on a follower, when it last looked. */
  readonly lagMs: number;
  /** That moment, and its revision; absent before the first snapshot. */
  readonly until?: number;
  readonly revision?: number;
  readonly snapshotTime?: number;
  /** Failed attempts since this member started. */
  readonly failures: number;
  /** Why the backup fails or lags; absent if all is well. */
  readonly problem?: string;
}

/** All calls return at once. */
export interface LogBackup {
  /** Consecutive entries, at least one, are about to be written to the log, and may never be committed. */
  appended(entries: readonly Entry[]): void;
  /** When that happened to the entries from `first` on with these terms, in microseconds; 0 if unknown. */
  appendTimes(first: number, terms: readonly number[]): readonly number[];
  /** The log should keep the entries after this index, as far as its bounds allow. */
  neededFrom(): number | undefined;
  status(): BackupStatus;
}
