/** Finds the segments that lead on from a snapshot, by their names, and names what is missing among them. */
import { CodedError } from "@quorate/base";
import type { Bucket } from "../bucket/bucket.ts";
import { listSegments, type SegmentInfo, type SnapshotInfo } from "./layout.ts";
import { showTime, type Timeline } from "./timelines.ts";

/** Segments without a hole between them; they may overlap. */
export interface SegmentChain {
  readonly segments: readonly SegmentInfo[];
  /** The last entry that they reach, and the time up to which they are complete. */
  readonly index: number;
  readonly until: number;
  /**
   * Why they end before the requested place or the timeline's end: BACKUP_MISSING if objects are lost,
   * NOT_IN_BACKUP if they were never written.
   */
  readonly hole?: CodedError;
}

/** Where a chain may end: at the first segment that reaches the index or the time. */
export interface ChainEnd {
  readonly index?: number;
  readonly time?: number;
}

function holeAfter(
  bucket: Bucket,
  { name, snapshots, head }: Timeline,
  { index, until }: Pick<SegmentChain, "index" | "until">,
  nextIndex: number,
): CodedError {
  const next = snapshots.find((snapshot) => snapshot.index > index);
  const later = next ? `, or ${showTime(next.time)} or later` : "";
  const fix = `restore ${showTime(until)} or earlier${later}`;
  if (next && next.after <= index) {
    const why = "the cluster could not upload them, and continued with a snapshot";
    return new CodedError(
      "NOT_IN_BACKUP",
      `the changes after ${showTime(until)} are not in the backup (${why}): ${fix}`,
    );
  }
  const last = Math.min(nextIndex - 1, head?.index ?? Infinity);
  const what = `the segment with the log entries ${index + 1} to ${Math.max(index + 1, last)}`;
  const file = `${bucket.url}/${name}/changes/*-${String(index + 1).padStart(16, "0")}-*.seg`;
  return new CodedError("BACKUP_MISSING", `${what} is missing (${file}): put it back, or ${fix}`);
}

/** Lists no more of the bucket than it needs, unless there is a hole. */
export async function findChain(
  bucket: Bucket,
  timeline: Timeline,
  from: Pick<SnapshotInfo, "index" | "time">,
  { index: endIndex = Infinity, time: endTime = Infinity }: ChainEnd,
): Promise<SegmentChain> {
  const segments: SegmentInfo[] = [];
  let { index, time: until } = from;
  let nextIndex = Infinity;
  if (index >= endIndex) return { segments, index, until };
  for await (const segment of listSegments(bucket, timeline.name, index)) {
    // A longer segment of another leader, which sorts later, may still close the hole.
    if (segment.first > index + 1) nextIndex = Math.min(nextIndex, segment.first);
    if (segment.first > index + 1 || segment.last <= index) continue;
    segments.push(segment);
    [index, until, nextIndex] = [segment.last, Math.max(until, segment.until), Infinity];
    if (index >= endIndex || segment.until >= endTime) return { segments, index, until };
  }
  const { head } = timeline;
  if (nextIndex === Infinity && index >= (head?.index ?? 0)) {
    return { segments, index, until: Math.max(until, head?.until ?? 0) };
  }
  return { segments, index, until, hole: holeAfter(bucket, timeline, { index, until }, nextIndex) };
}
