/**
 * Tracks all open watches with one timer: requests a bookmark from each once a minute and shortly before its
 * timeout, ends those that have timed out, and ends all on shutdown.
 */
import type { Clock, Timer } from "@quorate/base";

const TICK_MS = 250;
const ENDING_STEP_MS = 100;
/** kube-apiserver's lowest rate of ending watches at shutdown: 200 a second. */
const ENDS_A_STEP_MIN = 20;
const BOOKMARK_EVERY_MS = 60_000;
/** The last bookmark comes this long before the end, so that it is sure to arrive. */
const LAST_BOOKMARK_MS = 2_000;

/** A watch as the tracker sees it. */
export interface TrackedWatch {
  requestBookmark(): void;
  /** Closes the stream cleanly: clients resume from their last resourceVersion. */
  end(): void;
}

interface Entry {
  readonly watch: TrackedWatch;
  readonly endsAt: number;
  bookmarkAt: number;
}

/** All open watches of a server. */
export class WatchTracker {
  readonly #clock: Clock;
  readonly #entries = new Map<TrackedWatch, Entry>();
  #tick: Timer | undefined;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** `lifeMs` from now the watch is ended. */
  add(watch: TrackedWatch, lifeMs: number): void {
    if (this.#isClosed) {
      watch.end();
      return;
    }
    const endsAt = this.#clock.now() + lifeMs;
    this.#entries.set(watch, { watch, endsAt, bookmarkAt: this.#nextBookmark(endsAt) });
    this.#tick ??= this.#clock.setTimer(TICK_MS, this.#onTick);
  }

  remove(watch: TrackedWatch): void {
    this.#entries.delete(watch);
  }

  /**
   * Ends all, and every one that is added from now on. With a grace period the ends are spread over it, so
   * that the clients don't all reconnect to the other members at once.
   */
  close(gracePeriodMs = 0): void {
    this.#isClosed = true;
    this.#tick?.cancel();
    const steps = Math.max(1, Math.floor(gracePeriodMs / ENDING_STEP_MS));
    const aStep = Math.max(ENDS_A_STEP_MIN, Math.ceil(this.#entries.size / steps));
    const step = (): void => {
      let left = aStep;
      for (const watch of this.#entries.keys()) {
        if (left-- === 0) break;
        this.#entries.delete(watch);
        watch.end();
      }
      if (this.#entries.size > 0) this.#clock.setTimer(ENDING_STEP_MS, step);
    };
    step();
  }

  readonly #onTick = (): void => {
    this.#tick = undefined;
    const now = this.#clock.now();
    for (const entry of this.#entries.values()) {
      if (now >= entry.endsAt) {
        this.#entries.delete(entry.watch);
        entry.watch.end();
      } else if (now >= entry.bookmarkAt) {
        entry.watch.requestBookmark();
        entry.bookmarkAt = this.#nextBookmark(entry.endsAt);
      }
    }
    if (this.#entries.size > 0) this.#tick = this.#clock.setTimer(TICK_MS, this.#onTick);
  };

  #nextBookmark(endsAt: number): number {
    const now = this.#clock.now();
    const last = endsAt - LAST_BOOKMARK_MS;
    if (now + BOOKMARK_EVERY_MS < last) return now + BOOKMARK_EVERY_MS;
    return last > now ? last : Number.POSITIVE_INFINITY;
  }
}
