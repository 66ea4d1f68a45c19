/**
 * Writes one timeline: segments straight from the Raft log, snapshots, and the head. It holds no backlog of
 * its own. What is not uploaded stays in the log; where the log was trimmed meanwhile, a snapshot bridges the
 * gap.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { CRC32C_START, crc32c, crc32cOf, hasCode } from "@quorate/base";
import { encodeState } from "@quorate/replica";
import type { BackupSettings } from "../backup-settings.ts";
import { entryTimes, type TimeSources } from "./entry-times.ts";
import {
  type Head,
  listSegments,
  listSnapshots,
  oldestKept,
  parseSnapshotName,
  readHead,
  type SnapshotInfo,
  segmentName,
  snapshotName,
  writeHead,
} from "./layout.ts";
import { type Repository, writeObject } from "./object-codec.ts";
import { encodeEntries, encodeSegmentStart, type LogEntry } from "./segment-codec.ts";

/** What a writer works with. */
export interface WriterDependencies extends TimeSources {
  readonly repository: Repository;
  readonly settings: BackupSettings;
}

/** Bound: what is read and hashed in one turn of the event loop, and what a segment holds in memory. */
const FRAME_BYTES = 512 * 1024;
const SEGMENT_BYTES = 7 * 2 ** 20;
const SEGMENT_ENTRIES = 50_000;
const SNAPSHOT_BACKOFF_MS_MAX = 30_000;
const HEAD_SNAPSHOTS_MAX = 100;
/** An unfinished upload that is this old belongs to no running member. */
const ABANDONED_MS = 6 * 3_600_000;
/** Bound: segments that one round of retention deletes, so that it does not delay a snapshot for long. */
const DELETES_MAX = 1_000;

function hashOf({ term, data }: LogEntry): number {
  return crc32cOf(crc32c(crc32c(CRC32C_START, Buffer.from(String(term))), data)) || 1;
}

/** `upload` and `maintain` may overlap each other, but neither itself. */
export class TimelineWriter {
  readonly timeline: string;
  readonly #with: WriterDependencies;
  /** As last read or written; undefined if the bucket has none that can be continued. */
  head: Head | undefined;
  #snapshots: readonly string[] = [];
  /** The index of the snapshot that is being uploaded to begin a chain of segments. */
  #baseIndex: number | undefined;
  /** The bucket has lost all snapshots, so its segments are of no use. */
  #lacksSnapshot = false;
  /** A snapshot reads the whole state, so a full bucket must not cause one after the other. */
  #failed: { readonly error: unknown; readonly retryAt: number } | undefined;

  constructor(timeline: string, dependencies: WriterDependencies) {
    this.timeline = timeline;
    this.#with = dependencies;
  }

  /** The log must keep the entries after this index. */
  get neededFrom(): number | undefined {
    return this.#baseIndex ?? this.head?.index;
  }

  /** When the newest snapshot was taken. */
  get snapshotTime(): number | undefined {
    return parseSnapshotName(this.#snapshots.at(-1) ?? "")?.time;
  }

  /** Reads how far this or another member has come. */
  async readHead(): Promise<void> {
    this.head = await readHead(this.#with.repository.bucket, this.timeline).catch((error: unknown) => {
      if (hasCode(error, "BACKUP_MISSING") || hasCode(error, "BACKUP_DAMAGED")) return undefined;
      throw error;
    });
    this.#snapshots = this.head?.snapshots ?? [];
  }

  /**
   * Whether the bucket holds entries that this cluster does not have, as after a rollback of all its disks.
   * Valid after a read barrier that followed `readHead`.
   */
  get hasDiverged(): boolean {
    const { head } = this;
    const { log, store } = this.#with.replica;
    if (!head) return false;
    if (head.index > store.appliedIndex) return true;
    if (head.entryHash === 0 || head.index < log.firstIndex() || head.index > log.lastIndex()) return false;
    return hashOf(log.entries(head.index, head.index + 1, 0)[0]!) !== head.entryHash;
  }

