/**
 * A watch as a cursor: a sequence number in the ring and a selector, no queue. What precedes the ring is sent
 * first: the initial objects, or history, which is read from the store piece by piece as the reader consumes
 * it. A cursor that the ring overtakes falls back to history, and fails only if its revision is compacted.
 *
 *   start at 17, ring holds 40..95:  history (17, 40) -> ring 40..95 -> waits
 */
import { expired, type KubernetesObject, StatusError } from "@quorate/object";
import type { ObjectWatch, WatchEvent } from "../resource-store.ts";
import { afterTimeSlice } from "../time-slice.ts";
import { type CacheEvent, InitialEvent, TypedEvent, UnreadableEvent } from "./cache-event.ts";
import type { CachedObject } from "./cached-object.ts";
import type { EventRing } from "./event-ring.ts";
import type { HistoryPiece } from "./history-piece.ts";
import { plainObject } from "./plain-object.ts";
import type { ResourceCache } from "./resource-cache.ts";
import type { EventPosition, Scope, Waiter } from "./wake-list.ts";

/** What a cursor needs of its store. */
export interface CursorOptions {
  readonly cache: ResourceCache;
  readonly scope: Scope;
  /** Whether the watcher's selectors match an object; undefined: all in the scope match. */
  readonly selects: ((object: CachedObject) => boolean) | undefined;
  readonly allowBookmarks: boolean;
  /** See WatchOptions. */
  readonly reportsUnreadable: boolean;
  /** The revision that the caches have reached. */
  readonly feedRevision: () => number;
  readonly bookmarkOf: (revision: number, initialEventsEnd: boolean) => WatchEvent;
  /** Reads the changes after a revision; rejects with a StatusError where that can't be done. */
  readonly readHistory: (revision: number) => Promise<HistoryPiece>;
  readonly onClose: (cursor: ObjectCursor) => void;
}

/** Where a cursor starts: every change after `revision` concerns it. */
export interface CursorStart {
  readonly revision: number;
  /** The selected objects as of `revision`, to be delivered as ADDED. */
  readonly initial?: readonly CachedObject[];
}

const NO_EVENTS: readonly CacheEvent[] = [];
/** Bound: how far one `next` goes through the ring, however few events match. */
const SCANNED_MAX = 2_048;
/** The sequence number of a failure before which nothing more is delivered. */
const AT_ONCE = -1;

/** One watcher's position. */
export class ObjectCursor implements ObjectWatch, Waiter {
  readonly #options: CursorOptions;
  #initial: readonly CachedObject[] | undefined;
  #initialAt = 0;
  /** Events of history that have not been delivered. */
  #past: readonly CacheEvent[] = NO_EVENTS;
  #pastAt = 0;
  #pastRevision = 0;
  /** The ring that `#sequence` refers to; undefined: the position is `#revision`. */
  #ring: EventRing | undefined;
  #sequence = 0;
  readonly #startRevision: number;
  /** The events up to here had happened when the watch was opened. */
  readonly #openedRevision: number;
  #revision: number;
  #ready: (() => void) | undefined;
  #isReading = false;
  /** The ring has dropped events that this cursor had not read yet. */
  #wasOvertaken = false;
  #bookmarkDue = false;
  /** The last `next` stopped at SCANNED_MAX. */
  #isCutShort = false;
  #isOver = false;
  /** The Status of the last event, and the sequence number before which the ring is still delivered. */
  #failure: { readonly status: KubernetesObject; readonly sequence: number } | undefined;

  constructor(start: CursorStart, options: CursorOptions) {
    this.#options = options;
    this.#startRevision = start.revision;
    this.#openedRevision = options.feedRevision();
    this.#revision = start.revision;
    this.#initial = start.initial;
    options.cache.initEvents += start.initial?.length ?? 0;
    this.#enterRing();
  }

  get revision(): number {
    return this.#revision;
  }

