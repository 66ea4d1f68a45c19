/**
 * A state that is rebuilt from a backup in a scratch folder: a snapshot, and then log entries through the
 * same state machine as a member's. So it needs the memory of a member, whatever the length of the history.
 */
import { mkdir, rm } from "node:fs/promises";
import { CodedError, finishSteps, hasCode, messageOf } from "@quorate/base";
import { LevelStore } from "@quorate/disk";
import { type OrderedStore, Store } from "@quorate/mvcc";
import { decodeState, replayEntries } from "@quorate/replica";
import type { SegmentInfo, SnapshotInfo } from "./layout.ts";
import { objectDamaged, type Repository, readObject } from "./object-codec.ts";
import { readSegment, type TimedEntry } from "./segment-codec.ts";

/** Steers a replay. */
export interface ReplayHooks {
  /** Whether the replay ends before this entry. */
  readonly endsBefore: (entry: TimedEntry) => boolean;
  readonly applied?: (entry: TimedEntry) => void;
  /** A segment was applied to its end. */
  readonly finished?: (segment: SegmentInfo) => void;
}

/** Bound: segments that are downloaded ahead. */
const PREFETCH = 8;

/** To be closed, which removes its folder. */
export class ReplayedState {
  readonly store: Store;
  readonly disk: OrderedStore;
  readonly #repository: Repository;
  readonly #folder: string;

  private constructor(repository: Repository, folder: string, disk: OrderedStore, store: Store) {
    this.#repository = repository;
    this.#folder = folder;
    this.disk = disk;
    this.store = store;
  }

  /** Replaces `folder`. Rejects as `readObject` does, leaving nothing. */
  static async load(
    repository: Repository,
    { name }: SnapshotInfo,
    folder: string,
    onBytes?: (bytes: number) => void,
  ): Promise<ReplayedState> {
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const disk = await LevelStore.open(folder);
    try {
      await decodeState(readObject(repository, name, onBytes), disk);
      return new ReplayedState(
        repository,
        folder,
        disk,
        await Store.open(disk, { clusterId: 0n, memberId: 0n }),
      );
    } catch (error) {
      await disk.close();
      await rm(folder, { recursive: true, force: true });
      throw hasCode(error, "STATE_DAMAGED")
        ? objectDamaged(repository.bucket, name, messageOf(error))
        : error;
    }
  }

  /** Applies a chain of segments; resolves with whether `endsBefore` ended it. */
  async replay(segments: readonly SegmentInfo[], hooks: ReplayHooks): Promise<boolean> {
    const { store } = this;
    const download = (segment: SegmentInfo) => {
      const content = readSegment(this.#repository, segment);
      // The failure of one that turns out not to be needed is none.
      content.catch(() => {});
      return content;
    };
    const ahead = segments.slice(0, PREFETCH).map(download);
    for (const [at, segment] of segments.entries()) {
      const { entries, revision } = await ahead.shift()!;
      if (at + PREFETCH < segments.length) ahead.push(download(segments[at + PREFETCH]!));
      for (const entry of entries) {
        if (entry.index <= store.appliedIndex) continue;
        if (hooks.endsBefore(entry)) return this.#write().then(() => true);
        replayEntries(store, [entry]);
        hooks.applied?.(entry);
        if (store.isAheadOfDisk) await this.#write();
      }
      await this.#write();
      if (revision !== 0 && revision !== store.revision) {
        const { url } = this.#repository.bucket;
        const why = `leads to revision ${store.revision}, and the cluster had ${revision}`;
        const fix = "restore with the version of quorate that wrote it, or an earlier moment";
        throw new CodedError("BACKUP_DAMAGED", `${url}/${segment.name} ${why}: ${fix}`);
      }
      hooks.finished?.(segment);
    }
    return false;
  }

  /** Equal for two states at the same log index. */
  fingerprint(): string {
    const { store } = this;
    const { hash } = finishSteps(store.hashKv());
    return `revision ${store.revision}, ${store.leases.size} leases, hash ${hash}`;
  }

  /** The number of keys that exist. */
  countKeys(): number {
    return this.store.range({ key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true }).count;
  }

  async close(): Promise<void> {
    await this.disk.close();
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #write(): Promise<void> {
    const { disk, store } = this;
    await disk.write(store.takeBatch().writes);
    while (store.isCompacting) {
      store.pumpCompaction();
      await disk.write(store.takeBatch().writes);
    }
  }
}
