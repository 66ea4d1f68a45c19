/**
 * Tracks all open watches with one timer: requests a bookmark from each once a minute and shortly before its
 * timeout, ends those that have timed out, and ends all on shutdown.
 *
 * The watches of one connection get their periodic bookmarks together, so that these share one TLS record.
 * Connections are filed by the tick at which they are next due, and a tick touches no others.
 */
import type { Clock, Timer } from "@quorate/base";
import type { ResourceTable } from "@quorate/schema";

const TICK_MS = 250;
const ENDING_STEP_MS = 100;
/** kube-apiserver's lowest rate of ending watches at shutdown: 200 a second. */
const ENDS_A_STEP_MIN = 20;
const BOOKMARK_EVERY_TICKS = 60_000 / TICK_MS;
/** The last bookmark comes this long before the end, so that it is sure to arrive. */
const LAST_BOOKMARK_TICKS = 2_000 / TICK_MS;
/** Bound: watches that are visited in one turn of the event loop, plus the rest of one connection's. */
const VISITED_MAX = 1_024;

/** A watch as the tracker sees it. */
export interface TrackedWatch {
  /** Absent if an aggregated API server serves it. */
  readonly resource?: ResourceTable | undefined;
  requestBookmark(): void;
  /** Closes the stream cleanly: clients resume from their last resourceVersion. */
  end(): void;
}

/** The watches of one connection. Times are in ticks. */
interface Group {
  readonly connection: object;
  /** When each one ends. */
  readonly watches: Map<TrackedWatch, number>;
  bookmarkAt: number;
  /** No watch needs anything before then. */
  dueAt: number;
}

/** All open watches of a server. */
export class WatchTracker {
  readonly #clock: Clock;
  readonly #groupOf = new Map<TrackedWatch, Group>();
  readonly #byConnection = new Map<object, Group>();
  readonly #byTick = new Map<number, Set<Group>>();
  /** No group is due before this tick. */
  #nextTick = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#groupOf.size;
  }

  /** `lifeMs` from now the watch is ended. `connection` is any object that identifies its connection. */
  add(watch: TrackedWatch, lifeMs: number, connection: object = watch): void {
    if (this.#isClosed) {
      watch.end();
      return;
    }
    const nowMs = this.#clock.now();
    const now = Math.floor(nowMs / TICK_MS);
    if (this.#timer === undefined) {
      this.#nextTick = now;
      this.#scheduleTick();
    }
    let group = this.#byConnection.get(connection);
    if (group === undefined) {
      const bookmarkAt = now + BOOKMARK_EVERY_TICKS;
      group = { connection, watches: new Map(), bookmarkAt, dueAt: bookmarkAt };
      this.#byConnection.set(connection, group);
      this.#file(group, bookmarkAt);
    }
    const endsAt = Math.ceil((nowMs + lifeMs) / TICK_MS);
    group.watches.set(watch, endsAt);
    this.#groupOf.set(watch, group);
    const dueAt = Math.max(nextDue(endsAt, Math.ceil(nowMs / TICK_MS)), now + 1);
    if (dueAt < group.dueAt) this.#file(group, dueAt);
  }

  remove(watch: TrackedWatch): void {
    const group = this.#groupOf.get(watch);
    if (group === undefined) return;
    this.#groupOf.delete(watch);
    group.watches.delete(watch);
    if (group.watches.size > 0) return;
    this.#byConnection.delete(group.connection);
    this.#unfile(group);
  }

  /** Makes the chosen watches time out with the next tick. */
  expire(isChosen: (watch: TrackedWatch) => boolean): void {
    const next = Math.floor(this.#clock.now() / TICK_MS) + 1;
    for (const [watch, group] of this.#groupOf) {
      if (!isChosen(watch)) continue;
      group.watches.set(watch, next);
      if (next < group.dueAt) this.#file(group, next);
    }
  }

  /**
   * Ends all, and every one that is added from now on. With a grace period the ends are spread over it, so
   * that the clients don't all reconnect to the other members at once.
   */
  close(gracePeriodMs = 0): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    const steps = Math.max(1, Math.floor(gracePeriodMs / ENDING_STEP_MS));
    const aStep = Math.max(ENDS_A_STEP_MIN, Math.ceil(this.size / steps));
    const step = (due: number): void => {
      let ended = 0;
      for (const watch of this.#groupOf.keys()) {
        if (ended === Math.min(due, VISITED_MAX)) break;
        ended++;
        this.remove(watch);
        watch.end();
      }
      if (this.size === 0) return;
      if (ended < due) this.#clock.setTimer(0, () => step(due - ended));
      else this.#clock.setTimer(ENDING_STEP_MS, () => step(aStep));
    };
    step(aStep);
  }

  #scheduleTick(): void {
    this.#timer = this.#clock.setTimer(TICK_MS - (this.#clock.now() % TICK_MS), this.#onTick);
  }

  readonly #onTick = (): void => {
    const now = Math.floor(this.#clock.now() / TICK_MS);
    let visited = 0;
    for (; this.#nextTick <= now && this.size > 0; this.#nextTick++) {
      for (const group of this.#byTick.get(this.#nextTick) ?? []) {
        if (visited >= VISITED_MAX) {
          this.#timer = this.#clock.setTimer(0, this.#onTick);
          return;
        }
        visited += group.watches.size;
        this.#visit(group, now);
      }
    }
    this.#timer = undefined;
    if (this.size > 0) this.#scheduleTick();
  };

  #visit(group: Group, now: number): void {
    const isBookmarkDue = group.bookmarkAt <= now;
    if (isBookmarkDue) group.bookmarkAt = now + BOOKMARK_EVERY_TICKS;
    let dueAt = group.bookmarkAt;
    for (const [watch, endsAt] of group.watches) {
      if (endsAt <= now) {
        this.remove(watch);
        watch.end();
        continue;
      }
      const lastAt = endsAt - LAST_BOOKMARK_TICKS;
      if (lastAt <= now ? lastAt >= group.dueAt : isBookmarkDue) watch.requestBookmark();
      dueAt = Math.min(dueAt, nextDue(endsAt, now));
    }
    if (group.watches.size > 0) this.#file(group, dueAt);
  }

  #file(group: Group, dueAt: number): void {
    this.#unfile(group);
    group.dueAt = dueAt;
    const groups = this.#byTick.get(dueAt);
    if (groups) groups.add(group);
    else this.#byTick.set(dueAt, new Set([group]));
  }

  #unfile(group: Group): void {
    const groups = this.#byTick.get(group.dueAt);
    if (groups?.delete(group) && groups.size === 0) this.#byTick.delete(group.dueAt);
  }
}

/** The tick of a watch's last bookmark, or of its end once that has passed. */
function nextDue(endsAt: number, now: number): number {
  const lastAt = endsAt - LAST_BOOKMARK_TICKS;
  return lastAt > now ? lastAt : endsAt;
}
