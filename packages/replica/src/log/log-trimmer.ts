/**
 * Raft log compaction: decides which entries stay in memory, and up to where the log is trimmed: only below
 * an applied index that a synced write of the state covers, retaining enough for slightly lagging followers
 * (like etcd, 5,000 entries of 10,000).
 */
import type { OrderedStore } from "@quorate/mvcc";
import type { ConfState, FollowerStatus, MemoryRaftLog } from "@quorate/raft";
import type { LogBackup } from "./log-backup.ts";
import type { LogWriter } from "./log-writer.ts";

/** When a trim is due and what it leaves. */
export interface LogTrimmerOptions {
  /** Entries since the last trim that trigger the next one. */
  readonly entriesMax: number;
  /** Entries that stay for slow followers. */
  readonly entriesKept: number;
  /** Bytes of entries that make a trim due, however few they are. */
  readonly bytesMax: number;
  /**
   * Bytes of applied entries that stay in memory, for followers that are nearly up to date; others are read.
   */
  readonly memoryBytesMax?: number;
}

/** The default limit for entries in memory. */
export const LOG_MEMORY_BYTES = 4 * 1024 * 1024;

/** etcd's counts, and a bound on what a start has to read. */
export const DEFAULT_TRIM: LogTrimmerOptions = {
  entriesMax: 10_000,
  entriesKept: 5000,
  bytesMax: 32 * 1024 * 1024,
};

/**
 * Bound: this many times `bytesMax`, plus this share of the state's size, may be retained for a member that
 * receives a snapshot: the larger the state, the more is written during its transfer.
 */
const HELD_TIMES = 6;
const HELD_STATE_SHARE = 1 / 16;

/** Within that bound, the log also waits for a follower that is down while it is this share of a snapshot. */
const CHEAPER_STATE_SHARE = 1 / 2;

/** The share of `bytesMax` that applies if the disk is nearly full: slow followers then get a snapshot. */
const SHORT_SHARE = 1 / 8;

/** What is trimmed: the log in memory and the durable one. */
export interface TrimmedLog {
  readonly log: MemoryRaftLog;
  readonly writer: LogWriter;
  readonly snapshots: {
    /** The log is being replaced by a snapshot; the applied index may be that of the snapshot already. */
    readonly isInstalling: boolean;
    /** A member that receives a snapshot needs the entries after this index; undefined if there is none. */
    neededFrom(keptFrom: number): number | undefined;
  };
  /** Of a leader; empty for others. */
  readonly followers: () => Iterable<Pick<FollowerStatus, "match" | "state">>;
  readonly backup?: Pick<LogBackup, "neededFrom">;
  readonly stateBytes: () => number;
  /** Whether the disk is nearly full. */
  readonly isShort: () => boolean;
}

/** One trim at a time. */
export class LogTrimmer {
  readonly #options: LogTrimmerOptions;
  readonly #trimmed: TrimmedLog;
  #busy = false;

  constructor(options: LogTrimmerOptions, trimmed: TrimmedLog) {
    this.#options = options;
    this.#trimmed = trimmed;
  }

  /** Trims where that is due, earlier where space is short; rejects if the state can't be synced. */
  async check(appliedIndex: number, conf: ConfState, disk: OrderedStore): Promise<void> {
    const { log, snapshots } = this.#trimmed;
    if (snapshots.isInstalling) return;
    log.spill(appliedIndex, this.#options.memoryBytesMax ?? LOG_MEMORY_BYTES);
    if (this.#busy) return;
    const index = this.#indexFor(appliedIndex);
    if (index === undefined) return;
    this.#busy = true;
    try {
      await disk.write([], { sync: true });
      this.#trimTo(index, conf);
    } catch (error) {
      // The state that a snapshot replaces may be closed under the sync.
      if (!snapshots.isInstalling) throw error;
    } finally {
      this.#busy = false;
    }
  }

  #indexFor(appliedIndex: number): number | undefined {
    const { entriesMax, entriesKept } = this.#options;
    const { log, snapshots, backup, isShort, stateBytes } = this.#trimmed;
    const bytesMax = this.#options.bytesMax * (isShort() ? SHORT_SHARE : 1);
    const applied = appliedIndex - log.firstIndex() + 1;
    const overBytes = log.bytes > bytesMax;
    if (applied <= 1 || (applied <= entriesMax && !overBytes)) return undefined;
    const kept = overBytes ? Math.min(entriesKept, applied >> 1) : entriesKept;
    // A snapshot transfer delays the trim, but not forever: the follower then needs another snapshot.
    const heldMax = bytesMax * HELD_TIMES + (isShort() ? 0 : stateBytes() * HELD_STATE_SHARE);
    const cheaperBytes = isShort() ? 0 : Math.min(heldMax, stateBytes() * CHEAPER_STATE_SHARE);
    if (Math.max(log.bytes, bytesMax) < cheaperBytes && this.#isNeededBefore(appliedIndex - kept))
      return undefined;
    const needed = log.bytes < heldMax ? snapshots.neededFrom(appliedIndex - kept) : undefined;
    // So does a backup that lags, unless the disk is nearly full: it then continues with a snapshot.
    const unsaved = log.bytes < heldMax && !isShort() ? backup?.neededFrom() : undefined;
    const index = Math.min(needed ?? appliedIndex, unsaved ?? appliedIndex, appliedIndex - kept);
    return index < log.firstIndex() ? undefined : index;
  }

  /** Whether a follower needs entries up to `index` that are still there. A new leader's `match` is 0. */
  #isNeededBefore(index: number): boolean {
    const { log, followers } = this.#trimmed;
    for (const { match, state } of followers()) {
      if (state !== "snapshot" && match < index && (match === 0 || match >= log.firstIndex() - 1))
        return true;
    }
    return false;
  }

  #trimTo(index: number, conf: ConfState): void {
    const { log, writer, snapshots } = this.#trimmed;
    // Safety: a snapshot may have been installed meanwhile, or be about to be: the trim would run after it.
    if (snapshots.isInstalling || index < log.firstIndex()) return;
    const term = log.term(index);
    if (term === undefined) return;
    log.trimTo(index, conf);
    writer.trim({ index, term });
  }
}
