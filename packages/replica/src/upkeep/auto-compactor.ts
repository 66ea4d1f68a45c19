/**
 * Auto-compaction, as etcd's `--auto-compaction-mode`: `periodic` retains the revisions of a time window,
 * `revision` a number of them. Every member samples revisions; the leader compacts.
 */

/** The retention: milliseconds of history, or a number of revisions. */
export interface AutoCompaction {
  readonly mode: "periodic" | "revision";
  readonly retention: number;
}

/** What the compactor needs of the replica. */
export interface AutoCompactorOptions {
  readonly keep: AutoCompaction;
  readonly revision: () => number;
  /** Rejects if it could not be compacted. */
  readonly compact: (revision: number) => Promise<unknown>;
  readonly note: (line: string) => void;
}

const HOUR_MS = 3_600_000;
/** The check interval of `revision` mode. */
const REVISION_INTERVAL_MS = 300_000;
/** Samples per retention window. */
const SAMPLES = 10;

/** One member's compaction schedule. */
export class AutoCompactor {
  readonly #options: AutoCompactorOptions;
  readonly #sampleMs: number;
  /** The sampled revisions of one retention window, oldest first. */
  readonly #revisions: number[] = [];
  #nextCheck: number;
  #lastCompaction: number;
  /** The time until the next compaction. */
  #waitMs: number;
  #compacted = 0;

  constructor(options: AutoCompactorOptions, now: number) {
    const { mode, retention } = options.keep;
    this.#options = options;
    this.#sampleMs = mode === "revision" ? REVISION_INTERVAL_MS : Math.min(retention, HOUR_MS) / SAMPLES;
    this.#waitMs = retention;
    this.#nextCheck = now + this.#sampleMs;
    this.#lastCompaction = now;
    if (mode === "periodic") this.#revisions.push(options.revision());
  }

  /** Compacts where that is due; called on every tick. */
  tick(now: number, isLeading: boolean): void {
    if (now < this.#nextCheck) return;
    this.#nextCheck = now + this.#sampleMs;
    const { mode, retention } = this.#options.keep;
    const revision =
      mode === "revision" ? this.#options.revision() - retention : this.#periodicRevision(now, isLeading);
    if (mode === "periodic") this.#look(retention);
    if (!isLeading || revision === undefined || revision <= 0 || revision === this.#compacted) return;
    this.#compact(revision, now);
  }

  #periodicRevision(now: number, isLeading: boolean): number | undefined {
    if (!isLeading || now - this.#lastCompaction < this.#waitMs) return undefined;
    return this.#revisions[0];
  }

  #look(retention: number): void {
    this.#revisions.push(this.#options.revision());
    if (this.#revisions.length > Math.floor(retention / this.#sampleMs) + 1) this.#revisions.shift();
  }

  #compact(revision: number, now: number): void {
    const { compact, note } = this.#options;
    const done = (): void => {
      // The whole window had to pass once; from then on every hour is enough.
      this.#waitMs = Math.min(this.#waitMs, HOUR_MS);
      this.#lastCompaction = now;
      this.#compacted = revision;
    };
    compact(revision).then(
      () => {
        done();
        note(`auto-compaction removed the history below revision ${revision}`);
      },
      (error: Error & { code?: string }) => {
        if (error.code === "COMPACTED") done();
        else note(`compacting at revision ${revision} failed, it is tried again: ${error.message}`);
      },
    );
  }
}
