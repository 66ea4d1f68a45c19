/**
 * The recent changes of a resource in order: what watchers read by cursor, and what past states are rebuilt
 * from. Each event has a sequence number; the ring keeps those of the last HISTORY_MS, more than EVENTS_MIN
 * of them, and never more than EVENTS_MAX, or more bytes than the resource itself has (within BYTES_MIN and
 * BYTES_MAX). Older events are read from the store.
 */
import type { CacheEvent } from "./cache-event.ts";
import { EventIndex } from "./event-index.ts";
import type { Scope } from "./wake-list.ts";

const EVENTS_MIN = 100;
const EVENTS_MAX = 102_400;
const BYTES_MIN = 8 << 20;
const BYTES_MAX = 64 << 20;
const HISTORY_MS = 75_000;
/** Encoded frames are cached for the newest events only. */
const FRAMES_CACHED = 1_024;
/** Events are indexed in segments of so many sequence numbers, once a segment is full. */
const SEGMENT_EVENTS = 128;

/** The recent changes of one resource. */
export class EventRing {
  #events: (CacheEvent | undefined)[] = [];
  #head = 0;
  #firstSequence: number;
  #bytes = 0;
  /** By the sequence number at which their segment starts. */
  readonly #indexes = new Map<number, EventIndex>();
  /** Every change after this revision is in the ring. */
  #completeSince: number;

  constructor(completeSince: number, firstSequence = 0) {
    this.#firstSequence = firstSequence;
    this.#completeSince = completeSince;
  }

  get completeSince(): number {
    return this.#completeSince;
  }

  /** Sequence number of the oldest event, and the one that the next event will get. */
  get first(): number {
    return this.#firstSequence;
  }

  get end(): number {
    return this.#firstSequence + this.#events.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  at(sequence: number): CacheEvent {
    return this.#events[this.#head + sequence - this.#firstSequence]!;
  }

  /** `stateBytes`: of all objects of the resource. */
  push(event: CacheEvent, stateBytes: number): void {
    this.#events.push(event);
    this.#bytes += event.bytes;
    const aged = this.end - FRAMES_CACHED;
    if (aged >= this.#firstSequence) this.at(aged).dropFrames();
    const bytesMax = Math.min(BYTES_MAX, Math.max(BYTES_MIN, stateBytes));
    while (this.#isOver(event.atMs, bytesMax)) this.#dropOldest();
  }

  /** The sequence number of the first event after `revision`. */
  after(revision: number): number {
    let low = this.#head;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#events[middle]!.revision <= revision) low = middle + 1;
      else high = middle;
    }
    return this.#firstSequence + low - this.#head;
  }

  /** The first sequence number from `sequence` on whose event may concern a scope; `last` at most. */
  skipFor(scope: Scope, sequence: number, last: number): number {
    if (scope.key === undefined && !scope.term && !scope.namespace) return sequence;
    let from = sequence;
    for (let start = from - (from % SEGMENT_EVENTS); from < last; start = from) {
      if (start + SEGMENT_EVENTS > this.end) break;
      const positions = this.#indexAt(start).positionsFor(scope);
      if (!positions) break;
      const position = positions.find((one) => start + one >= from);
      from = start + (position ?? SEGMENT_EVENTS);
      if (position !== undefined) break;
    }
    return Math.min(from, last);
  }

  #indexAt(start: number): EventIndex {
    let index = this.#indexes.get(start);
    if (!index) {
      const eventAt = (_: unknown, position: number) =>
        start + position < this.#firstSequence ? undefined : this.at(start + position);
      index = new EventIndex(() => Array.from({ length: SEGMENT_EVENTS }, eventAt));
      this.#indexes.set(start, index);
    }
    return index;
  }

  #isOver(nowMs: number, bytesMax: number): boolean {
    const count = this.#events.length - this.#head;
    if (count <= EVENTS_MIN) return false;
    if (count > EVENTS_MAX || this.#bytes > bytesMax) return true;
    return nowMs - this.#events[this.#head]!.atMs > HISTORY_MS;
  }

  #dropOldest(): void {
    const event = this.#events[this.#head]!;
    this.#completeSince = event.revision;
    this.#bytes -= event.bytes;
    this.#events[this.#head++] = undefined;
    if (++this.#firstSequence % SEGMENT_EVENTS === 0)
      this.#indexes.delete(this.#firstSequence - SEGMENT_EVENTS);
    if (this.#head > 1_024 && this.#head * 2 > this.#events.length) {
      this.#events = this.#events.slice(this.#head);
      this.#head = 0;
    }
  }
}
