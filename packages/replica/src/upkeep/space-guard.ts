/**
 * Monitors free disk space, so that growth is rejected while there is still room for deletes and for the log.
 * Space is short once less than the reserve is free, until a little more than the reserve is free again.
 * Bytes logged since the last check count several times over until the next one: the state is written after
 * the WAL, first to its own log and then to its tables.
 */

/** The size and free bytes of the data directory's file system. */
export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

const MiB = 1024 * 1024;
/** A check costs a system call; near the limit it runs on every tick. */
const LOOK_MS = 1000;
/** The reserve: so much, but no more than this share of the disk, */
const RESERVE_BYTES = 256 * MiB;
const RESERVE_SHARE = 0.05;
/** and no less than what the log and the state may still take (log-trimmer.ts), or half of a tiny disk. */
const NEEDED_BYTES = 64 * MiB;
const NEEDED_SHARE = 0.5;
/** The log keeps its active segment, so little space is freed on a tiny disk. */
const RELIEF = 1.05;
/** Bytes on the disk for a byte in the log. */
const WRITE_TIMES = 3;
/** Below this many reserves the disk is checked on every tick. */
const NEAR_TIMES = 4;

/** One member's disk space monitor. */
export class SpaceGuard {
  readonly #look: () => Promise<DiskSpace>;
  #nextCheck = 0;
  #underWay = false;
  #isShort = false;
  #mayBeShort = false;
  #known: (DiskSpace & { readonly writtenBytes: number }) | undefined;

  constructor(look: () => Promise<DiskSpace>) {
    this.#look = look;
  }

  /** Whether less than the reserve is free, or may be. */
  get isShort(): boolean {
    return this.#isShort || this.#mayBeShort;
  }

  /** Checks the disk if due; called on every tick, with the total bytes written to the log. */
  tick(now: number, writtenBytes: number): void {
    const known = this.#known;
    const since = known ? (writtenBytes - known.writtenBytes) * WRITE_TIMES : 0;
    const mayBeLeft = known ? known.freeBytes - since : Number.POSITIVE_INFINITY;
    const reserve = known ? reserveOf(known.totalBytes) : 0;
    this.#mayBeShort = mayBeLeft < reserve;
    const isNear = mayBeLeft < NEAR_TIMES * reserve;
    if (this.#underWay || (now < this.#nextCheck && !isNear)) return;
    this.#underWay = true;
    this.#nextCheck = now + LOOK_MS;
    this.#look().then(
      (space) => {
        this.#underWay = false;
        this.#known = { ...space, writtenBytes };
        this.#mayBeShort = false;
        this.#judge(space);
      },
      () => {
        // A file system that reports no size is not guarded.
        this.#underWay = false;
        this.#known = undefined;
      },
    );
  }

  #judge({ freeBytes, totalBytes }: DiskSpace): void {
    const reserve = reserveOf(totalBytes);
    this.#isShort = freeBytes < (this.#isShort ? reserve * RELIEF : reserve);
  }
}

function reserveOf(totalBytes: number): number {
  const needed = Math.min(NEEDED_BYTES, totalBytes * NEEDED_SHARE);
  return Math.max(needed, Math.min(RESERVE_BYTES, totalBytes * RESERVE_SHARE));
}
