/**
 * The names in a backup. A timeline is the history of one cluster; a restored cluster begins another.
 *
 *   TIMELINE/head.json                                how far it reaches; the only object that is replaced
 *   TIMELINE/snapshots/INDEX-TIME-REVISION-AFTER.snap
 *   TIMELINE/changes/LAST-FIRST-UNTIL.seg             the log entries FIRST to LAST
 *
 * Indexes are padded, so that names sort by them. Times are milliseconds since 1970. Committed entries are
 * the same on every member, so two leaders may write overlapping segments, and either may be used.
 */
import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { isIntact, parseJsonObject, withChecksum } from "@quorate/disk";
import type { Bucket } from "../bucket/bucket.ts";
import { objectDamaged } from "./object-codec.ts";

/** The store's metadata key that holds the name of the cluster's timeline. */
export const TIMELINE_KEY = "backup/timeline";

/** The whole state at a log index. */
export interface SnapshotInfo {
  readonly name: string;
  readonly bytes: number;
  readonly index: number;
  /** No write in it began at or after this time. */
  readonly time: number;
  readonly revision: number;
  /** Segments reach up to this index. If it is below `index`, the entries between were never uploaded. */
  readonly after: number;
}

/** Consecutive log entries. */
export interface SegmentInfo {
  readonly name: string;
  readonly bytes: number;
  readonly first: number;
  readonly last: number;
  /** Every write that was acknowledged before this time is in it or precedes it. */
  readonly until: number;
}

/** How far a timeline reaches. Written after the objects that it counts, so it reveals a missing last one. */
export interface Head {
  readonly index: number;
  /** Identifies the entry at `index`; 0 if a snapshot has it. */
  readonly entryHash: number;
  /** As of a segment; it advances without writes too. */
  readonly until: number;
  /** The newest revision that is known to be restorable. */
  readonly revision: number;
  /** The cluster's revision when this was written. */
  readonly clusterRevision: number;
  /** Empty without encryption. */
  readonly keyId: string;
  readonly retentionMs: number;
  /** The names of the newest snapshots. */
  readonly snapshots: readonly string[];
}

const TIMELINE = /^\d{8}T\d{6}Z-[0-9a-f]{1,16}-[0-9a-f]{8}$/;
const pad = (index: number): string => String(index).padStart(16, "0");

/** A name that no other history has, even of a cluster with the same ID. */
export function newTimelineName(clusterId: bigint): string {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  return `${time}-${clusterId.toString(16)}-${randomBytes(4).toString("hex")}`;
}

/** The timelines in a bucket, oldest first; other folders are not ours. */
export async function listTimelineNames(bucket: Bucket): Promise<string[]> {
  return (await bucket.folders()).filter((name) => TIMELINE.test(name)).sort();
}

/** The name of a snapshot. */
export function snapshotName(timeline: string, info: Omit<SnapshotInfo, "name" | "bytes">): string {
  return `${timeline}/snapshots/${pad(info.index)}-${info.time}-${info.revision}-${info.after}.snap`;
}

/** The name of a segment. */
export function segmentName(timeline: string, info: Omit<SegmentInfo, "name" | "bytes">): string {
  return `${timeline}/changes/${pad(info.last)}-${pad(info.first)}-${info.until}.seg`;
}

/** Undefined for another kind of name. */
export function parseSnapshotName(name: string, bytes = 0): SnapshotInfo | undefined {
  const [, index, time, revision, after] =
    /\/(\d{16})-(\d+)-(\d+)-(\d+)\.snap$/.exec(name)?.map(Number) ?? [];
  return index === undefined
    ? undefined
    : { name, bytes, index, time: time!, revision: revision!, after: after! };
}

/** Oldest first. */
export async function listSnapshots(bucket: Bucket, timeline: string): Promise<SnapshotInfo[]> {
  const snapshots: SnapshotInfo[] = [];
  for await (const { name, bytes } of bucket.list(`${timeline}/snapshots`)) {
    const snapshot = parseSnapshotName(name, bytes);
    if (snapshot) snapshots.push(snapshot);
  }
  return snapshots;
}

/** The segments with entries after `index`, in the order of their last entries. */
export async function* listSegments(
  bucket: Bucket,
  timeline: string,
  index = 0,
): AsyncGenerator<SegmentInfo> {
  const folder = `${timeline}/changes`;
  for await (const { name, bytes } of bucket.list(folder, `${folder}/${pad(index + 1)}`)) {
    const [, last, first, until] = /\/(\d{16})-(\d{16})-(\d+)\.seg$/.exec(name)?.map(Number) ?? [];
    if (last !== undefined) yield { name, bytes, first: first!, last, until: until! };
  }
}

/** The oldest snapshot that retention keeps: the newest that is at least as old as the retention. */
export function oldestKept(
  snapshots: readonly SnapshotInfo[],
  retentionMs: number,
): SnapshotInfo | undefined {
  return snapshots.findLast(({ time }) => time <= Date.now() - retentionMs);
}

/** Rejects with BACKUP_MISSING or BACKUP_DAMAGED. */
export async function readHead(bucket: Bucket, timeline: string): Promise<Head> {
  const name = `${timeline}/head.json`;
  const fields = parseJsonObject(await buffer(bucket.get(name)));
  if (fields?.checksum === undefined || !isIntact(fields, [])) {
    throw objectDamaged(bucket, name, "its checksum does not match its content");
  }
  const { checksum: _, ...head } = fields;
  return head as unknown as Head;
}

/** Replaces the head. */
export function writeHead(bucket: Bucket, timeline: string, head: Head): Promise<void> {
  return bucket.put(`${timeline}/head.json`, [Buffer.from(`${JSON.stringify(withChecksum({ ...head }))}\n`)]);
}
