/** What can be restored from a continuous backup, by the names of its objects; none is downloaded. */
import type { BackupSource } from "../backup-settings.ts";
import type { Bucket } from "../bucket/bucket.ts";
import { findChain } from "./segment-chain.ts";
import { readTimelines, showTime, type Timeline, withRepository } from "./timelines.ts";

/** A span in which every moment can be restored. */
export interface RestorableSpan {
  readonly timeline: string;
  readonly from: string;
  readonly to: string;
  readonly fromRevision: number;
  /** Absent where the span ends at a hole: only a replay tells. */
  readonly toRevision?: number;
  readonly snapshots: number;
  readonly bytes: number;
}

/** The spans, oldest first, and the objects that are missing. */
export interface BackupListing {
  readonly spans: readonly RestorableSpan[];
  readonly problems: readonly string[];
}

async function listTimeline(bucket: Bucket, timeline: Timeline): Promise<BackupListing> {
  const spans: RestorableSpan[] = [];
  const problems = [...timeline.problems];
  for (let rest = timeline.snapshots; rest.length > 0; ) {
    const first = rest[0]!;
    const { segments, index, until, hole } = await findChain(bucket, timeline, first, {});
    const within = rest.filter((snapshot) => snapshot.index <= index);
    rest = rest.slice(within.length);
    if (hole?.code === "BACKUP_MISSING") problems.push(hole.message);
    spans.push({
      timeline: timeline.name,
      from: showTime(first.time),
      to: showTime(until),
      fromRevision: first.revision,
      toRevision: hole ? undefined : timeline.head?.revision,
      snapshots: within.length,
      bytes: [...within, ...segments].reduce((sum, { bytes }) => sum + bytes, 0),
    });
  }
  return { spans, problems };
}

/** Needs no key. Rejects with BACKUP_MISSING if there is no backup at the URL. */
export function listBackup(source: BackupSource): Promise<BackupListing> {
  return withRepository(source, async ({ bucket }) => {
    const all: BackupListing[] = [];
    for (const timeline of await readTimelines(bucket)) all.push(await listTimeline(bucket, timeline));
    return { spans: all.flatMap(({ spans }) => spans), problems: all.flatMap(({ problems }) => problems) };
  });
}
