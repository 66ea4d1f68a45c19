/**
 * One open watch: pulls events from its cursor as fast as its client reads, and no faster. Only one batch
 * waits for a slow client: it stalls where it is, and costs the others nothing.
 */

import { giveBlocks, type ResponseSink } from "@quorate/http2";
import {
  afterTimeSlice,
  type ByteSource,
  beforeDecoding,
  type ObjectWatch,
  type WatchEvent,
} from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import { bulkLane } from "../response/bulk-lane.ts";
import { copyToChunks } from "../response/chunk-writer.ts";
import { isCheapToJoin, joinFrames } from "./join-frames.ts";
import type { TrackedWatch } from "./watch-tracker.ts";

/** Bound: events that are taken from the cursor at a time. */
const BATCH_EVENTS_MAX = 64;
/**
 * Bound: a write ends with the event that passes this size, in frames, since a connection may queue only so
 * much, or in objects, which may have to be decoded.
 */
const BATCH_BYTES_MAX = 1 << 20;
/** Frames up to this size are sent together as one write. */
const JOINED_BYTES_MAX = 128 * 1024;

/** From this size on, copying an event costs more than writing it in parts. */
export const LARGE_EVENT_BYTES = 2048;

/** Appends the parts of an event's frame, which are shared between watchers wherever they can be. */
export interface FrameEncoder {
  (event: WatchEvent, parts: ByteSource[]): void;
  /** It decodes each object for its own watcher, and its frames are too small to limit that work. */
  readonly isDecoding?: boolean | undefined;
}

/** Is notified of what a stream sends and when it ends. */
export interface WatchObserver {
  readonly resource?: ResourceTable | undefined;
  sent(events: number, bytes: number): void;
  /** Called once, when the cursor has no more events for the first time. */
  caughtUp(): void;
  closed(watch: TrackedWatch): void;
  /** Instead of `closed`: an event could not be sent, and the response must be aborted. */
  failed(watch: TrackedWatch, error: unknown): void;
}

/** Owns its cursor: closed with the stream. */
export class WatchWriter implements TrackedWatch {
  readonly #watch: ObjectWatch;
  readonly #sink: ResponseSink;
  readonly #encode: FrameEncoder;
  readonly #observer: WatchObserver;
  #isOver = false;
  #isCaughtUp = false;
  #isPaused = false;
  /** Events that were taken from the cursor, and did not fit in the last write. */
  #unsent: WatchEvent[] | undefined;
  #initialEventsSent: (() => void) | undefined;

