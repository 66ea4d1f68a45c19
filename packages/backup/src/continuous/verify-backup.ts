/**
 * Proves a continuous backup by restoring all of it: each snapshot is loaded, and the changes after it must
 * lead to exactly the next one. It goes on after a problem, so that every missing or damaged object is named.
 */
import { CodedError } from "@quorate/base";
import type { BackupSource } from "../backup-settings.ts";
import { listSegments, type SegmentInfo } from "./layout.ts";
import type { Repository } from "./object-codec.ts";
import type { Progress } from "./replay-to.ts";
import { ReplayedState } from "./replayed-state.ts";
import { findChain } from "./segment-chain.ts";
import { readSegment } from "./segment-codec.ts";
import { readTimelines, showTime, type Timeline, timelinesNamed, withRepository } from "./timelines.ts";

/** What was found of one timeline. */
export interface VerifiedTimeline {
  readonly timeline: string;
  readonly snapshots: number;
  readonly segments: number;
  /** The latest state; absent if it can't be restored. */
  readonly latest?: { readonly time: string; readonly revision: number; readonly keys: number };
  /** Missing or damaged objects. */
  readonly problems: readonly string[];
  /** Times that the cluster could not upload. */
  readonly gaps: readonly string[];
}

/** How to verify. */
export interface VerifyOptions {
  /** A scratch folder with room for one state; it is replaced, and removed afterwards. */
  readonly folder: string;
  readonly timeline?: string;
  readonly progress?: Progress;
}

const PROBLEMS = new Set(["BACKUP_MISSING", "BACKUP_DAMAGED", "BACKUP_KEY"]);

async function verifyTimeline(
  repository: Repository,
  timeline: Timeline,
  { folder, progress }: VerifyOptions,
): Promise<VerifiedTimeline> {
  const { bucket } = repository;
  const { snapshots } = timeline;
  const problems = new Set(timeline.problems);
  const gaps: string[] = [];
  const note = (error: unknown): undefined => {
    if (!(error instanceof CodedError)) throw error;
    if (error.code === "NOT_IN_BACKUP") gaps.push(error.message);
    else if (PROBLEMS.has(error.code)) problems.add(error.message);
    else throw error;
  };
  const unread = new Map<string, SegmentInfo>();
  for await (const one of listSegments(bucket, timeline.name, snapshots[0]?.index)) unread.set(one.name, one);
  const segments = unread.size;
  const total = [...snapshots, ...unread.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  let done = 0;
  const advance = (bytes: number): void => {
    done += bytes;
    if (done < total) progress?.(done, total);
  };
  let expected: string | undefined;
  let latest: VerifiedTimeline["latest"];
  for (const [at, snapshot] of snapshots.entries()) {
    const end = snapshots[at + 1]?.index ?? Infinity;
    const chain = await findChain(bucket, timeline, snapshot, { index: end });
    if (chain.hole) note(chain.hole);
    const state = await ReplayedState.load(repository, snapshot, folder, advance).catch(note);
    if (state && expected !== undefined && state.fingerprint() !== expected) {
      problems.add(
        `${bucket.url}/${snapshot.name} has ${state.fingerprint()}; the changes before lead to ${expected}`,
      );
    }
    expected = undefined;
    if (!state) continue;
    try {
      await state.replay(chain.segments, {
        endsBefore: ({ index }) => index > end,
        finished: ({ name, bytes }) => unread.delete(name) && advance(bytes),
      });
      const { appliedIndex, revision } = state.store;
      if (appliedIndex === end) expected = state.fingerprint();
      if (end === Infinity && !chain.hole)
        latest = { time: showTime(chain.until), revision, keys: state.countKeys() };
    } catch (error) {
      note(error);
    } finally {
      await state.close();
    }
  }
  // What no replay has reached: duplicates of another leader, and segments behind a problem.
  let reached = snapshots[0]?.index ?? Infinity;
  for (const segment of unread.values()) {
    await readSegment(repository, segment).catch(note);
    advance(segment.bytes);
    if (problems.size === 0 || segment.last <= reached) continue;
    const chain = await findChain(bucket, timeline, { index: segment.last, time: segment.until }, {});
    if (chain.hole?.code === "BACKUP_MISSING") note(chain.hole);
    reached = chain.index;
  }
  progress?.(total, total);
  return {
    timeline: timeline.name,
    snapshots: snapshots.length,
    segments,
    latest,
    problems: [...problems],
    gaps,
  };
}

/** Verifies every timeline, or the named one. Rejects only if the backup can't be reached or is empty. */
export function verifyBackup(
  source: BackupSource,
  options: VerifyOptions,
): Promise<readonly VerifiedTimeline[]> {
  return withRepository(source, async (repository) => {
    const results: VerifiedTimeline[] = [];
    for (const timeline of timelinesNamed(await readTimelines(repository.bucket), options.timeline)) {
      results.push(await verifyTimeline(repository, timeline, options));
    }
    return results;
  });
}
