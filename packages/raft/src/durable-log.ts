/**
 * The DurableLog port: what a member must not forget. `WriteAheadLog` of the disk package is the real one
 * (tests run it over an in-memory file system).
 */
import type { Entry, HardState } from "./message.ts";

/** A position in the log. */
export interface LogPoint {
  readonly index: number;
  readonly term: number;
}

/** One durable step, executed in the order of the fields. */
export interface LogBatch {
  /** Discard everything and start after this point: a snapshot was installed. */
  readonly reset?: LogPoint;
  /** To append; an existing index replaces that entry and all later ones. */
  readonly entries: readonly Entry[];
  readonly hardState?: HardState;
  /**
   * Entries up to here are no longer needed; no effect if the log already begins after it. Files that hold
   * only such are deleted after the write.
   */
  readonly trim?: LogPoint;
}

/** The log of one member on stable storage. */
export interface DurableLog {
  /**
   * Resolves when the batch is on stable storage. Calls do not overlap. After a failure nothing is retried.
   */
  append(batch: LogBatch): Promise<void>;
  /**
   * Durable entries of [start, end) that were not trimmed, from the disk. Throws if they are not what was
   * written. Absent: all entries stay in memory.
   */
  readEntries?(start: number, end: number): readonly Entry[];
  /** Of the last `append`, how long its write took before the sync; absent if the two are one. */
  readonly lastWriteCallMs?: number;
  close(): Promise<void>;
}

/** What a log held when it was opened: entries follow `start` without a gap. */
export interface RecoveredLog {
  readonly hardState: HardState;
  /** The point before the first entry: a snapshot's or that of the last trim. */
  readonly start: LogPoint;
  readonly entries: readonly Entry[];
}
