/** The changes of one resource between two revisions, shared by all watchers that resume within them. */
import type { CacheEvent } from "./cache-event.ts";
import { EventIndex } from "./event-index.ts";
import type { Scope } from "./wake-list.ts";

/** Every change after `since`, up to and including `revision`. */
export class HistoryPiece {
  readonly since: number;
  readonly revision: number;
  /** Of the values as they were read: about what its objects and their cached frames take. */
  readonly bytes: number;
  usedMs = 0;
  readonly #events: readonly CacheEvent[];
  readonly #index = new EventIndex(() => this.#events);

  constructor(since: number, revision: number, events: readonly CacheEvent[], bytes: number) {
    this.since = since;
    this.revision = revision;
    this.#events = events;
    this.bytes = bytes;
  }

  /** Whether a watcher at `revision` can go on with this piece. */
  follows(revision: number): boolean {
    return this.since <= revision && revision < this.revision;
  }

  /** The events after `revision` that may concern a scope. */
  eventsAfter(revision: number, scope: Scope): readonly CacheEvent[] {
    const events =
      this.#index.positionsFor(scope)?.map((position) => this.#events[position]!) ?? this.#events;
    return revision <= this.since ? events : events.filter((event) => event.revision > revision);
  }
}
