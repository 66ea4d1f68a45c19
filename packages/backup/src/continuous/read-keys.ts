/** Reads the past of some keys from a continuous backup, without restoring a cluster. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type KeyValue, readRevision, STATE_RANGES, textOf } from "@quorate/mvcc";
import type { BackupSource } from "../backup-settings.ts";
import { type Progress, replayTo } from "./replay-to.ts";
import type { ReplayedState } from "./replayed-state.ts";
import type { TimedEntry } from "./segment-codec.ts";
import { findTimeline, type Moment, readTimelines, withRepository } from "./timelines.ts";

/** Which keys, as of which moment. */
export interface KeysRequest extends Moment {
  /** Empty: all keys. */
  readonly prefix: string;
  /**
   * Deletions from this time on are all found, as far as the timeline reaches back without a gap (0: all of
   * that). Absent: those in the last snapshot's history and after it.
   */
  readonly deletedSince?: number;
  /** Fills `versions`. Bound: all of them are held in memory, so the prefix should be narrow. */
  readonly keepsVersions?: boolean;
  readonly progress?: Progress;
}

/** A key that does not exist at the moment. */
export interface DeletedKey {
  /** Its last version. */
  readonly kv: KeyValue;
  readonly deletedAtRevision: number;
  /** Milliseconds since 1970; absent for a deletion before the snapshot that the replay began at. */
  readonly deletedAt?: number;
}

/** Both lists are sorted by key. Values are as stored: encrypted at rest if the cluster does that. */
export interface BackedUpKeys {
  readonly timeline: string;
  readonly time: number;
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
  readonly deleted: readonly DeletedKey[];
  /** Every write, oldest first; a deletion has the last version. Empty without `keepsVersions`. */
  readonly versions: readonly { kv: KeyValue; revision: number; isDeletion: boolean }[];
}

function sorted<Value>(map: ReadonlyMap<string, Value>): Value[] {
  return [...map.keys()].sort().map((key) => map.get(key)!);
}

/**
 * Replays the backup in the temporary folder. Bound: the matching keys are held in memory. Rejects as
 * `replayTo` does.
 */
export async function readKeysFromBackup(source: BackupSource, request: KeysRequest): Promise<BackedUpKeys> {
  const prefix = textOf(Buffer.from(request.prefix));
  const live = new Map<string, KeyValue>();
  const deleted = new Map<string, DeletedKey>();
  const versions: BackedUpKeys["versions"][number][] = [];
  const note = (isDelete: boolean, kv: KeyValue, deletedAt?: number): void => {
    const key = textOf(kv.key);
    if (!key.startsWith(prefix)) return;
    const before = live.get(key);
    if (isDelete) {
      if (before) deleted.set(key, { kv: before, deletedAtRevision: kv.modRevision, deletedAt });
      live.delete(key);
    } else {
      // Copies, or each value would retain its whole segment.
      live.set(key, { ...kv, key: Buffer.from(kv.key), value: Buffer.from(kv.value) });
      deleted.delete(key);
    }
    const version = request.keepsVersions && (live.get(key) ?? before);
    if (version) versions.push({ kv: version, revision: kv.modRevision, isDeletion: isDelete });
  };
  const observe = async ({ disk, store }: ReplayedState) => {
    for await (const page of disk.pages(STATE_RANGES.revisions)) {
      for (const { isTombstone, kv } of page.map(readRevision)) note(isTombstone, kv);
    }
    let next = store.revision + 1;
    return ({ time }: TimedEntry): void => {
      if (store.revision < next) return;
      store.walk(next, (main, sub, isTombstone) => {
        note(isTombstone, store.records.read(main, sub), time);
        return true;
      });
      next = store.revision + 1;
    };
  };
  const folder = await mkdtemp(join(tmpdir(), "quorate-replay-"));
  try {
    return await withRepository(source, async (repository) => {
      const timeline = findTimeline(await readTimelines(repository.bucket), request);
      const options = { folder, observe, since: request.deletedSince, progress: request.progress };
      const { state, time } = await replayTo(repository, timeline, request, options);
      const { revision } = state.store;
      await state.close();
      return {
        timeline: timeline.name,
        time,
        revision,
        kvs: sorted(live),
        deleted: sorted(deleted),
        versions,
      };
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