  get isReplaying(): boolean {
    if (this.#initial !== undefined || this.#pastAt < this.#past.length) return true;
    return this.#revision < this.#openedRevision && this.#sequence < (this.#ring?.end ?? 0);
  }

  get isBehind(): boolean {
    return this.#isReading || this.#isCutShort;
  }

  next(into: WatchEvent[], max: number): number {
    if (this.#isOver) return 0;
    this.#isCutShort = false;
    const before = into.length;
    this.#takeInitial(into, before + max);
    while (into.length - before < max && this.#take(into, before + max));
    return into.length - before;
  }

  takeInitial<T>(take: (objects: readonly CachedObject[]) => T | undefined): T | undefined {
    const taken = this.#initial && take(this.#initial);
    if (taken !== undefined) this.#initial = [];
    return taken;
  }

  onReady(callback: () => void): void {
    if (this.#isOver) return;
    this.#ready = callback;
    const { cache, scope } = this.#options;
    if (this.#isCutShort) void Promise.resolve(afterTimeSlice()).then(() => this.#call());
    else if (this.#hasMore()) setImmediate(() => this.#call());
    else if (!this.#isReading) cache.waiting.add(this, scope);
  }

  wake({ sequence, revision }: EventPosition): void {
    // No earlier event matched: the cursor was caught up when it began to wait.
    if (this.#ring === this.#options.cache.ring) {
      this.#sequence = Math.max(this.#sequence, sequence);
      // If the ring has dropped the event since, history is read from there: what precedes may be compacted.
      if (sequence < this.#ring.first) this.#revision = Math.max(this.#revision, revision - 1);
    }
    this.#call();
  }

  requestBookmark(): void {
    if (!this.#options.allowBookmarks || this.#isOver) return;
    this.#bookmarkDue = true;
    // One that is about to be woken keeps its turn: bookmarks are requested of thousands at a time.
    if (this.#leaveQueue()) this.#call();
  }

  wakeNow(): void {
    this.#leaveQueue();
    this.#call();
  }

  /** The cache was rebuilt: the cursor's position in the ring is invalid. */
  displace(): void {
    const { cache, scope, reportsUnreadable } = this.#options;
    cache.waiting.remove(this, scope);
    // Safety: what the watcher has skipped may be readable now, and only a relist delivers it.
    if (reportsUnreadable) this.fail(expired("the watch cache was rebuilt"));
    else this.#call();
  }

  /** Ends the watch with an ERROR event that holds the Status, after the events that it has at hand. */
  fail(error: unknown): void {
    if (this.#isOver) return;
    this.#failure ??= { status: statusObject(error), sequence: this.#options.cache.ring.end };
    this.#leaveQueue();
    this.#call();
  }

  close(): void {
    this.#isOver = true;
    this.#ready = undefined;
    this.#leaveQueue();
    this.#options.onClose(this);
  }

  #takeInitial(into: WatchEvent[], end: number): void {
    const initial = this.#initial;
    if (!initial) return;
    while (this.#initialAt < initial.length && into.length < end) {
      const object = initial[this.#initialAt++]!;
      if (this.#isReadable(object)) into.push(new InitialEvent(object));
      else if (!this.#initial) return;
      else into.push(new UnreadableEvent("ADDED", object.revision, object));
    }
    if (this.#initialAt < initial.length || into.length >= end) return;
    this.#initial = undefined;
    if (this.#options.allowBookmarks) into.push(this.#options.bookmarkOf(this.#revision, true));
  }

  /** Reads from the cursor's position; false if nothing more is available now. */
  #take(into: WatchEvent[], end: number): boolean {
    if (this.#initial) return false;
    if (this.#pastAt < this.#past.length) {
      this.#takePast(into, end);
      return true;
    }
    const isInRing = this.#enterRing();
    if (isInRing && this.#takeRing(into, end)) return !this.#isCutShort;
    if (this.#failure) {
      this.#isOver = true;
      into.push(new TypedEvent("ERROR", 0, plainObject(this.#failure.status)));
      return false;
    }
    if (!isInRing) {
      this.#readOn();
      return false;
    }
    if (!this.#bookmarkDue) return false;
    this.#bookmarkDue = false;
    this.#revision = Math.max(this.#revision, this.#options.feedRevision());
    into.push(this.#options.bookmarkOf(this.#revision, false));
    return false;
  }

  #takePast(into: WatchEvent[], end: number): void {
    const past = this.#past;
    while (
      this.#pastAt < this.#past.length &&
      (into.length < end || past[this.#pastAt]!.revision === this.#revision)
    ) {
      this.#see(past[this.#pastAt++]!, into);
    }
    if (this.#pastAt < this.#past.length) return;
    this.#past = NO_EVENTS;
    this.#pastAt = 0;
    this.#revision = this.#pastRevision;
  }

  /** Safety: never stops within a revision, so that `#revision` alone says what has been delivered. */
  #takeRing(into: WatchEvent[], end: number): boolean {
    const ring = this.#ring!;
    const from = this.#sequence;
    const scanEnd = from + SCANNED_MAX;
    while (this.#sequence < this.#ringEnd) {
      // The last event is always seen, for its revision.
      const last = Math.min(scanEnd, this.#ringEnd) - 1;
      if (this.#sequence < last) this.#sequence = ring.skipFor(this.#options.scope, this.#sequence, last);
      const event = ring.at(this.#sequence);
      if (event.revision !== this.#revision) {
        this.#isCutShort = this.#sequence >= scanEnd;
        if (this.#isCutShort || into.length >= end) break;
      }
      this.#sequence++;
      this.#see(event, into);
    }
    return this.#sequence > from;
  }

  get #ringEnd(): number {
    const { end } = this.#ring!;
    return this.#failure ? Math.min(end, this.#failure.sequence) : end;
  }

  #see(event: CacheEvent, into: WatchEvent[]): void {
    // A watch may start at a future revision.
    if (event.revision <= this.#startRevision) return;
    this.#revision = Math.max(this.#revision, event.revision);
    if (!this.#inScope(event.key)) return;
    const wasShown = this.#shows(event.previous);
    const isShown = this.#shows(event.object);
    const isReported = this.#options.reportsUnreadable && !isShown;
    const seen = (isReported && unreadableEventOf(event, wasShown)) || event.seenBy(wasShown, isShown);
    if (!seen || this.#failure?.sequence === AT_ONCE) return;
    into.push(seen);
    if (event.revision <= this.#openedRevision) this.#options.cache.initEvents++;
  }

  #shows(object: CachedObject | undefined): boolean {
    return object !== undefined && this.#isReadable(object) && (this.#options.selects?.(object) ?? true);
  }

  /** An unreadable object ends the watch, unless the watcher has such objects reported. */
  #isReadable(object: CachedObject): boolean {
    const error = object.findReadError();
    if (error !== undefined && !this.#options.reportsUnreadable) this.#failUnreadable(error);
    return error === undefined;
  }

  #failUnreadable(error: unknown): void {
    this.#initial = undefined;
    this.#past = NO_EVENTS;
    this.#failure = { status: statusObject(error), sequence: AT_ONCE };
  }

  #inScope(key: string): boolean {
    const { key: only, namespace } = this.#options.scope;
    if (only !== undefined) return key === only;
    return !namespace || (key.startsWith(namespace) && key[namespace.length] === "/");
  }

  /** Whether the cursor is in the ring; it moves there from history once the ring holds all later events. */
  #enterRing(): boolean {
    const { ring } = this.#options.cache;
    if (this.#ring === ring && this.#sequence >= ring.first) return true;
    this.#wasOvertaken ||= this.#ring === ring;
    this.#ring = undefined;
    if (this.#revision < ring.completeSince) return false;
    this.#ring = ring;
    this.#sequence = ring.after(this.#revision);
    return true;
  }

  #readOn(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    this.#options.readHistory(this.#revision).then(
      async (piece) => {
        // Cached pieces would follow each other without a turn of the event loop.
        await afterTimeSlice();
        const { revision } = piece;
        const events = piece.eventsAfter(this.#revision, this.#options.scope);
        this.#past = events;
        this.#pastAt = 0;
        this.#pastRevision = revision;
        if (events.length === 0) this.#revision = Math.max(this.#revision, revision);
        this.#isReading = false;
        this.#call();
      },
      (error) => {
        this.#isReading = false;
        const isExpired = error instanceof StatusError && error.status.reason === "Expired";
        if (isExpired && this.#wasOvertaken) this.#options.cache.watchersTerminated++;
        this.fail(error);
      },
    );
  }

  #hasMore(): boolean {
    if (this.#initial || this.#pastAt < this.#past.length || this.#failure) return true;
    if (this.#isReading) return false;
    return !this.#ring || !this.#enterRing() || this.#sequence < this.#ring.end || this.#bookmarkDue;
  }

  /**
   * Before it leaves the queue, a cursor that was caught up skips the events that did not match.
   * Safety: a cursor that is no longer in the queue is about to be woken for an event that it has not seen.
   */
  #leaveQueue(): boolean {
    const { cache, scope } = this.#options;
    if (!cache.waiting.remove(this, scope)) return false;
    if (this.#ring === cache.ring) this.#sequence = Math.max(this.#sequence, cache.ring.end);
    return true;
  }

  #call(): void {
    const ready = this.#ready;
    this.#ready = undefined;
    ready?.();
  }
}

/** Safety: an object that becomes unreadable still exists, so its event is never DELETED. */
function unreadableEventOf(event: CacheEvent, wasShown: boolean): WatchEvent | undefined {
  const { revision, object, previous } = event;
  if (object?.findReadError()) {
    return new UnreadableEvent(
      wasShown ? "MODIFIED" : "ADDED",
      revision,
      object,
      wasShown ? event : undefined,
    );
  }
  return previous?.findReadError() ? new UnreadableEvent("DELETED", revision, previous) : undefined;
}

function statusObject(error: unknown): KubernetesObject {
  if (error instanceof StatusError) return error.status as unknown as KubernetesObject;
  const message = `Internal error occurred: ${error instanceof Error ? error.message : String(error)}`;
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    reason: "InternalError",
    code: 500,
  } as unknown as KubernetesObject;
}
