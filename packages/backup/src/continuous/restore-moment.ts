/**
 * Restores a moment of a continuous backup as a new cluster.
 *
 * Safety (ADR 0016): clients have seen revisions long after that moment, perhaps of a cluster that was itself
 * restored. So the new revision is beyond those of every timeline at the URL.
 */
import { CodedError } from "@quorate/base";
import { metaNameOf, type RecordBytes } from "@quorate/mvcc";
import type { BackupSource } from "../backup-settings.ts";
import type { RestoreSource } from "../restore-backup.ts";
import { bumpPast } from "../revision-bump.ts";
import { TIMELINE_KEY } from "./layout.ts";
import { type Progress, replayTo } from "./replay-to.ts";
import type { ReplayedState } from "./replayed-state.ts";
import { findTimeline, type Moment, readTimelines, type Timeline, withRepository } from "./timelines.ts";

/** The state of a moment, ready for `restoreMember`. */
export interface RestorableMoment extends RestoreSource {
  readonly timeline: string;
  readonly time: number;
  readonly revision: number;
  readonly keys: number;
  /** Missing or damaged objects of the timeline that this moment does not need. */
  readonly warnings: readonly string[];
}

/** How to prepare a moment. */
export interface MomentOptions extends Moment {
  /** A scratch folder with room for the state; it is replaced, and removed afterwards. */
  readonly folder: string;
  /** Default: the multiple of a billion that passes all revisions in the backup, and `seenRevision`. */
  readonly bumpRevision?: number;
  /** The revision of the cluster that is replaced, where that is known. */
  readonly seenRevision?: number;
  readonly progress?: Progress;
}

function bumpFor(revision: number, timelines: readonly Timeline[], options: MomentOptions): number {
  const { bumpRevision: given, seenRevision = 0 } = options;
  const seen = timelines.map(({ head, revisionMax, snapshots }) =>
    head ? revisionMax : snapshots.at(-1)!.revision,
  );
  const behind = Math.max(revision, ...seen) - revision;
  if (given !== undefined && given <= behind) {
    const why = `would let revisions go back, since the backup has seen ${revision + behind}`;
    throw new CodedError(
      "BAD_FLAGS",
      `--bump-revision ${given} ${why}: leave it out, or give more than ${behind}`,
    );
  }
  return given ?? bumpPast(revision, Math.max(seenRevision, ...seen));
}

/** All records but the name of the timeline: the new cluster begins its own. */
async function* recordsOf(state: ReplayedState): AsyncGenerator<readonly RecordBytes[]> {
  const own = `x/${TIMELINE_KEY}`;
  for await (const page of state.disk.pages({})) {
    yield page.filter(([key]) => key.length !== own.length + 1 || metaNameOf(key) !== own);
  }
}

/** Rebuilds the moment and passes it to `use`. Rejects as `replayTo` does, before `use` is called. */
export function withMoment<Result>(
  source: BackupSource,
  options: MomentOptions,
  use: (moment: RestorableMoment) => Promise<Result>,
): Promise<Result> {
  return withRepository(source, async (repository) => {
    const timelines = await readTimelines(repository.bucket);
    const timeline = findTimeline(timelines, options);
    const { state, time } = await replayTo(repository, timeline, options, options);
    try {
      const { revision, appliedIndex } = state.store;
      const bumpRevision = bumpFor(revision, timelines, options);
      return await use({
        // Safety: members that were restored to different states must not form one cluster.
        identity: `${timeline.name}/${appliedIndex}/${bumpRevision}`,
        records: () => recordsOf(state),
        bumpRevision,
        timeline: timeline.name,
        time,
        revision,
        keys: state.countKeys(),
        warnings: timeline.problems,
      });
    } finally {
      await state.close();
    }
  });
}
