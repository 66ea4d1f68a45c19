/** What a backup holds, as its names and heads tell, and which timeline a moment belongs to. */
import { CodedError, hasCode, messageOf } from "@quorate/base";
import type { BackupSource } from "../backup-settings.ts";
import type { Bucket } from "../bucket/bucket.ts";
import { openBucket } from "../bucket/open-bucket.ts";
import { readBackupKey } from "./backup-key.ts";
import {
  type Head,
  listSegments,
  listSnapshots,
  listTimelineNames,
  oldestKept,
  parseSnapshotName,
  readHead,
  type SnapshotInfo,
} from "./layout.ts";
import type { Repository } from "./object-codec.ts";

/** The history of one cluster in a backup. */
export interface Timeline {
  readonly name: string;
  /** Undefined if it is missing or damaged, which `problems` says. */
  readonly head: Head | undefined;
  readonly snapshots: readonly SnapshotInfo[];
  /** The first moment that can be restored, and the last. */
  readonly since: number;
  readonly until: number;
  /** No revision in it is higher. */
  readonly revisionMax: number;
  /** A head or snapshots that should be there and are not. */
  readonly problems: readonly string[];
}

/** A moment of a backup: by at most one of `time` and `revision`; without either, the latest. */
export interface Moment {
  /**
   * Milliseconds since 1970: writes acknowledged before are included, writes begun at or after it are not.
   */
  readonly time?: number;
  readonly revision?: number;
  /** Needed only if several timelines have that moment. */
  readonly timeline?: string;
}

/** A time as the flags take it. */
export function showTime(time: number): string {
  return new Date(time).toISOString();
}

/** Opens a backup for reading while `use` runs. */
export async function withRepository<Result>(
  source: BackupSource,
  use: (repository: Repository) => Promise<Result>,
): Promise<Result> {
  const key = await readBackupKey(source.keyFile);
  const bucket = await openBucket(source.url, "reader");
  try {
    return await use({ bucket, key });
  } finally {
    bucket.close();
  }
}

async function readTimeline(bucket: Bucket, name: string): Promise<Timeline | undefined> {
  const problems: string[] = [];
  // Safety: the head first, so that the listings show all that it counts.
  const head = await readHead(bucket, name).catch((error: unknown) => {
    if (!hasCode(error, "BACKUP_MISSING") && !hasCode(error, "BACKUP_DAMAGED")) throw error;
    problems.push(messageOf(error));
    return undefined;
  });
  const snapshots = await listSnapshots(bucket, name);
  // Its first upload was interrupted, or is in progress.
  if (!head && snapshots.length === 0) return undefined;
  const kept = head && oldestKept(snapshots, head.retentionMs);
  const lost = (head?.snapshots ?? []).filter(
    (one) => one > (kept?.name ?? "") && !snapshots.some((found) => found.name === one),
  );
  problems.push(...lost.map((one) => `${bucket.url}/${one} is missing`));
  const since = Math.min(snapshots[0]?.time ?? Infinity, parseSnapshotName(lost[0] ?? "")?.time ?? Infinity);
  let until = head?.until ?? 0;
  // A member may have died between a segment and the head.
  let revisionMax = head?.clusterRevision ?? Infinity;
  for await (const segment of listSegments(bucket, name, head?.index)) {
    until = Math.max(until, segment.until);
    // An entry makes one revision at most.
    revisionMax += segment.last - segment.first + 1;
  }
  return {
    name,
    head,
    snapshots,
    since: Number.isFinite(since) ? since : until,
    until,
    revisionMax,
    problems,
  };
}

/** All timelines, oldest first. Throws BACKUP_MISSING if there is none. */
export async function readTimelines(bucket: Bucket): Promise<readonly Timeline[]> {
  const timelines: Timeline[] = [];
  for (const name of await listTimelineNames(bucket)) {
    const timeline = await readTimeline(bucket, name);
    if (timeline) timelines.push(timeline);
  }
  if (timelines.length > 0) return timelines;
  throw new CodedError("BACKUP_MISSING", `${bucket.url} holds no backup: give the cluster's --backup-url`);
}

/** The timeline of that name, or all without one. Throws NOT_IN_BACKUP. */
export function timelinesNamed(
  timelines: readonly Timeline[],
  name: string | undefined,
): readonly Timeline[] {
  const named = timelines.filter((one) => name === undefined || one.name === name);
  if (named.length > 0) return named;
  const names = timelines.map((one) => one.name).join(", ");
  throw new CodedError("NOT_IN_BACKUP", `the backup has no timeline ${name}; it has ${names}`);
}

function describe({ name, since, until, snapshots, head }: Timeline): string {
  const revisions = `revisions ${snapshots[0]?.revision ?? "?"} to ${head?.revision ?? "?"}`;
  return `${showTime(since)} to ${showTime(Math.max(since, until))} (${revisions}, timeline ${name})`;
}

/** The one timeline that has the moment. Throws NOT_IN_BACKUP, saying what can be restored instead. */
export function findTimeline(all: readonly Timeline[], moment: Moment): Timeline {
  const timelines = timelinesNamed(all, moment.timeline);
  const { time, revision } = moment;
  const newest = Math.max(...timelines.map(({ since }) => since));
  const found = timelines.filter(({ since, until, snapshots, revisionMax }) => {
    if (time !== undefined) return since <= time && time <= until;
    if (revision === undefined) return Math.max(since, until) >= newest;
    return (snapshots[0]?.revision ?? 0) <= revision && revision <= revisionMax;
  });
  if (found.length === 1) return found[0]!;
  if (found.length > 1) {
    const choices = found.map(describe).join("; or ");
    const message = `several clusters have that moment: give --timeline for ${choices}`;
    throw new CodedError("NOT_IN_BACKUP", message);
  }
  const wanted = time === undefined ? `revision ${revision}` : showTime(time);
  const has = [...timelines.map(describe), ...timelines.flatMap(({ problems }) => problems)].join("; ");
  const fix = "choose a moment that it has, or give none for the latest";
  throw new CodedError("NOT_IN_BACKUP", `the backup does not have ${wanted}: ${fix}. It has ${has}`);
}
