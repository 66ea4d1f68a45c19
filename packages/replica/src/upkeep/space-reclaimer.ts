/**
 * Gives the space of compacted history back to the disk. LevelDB alone hardly does: new revisions have ever
 * higher keys, which its compactions follow, so deletions seldom meet the old tables.
 */
import type { AppliedState } from "../state/applier.ts";

/** Reclaiming rewrites all that is kept, so it waits for this much to be dropped, unless space is short. */
const DROPPED_MIN = { bytes: 16 << 20, shareOfKept: 0.2 } as const;

/** What the reclaimer needs of the member. */
export interface SpaceReclaimerOptions {
  readonly state: () => AppliedState;
  readonly isShort: () => boolean;
  readonly note: (line: string) => void;
}

/** Once per compaction, one at a time. */
export class SpaceReclaimer {
  readonly #options: SpaceReclaimerOptions;
  #underWay = false;
  #reclaimedAt = 0;
  #keptBytes = 0;
  #droppedBytes = 0;

  constructor(options: SpaceReclaimerOptions) {
    this.#options = options;
  }

  /** Called on every tick. */
  tick(): void {
    const { state, isShort, note } = this.#options;
    const { store, disk } = state();
    this.#droppedBytes += Math.max(0, this.#keptBytes - store.valueBytes);
    this.#keptBytes = store.valueBytes;
    const isWorthIt =
      this.#droppedBytes >= Math.max(DROPPED_MIN.bytes, DROPPED_MIN.shareOfKept * this.#keptBytes);
    if (this.#underWay || !(isWorthIt || isShort())) return;
    const revision = store.compactRevision;
    if (!disk.reclaim || store.isCompacting || revision === this.#reclaimedAt) return;
    this.#underWay = true;
    this.#droppedBytes = 0;
    disk.reclaim().then(
      () => {
        this.#underWay = false;
        this.#reclaimedAt = revision;
      },
      (error: Error) => {
        this.#underWay = false;
        this.#reclaimedAt = revision;
        note(`the space of compacted history can't be reclaimed: ${error.message}`);
      },
    );
  }
}