  constructor(watch: ObjectWatch, sink: ResponseSink, encode: FrameEncoder, observer: WatchObserver) {
    this.#watch = watch;
    this.#sink = sink;
    this.#encode = encode;
    this.#observer = observer;
    sink.on("drain", this.#pump);
    sink.on("close", this.#close);
  }

  get resource(): ResourceTable | undefined {
    return this.#observer.resource;
  }

  /**
   * `initialEventsSent` is called after the bookmark that ends a watch list's initial events. Nothing is sent
   * before `after` has resolved; if it rejects, the watch fails.
   */
  start(initialEventsSent?: () => void, after?: Promise<void>): void {
    this.#initialEventsSent = initialEventsSent;
    if (after) this.#pauseUntil(after);
    else this.#pump();
  }

  requestBookmark(): void {
    this.#watch.requestBookmark();
  }

  /** Events that only wait for a paced wake-up are sent first; a stalled client is not waited for. */
  end(): void {
    if (this.#isCaughtUp) this.#watch.wakeNow?.();
    this.#finish();
  }

  #finish(): void {
    if (this.#isOver) return;
    this.#close();
    this.#sink.end();
  }

  /** Safety: called by events of the cache and of the connection, where nothing would catch an error. */
  readonly #pump = (): void => {
    try {
      this.#sendReady();
    } catch (error) {
      this.#fail(error);
    }
  };

  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#watch.close();
    this.#observer.failed(this, error);
  }

  #sendReady(): void {
    // A stalled client: the drain of its sink comes back here.
    if (this.#isOver || this.#isPaused || this.#sink.writableNeedDrain) return;
    while (!this.#isOver) {
      const events = this.#unsent ?? [];
      // Fewer than requested: there are no more now, or the watch calls back in a moment.
      let mayHaveMore = events.length > 0 || this.#watch.next(events, BATCH_EVENTS_MAX) === BATCH_EVENTS_MAX;
      let goesOn = true;
      if (events.length > 0) {
        if (this.#encode.isDecoding && this.#pausesBefore(events)) return;
        const parts: ByteSource[] = [];
        const bytes = this.#encodeBatch(events, parts);
        mayHaveMore ||= this.#unsent !== undefined;
        goesOn = this.#send(events, parts, bytes);
        if (events.at(-1)!.type === "ERROR") this.#finish();
      }
      if (mayHaveMore && this.#pauses()) return;
      if (!goesOn) return;
      if (!mayHaveMore) {
        if (!this.#isCaughtUp) this.#observer.caughtUp();
        this.#isCaughtUp = true;
        this.#watch.onReady(this.#pump);
        return;
      }
    }
  }

  /**
   * Initial and past events are like a list: they too give way to other requests, and to connections that
   * wait to be accepted. Live events never wait, or writes could outrun them. True if sending goes on later.
   */
  #pauses(): boolean {
    let pause: Promise<void> | undefined;
    if (bulkLane.isHeldBack && !this.#isCaughtUp) pause = bulkLane.next(JOINED_BYTES_MAX);
    else if (this.#watch.isReplaying) pause = afterTimeSlice();
    if (pause) this.#pauseUntil(pause);
    return this.#isPaused;
  }

  /** Decoding waits for its time slice, for live events too. True if `events` are sent later. */
  #pausesBefore(events: WatchEvent[]): boolean {
    const pause = beforeDecoding(events.map(({ object }) => object));
    if (!pause) return false;
    this.#unsent = events;
    this.#pauseUntil(pause);
    return true;
  }

  #pauseUntil(pause: Promise<void>): void {
    this.#isPaused = true;
    pause.then(
      () => {
        this.#isPaused = false;
        this.#pump();
      },
      (error) => this.#fail(error),
    );
  }

  /** Appends the frames that fit in one write and returns their size; other `events` move to `#unsent`. */
  #encodeBatch(events: WatchEvent[], parts: ByteSource[]): number {
    let count = 0;
    let bytes = 0;
    let objectBytes = 0;
    for (; count < events.length && Math.max(bytes, objectBytes) < BATCH_BYTES_MAX; count++) {
      objectBytes += events[count]!.object.bytes;
      const first = parts.length;
      this.#encode(events[count]!, parts);
      for (let at = first; at < parts.length; at++) bytes += parts[at]!.length;
    }
    this.#unsent = count < events.length ? events.splice(count) : undefined;
    return bytes;
  }

  /** False where the client is to catch up first. */
  #send(events: readonly WatchEvent[], parts: readonly ByteSource[], bytes: number): boolean {
    const sink = this.#sink;
    let goesOn = true;
    if (!parts.every(Buffer.isBuffer)) goesOn = this.#sendCopied(parts);
    else if (this.#joins(parts, events.length, bytes)) goesOn = sink.write(joinFrames(parts, bytes));
    else for (const part of parts) goesOn = sink.write(part);
    this.#observer.sent(events.length, bytes);
    if (this.#initialEventsSent !== undefined && events.some(({ type }) => type === "BOOKMARK")) {
      this.#initialEventsSent();
      this.#initialEventsSent = undefined;
    }
    return goesOn;
  }

  #joins(parts: readonly Buffer[], events: number, bytes: number): boolean {
    const sink = this.#sink;
    if (parts.length === 1 || sink.keepsWrites) return false;
    if (!sink.joinsWrites) return bytes <= JOINED_BYTES_MAX;
    return bytes <= events * LARGE_EVENT_BYTES && isCheapToJoin(parts, bytes);
  }

  /** Deltas go through pooled blocks: a new buffer for each would keep V8 collecting the whole heap. */
  #sendCopied(parts: readonly ByteSource[]): boolean {
    let goesOn = true;
    for (const chunk of copyToChunks(parts))
      goesOn = this.#sink.write(chunk, (error) => error ?? giveBlocks([chunk]));
    return goesOn;
  }

  readonly #close = (): void => {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#watch.close();
    this.#observer.closed(this);
  };
}