  /**
   * Uploads the next segment, or the snapshot that must precede it, and then the head. All writes
   * acknowledged before `until` must be applied. Resolves with whether a backlog is left.
   */
  async upload(until: number): Promise<boolean> {
    const { replica, repository } = this.#with;
    const { head } = this;
    const isContinued = head?.keyId === (repository.key?.id ?? "") && !this.#lacksSnapshot;
    if (!head || !isContinued || head.index + 1 < replica.log.firstIndex()) {
      await this.#uploadBase(head, until);
      return true;
    }
    const { appliedIndex, revision } = replica.store;
    // The leader's own write of an entry may finish after a majority's.
    const stable = Math.min(appliedIndex, replica.log.lastIndex());
    const entries = await this.#readLog(head.index + 1, stable);
    const last = entries.at(-1)?.at(-1);
    const isAll = (last?.index ?? head.index) >= appliedIndex;
    if (!last) {
      if (isAll) await this.#writeHead({ ...head, until: Math.max(head.until, until) });
      return !isAll;
    }
    const times = await entryTimes(this.#with, entries.flat());
    // Later entries were appended, and so acknowledged, after the last one here.
    const reached = Math.max(head.until, isAll ? until : Math.floor(times.at(-1)! / 1000));
    function* frames(): Generator<Buffer> {
      yield encodeSegmentStart(isAll ? revision : 0);
      for (const frame of entries) yield encodeEntries(frame, times.splice(0, frame.length));
    }
    const name = segmentName(this.timeline, { first: head.index + 1, last: last.index, until: reached });
    await writeObject(repository, name, frames());
    const position = { index: last.index, entryHash: hashOf(last), until: reached };
    await this.#writeHead({ ...position, revision: isAll ? revision : head.revision });
    return last.index < stable;
  }

  /** Deletes what has expired, and takes a snapshot if one is due. */
  async maintain(): Promise<void> {
    const { repository } = this.#with;
    if (!this.head || this.#baseIndex !== undefined) return;
    const snapshots = await listSnapshots(repository.bucket, this.timeline);
    const newest = snapshots.at(-1);
    if (!newest) {
      this.#lacksSnapshot = true;
      return;
    }
    this.#noteSnapshots(snapshots.map(({ name }) => name));
    try {
      // First, since a full bucket may take the snapshot only afterwards.
      await this.#deleteExpired(snapshots);
    } finally {
      // An object that can't be deleted must not leave every restore to replay all changes since.
      await this.#uploadSnapshotIfDue(newest);
    }
  }

  async #uploadSnapshotIfDue(newest: SnapshotInfo): Promise<void> {
    const { replica, repository, settings } = this.#with;
    const isLost = (this.snapshotTime ?? 0) > newest.time;
    const isDue = Date.now() - newest.time >= settings.snapshotIntervalMs;
    if (!isLost && !(isDue && replica.store.appliedIndex > newest.index)) return;
    await this.#uploadSnapshot((index) => index);
    await repository.bucket.removeUnfinished(this.timeline, Date.now() - ABANDONED_MS);
  }

  async #readLog(first: number, last: number): Promise<(readonly LogEntry[])[]> {
    const { log } = this.#with.replica;
    const end = Math.min(last + 1, first + SEGMENT_ENTRIES);
    const frames: (readonly LogEntry[])[] = [];
    for (let next = first, bytes = 0; next < end && bytes < SEGMENT_BYTES; await nextTurn()) {
      if (next < log.firstIndex()) break;
      const entries = log.entries(next, end, FRAME_BYTES);
      frames.push(entries);
      next += entries.length;
      for (const { data } of entries) bytes += data.length;
    }
    return frames;
  }

  async #uploadBase(before: Head | undefined, until: number): Promise<void> {
    try {
      const { index, revision } = await this.#uploadSnapshot((at) => {
        this.#baseIndex = at;
        return this.#lacksSnapshot ? 0 : (before?.index ?? 0);
      });
      await this.#writeHead({ index, entryHash: 0, until, revision });
      this.#lacksSnapshot = false;
      if (before && before.index < index) {
        const since = new Date(before.until).toISOString();
        this.#with.replica.note(
          `backup continues with a new snapshot; the time since ${since} can't be restored`,
        );
      }
    } finally {
      this.#baseIndex = undefined;
    }
  }

  /** `after` gets the snapshot's index as soon as that is known, and returns `SnapshotInfo.after`. */
  #uploadSnapshot(after: (index: number) => number): Promise<{ index: number; revision: number }> {
    const begun = performance.now();
    if (this.#failed && begun < this.#failed.retryAt) return Promise.reject(this.#failed.error);
    return this.#with.replica.withWrittenState(async ({ store }) => {
      const { appliedIndex: index, revision } = store;
      const name = snapshotName(this.timeline, {
        index,
        revision,
        time: Date.now() + 1,
        after: after(index),
      });
      const history = store.freeze();
      try {
        await writeObject(this.#with.repository, name, encodeState(history), { deflate: true });
      } catch (error) {
        const now = performance.now();
        this.#failed = { error, retryAt: now + Math.min(SNAPSHOT_BACKOFF_MS_MAX, 4 * (now - begun)) };
        throw error;
      } finally {
        history.release();
      }
      this.#noteSnapshots([name]);
      return { index, revision };
    });
  }

  #noteSnapshots(names: readonly string[]): void {
    this.#snapshots = [...new Set([...this.#snapshots, ...names])].sort().slice(-HEAD_SNAPSHOTS_MAX);
  }

  async #writeHead(position: Pick<Head, "index" | "entryHash" | "until" | "revision">): Promise<void> {
    const { replica, repository, settings } = this.#with;
    const head: Head = {
      ...position,
      clusterRevision: replica.store.revision,
      keyId: repository.key?.id ?? "",
      retentionMs: settings.retentionMs,
      snapshots: this.#snapshots,
    };
    await writeHead(repository.bucket, this.timeline, head);
    this.head = head;
  }

  /** Safety: snapshots go before their segments, so that an interruption leaves none without them. */
  async #deleteExpired(snapshots: readonly SnapshotInfo[]): Promise<void> {
    const { bucket } = this.#with.repository;
    const kept = oldestKept(snapshots, this.#with.settings.retentionMs);
    if (!kept) return;
    this.#snapshots = this.#snapshots.filter((name) => name >= kept.name);
    for (const { name } of snapshots) if (name < kept.name) await bucket.remove(name);
    let deleted = 0;
    for await (const { name, last } of listSegments(bucket, this.timeline)) {
      if (last > kept.index || deleted++ >= DELETES_MAX) break;
      await bucket.remove(name);
    }
  }
}
