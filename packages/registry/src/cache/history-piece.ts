/** The changes of one resource between two revisions, shared by all watchers that resume within them. */
import type { CacheEvent } from "./cache-event.ts";
import { ABSENT, type IndexValue, UNKNOWN } from "./object-index.ts";
import type { Scope } from "./wake-list.ts";

/** Bound: fields and labels by which one piece is indexed. Watchers by others scan it. */
const INDEXES_MAX = 8;
const BY_KEY = Symbol("key");

type EventIndex = ReadonlyMap<IndexValue, readonly CacheEvent[]>;

/** Every change after `since`, up to and including `revision`. */
export class HistoryPiece {
  readonly since: number;
  readonly revision: number;
  /** Of the objects that only this piece holds. */
  readonly bytes: number;
  usedMs = 0;
  readonly #events: readonly CacheEvent[];
  readonly #indexes = new Map<string | typeof BY_KEY, EventIndex>();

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

  /** The events after `revision` that may concern a scope; the watcher's selectors still decide. */
  eventsAfter(revision: number, scope: Scope): readonly CacheEvent[] {
    const events = this.#candidates(scope);
    return revision <= this.since ? events : events.filter((event) => event.revision > revision);
  }

  #candidates({ key, term }: Scope): readonly CacheEvent[] {
    if (key !== undefined) return this.#index(BY_KEY, (event) => [event.key]).get(key) ?? [];
    if (!term || (this.#indexes.size >= INDEXES_MAX && !this.#indexes.has(term.id))) return this.#events;
    const index = this.#index(term.id, ({ object, previous }) =>
      [object, previous].map((state) => (state ? term.read(state) : ABSENT)),
    );
    return index.has(UNKNOWN) ? this.#events : (index.get(term.value) ?? []);
  }

  #index(id: string | typeof BY_KEY, valuesOf: (event: CacheEvent) => IndexValue[]): EventIndex {
    const known = this.#indexes.get(id);
    if (known) return known;
    const index = new Map<IndexValue, CacheEvent[]>();
    for (const event of this.#events) {
      for (const value of valuesOf(event)) {
        const events = index.get(value);
        if (!events) index.set(value, [event]);
        else if (events.at(-1) !== event) events.push(event);
      }
    }
    this.#indexes.set(id, index);
    return index;
  }
}
