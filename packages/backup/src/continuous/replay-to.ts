/** Rebuilds the state of one moment of a timeline, or says why that can't be done exactly. */
import { CodedError } from "@quorate/base";
import type { SnapshotInfo } from "./layout.ts";
import type { Repository } from "./object-codec.ts";
import { ReplayedState } from "./replayed-state.ts";
import { findChain } from "./segment-chain.ts";
import type { TimedEntry } from "./segment-codec.ts";
import { type Moment, showTime, type Timeline } from "./timelines.ts";

/** Reports bytes of the backup that are done, of `total`. */
export type Progress = (done: number, total: number) => void;

/** How to replay. */
export interface ReplayOptions {
  /** A scratch folder, which is replaced. */
  readonly folder: string;
  readonly progress?: Progress;
  /** Begins at a snapshot from before this time, else at the oldest; but after the last gap. */
  readonly since?: number;
  /** Called once the snapshot is loaded; what it returns is called after each entry. */
  readonly observe?: (state: ReplayedState) => Promise<(entry: TimedEntry) => void>;
}

/** A state and where in its timeline it is. */
export interface Replayed {
  readonly state: ReplayedState;
  /** The requested time; otherwise that of the last write, or up to which the backup is complete. */
  readonly time: number;
}

function snapshotsBefore({ snapshots }: Timeline, { time, revision }: Moment): SnapshotInfo[] {
  // A snapshot at the revision itself may have later changes of leases and users.
  return snapshots.filter((one) => one.time <= (time ?? Infinity) && one.revision < (revision ?? Infinity));
}

function snapshotFor(timeline: Timeline, moment: Moment, since = Infinity): SnapshotInfo {
  const { snapshots, problems, name } = timeline;
  const usable = snapshotsBefore(timeline, moment);
  const found =
    usable.findLast((one) => one.time <= since) ??
    usable[0] ??
    snapshots.find((one) => one.revision === moment.revision);
  if (found) return found;
  throw new CodedError("BACKUP_MISSING", problems.join("; ") || `the timeline ${name} has no snapshot`);
}

/** The caller closes the state. Rejects with NOT_IN_BACKUP, BACKUP_MISSING, BACKUP_DAMAGED or BACKUP_KEY. */
export async function replayTo(
  repository: Repository,
  timeline: Timeline,
  moment: Moment,
  options: ReplayOptions,
): Promise<Replayed> {
  const { time, revision } = moment;
  const isLatest = time === undefined && revision === undefined;
  if (isLatest && !timeline.head) {
    const fix = `the backup may be incomplete; give --to-time ${showTime(timeline.until)} or earlier`;
    throw new CodedError("BACKUP_MISSING", `${timeline.problems[0]}: ${fix}`);
  }
  const chainFrom = (start: SnapshotInfo) => {
    const index = timeline.snapshots.find((one) => one.revision >= (revision ?? Infinity))?.index;
    return findChain(repository.bucket, timeline, start, { index, time });
  };
  let snapshot = snapshotFor(timeline, moment, options.since);
  let chain = await chainFrom(snapshot);
  while (options.since !== undefined && chain.hole?.code === "NOT_IN_BACKUP") {
    const next = snapshotsBefore(timeline, moment).find(({ index }) => index > chain.index);
    if (!next) break;
    [snapshot, chain] = [next, await chainFrom(next)];
  }
  const exact = timeline.snapshots.find((one) => one.revision === revision);
  if (exact && chain.hole?.code === "NOT_IN_BACKUP") [snapshot, chain] = [exact, await chainFrom(exact)];
  if (isLatest && chain.hole) throw chain.hole;

  const total = chain.segments.reduce((sum, { bytes }) => sum + bytes, snapshot.bytes);
  let done = 0;
  const advance = (bytes: number): void => {
    done += bytes;
    if (done < total) options.progress?.(done, total);
  };
  const state = await ReplayedState.load(repository, snapshot, options.folder, advance);
  try {
    const { store } = state;
    const observe = await options.observe?.(state);
    /** No entry that is still to come was acknowledged before this time. */
    let reached = snapshot.time;
    let lastWriteAt = snapshot.time;
    const hasEnded = await state.replay(chain.segments, {
      endsBefore: (entry) =>
        time === undefined ? store.revision === revision : isAfter(entry, time, reached),
      applied: (entry) => {
        if (entry.isTimeExact) reached = Math.max(reached, entry.time);
        lastWriteAt = entry.time;
        observe?.(entry);
      },
      finished: ({ bytes, until }) => {
        reached = Math.max(reached, until);
        advance(bytes);
      },
    });
    const isThere =
      time === undefined ? isLatest || store.revision === revision : hasEnded || time <= chain.until;
    if (!isThere) {
      const end = `revision ${store.revision}, ${showTime(chain.until)}`;
      throw (
        chain.hole ?? new CodedError("NOT_IN_BACKUP", `the backup ends at ${end}: choose an earlier moment`)
      );
    }
    options.progress?.(total, total);
    return { state, time: time ?? (isLatest ? chain.until : lastWriteAt) };
  } catch (error) {
    await state.close();
    throw error;
  }
}

/** Throws NOT_IN_BACKUP if the entry's time is lost and may be on either side. */
function isAfter(entry: TimedEntry, time: number, reached: number): boolean {
  if (entry.time < time) return false;
  if (entry.isTimeExact || time <= reached) return true;
  if (entry.data.length === 0) return false;
  const [from, to] = [showTime(reached), showTime(Math.floor(entry.time) + 1)];
  const why = `the times of the writes between ${from} and ${to} were lost in a crash of all members`;
  throw new CodedError("NOT_IN_BACKUP", `${why}: restore one of these two times, or use --to-revision`);
}
