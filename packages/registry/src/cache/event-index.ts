/**
 * An index of consecutive events by key, namespace, field or label, so that a watcher that catches up looks
 * only at its own. Each is built for the first such watcher. It only narrows the candidates: the selectors
 * still decide.
 */
import type { CacheEvent } from "./cache-event.ts";
import { ABSENT, type IndexValue, UNKNOWN } from "./object-index.ts";
import type { Scope } from "./wake-list.ts";

/** Bound: fields and labels by which the same events are indexed. Watchers by others scan them. */
const INDEXES_MAX = 8;
const BY_KEY = Symbol("key");
const BY_NAMESPACE = Symbol("namespace");
const NONE: readonly number[] = [];

type Positions = ReadonlyMap<IndexValue, readonly number[]>;

/** Over events that don't change. */
export class EventIndex {
  readonly #indexes = new Map<string | symbol, Positions>();
  readonly #events: () => readonly (CacheEvent | undefined)[];

  /** `events` may leave out those that no watcher will read any more. */
  constructor(events: () => readonly (CacheEvent | undefined)[]) {
    this.#events = events;
  }

  /** The ascending positions of the events that may concern a scope; undefined if any may. */
  positionsFor({ key, namespace, term }: Scope): readonly number[] | undefined {
    if (key !== undefined) return this.#indexBy(BY_KEY, keyOf).get(key) ?? NONE;
    if (!term || (this.#indexes.size >= INDEXES_MAX && !this.#indexes.has(term.id)))
      return namespace ? (this.#indexBy(BY_NAMESPACE, namespaceOf).get(namespace) ?? NONE) : undefined;
    const index = this.#indexBy(term.id, ({ object, previous }) =>
      [object, previous].map((state) => (state ? term.read(state) : ABSENT)),
    );
    if (index.has(UNKNOWN)) return undefined;
    if (term.values.length === 1) return index.get(term.values[0]!) ?? NONE;
    // An event that changes one of the values to another is under both.
    return [...new Set(term.values.flatMap((value) => index.get(value) ?? NONE))].sort((a, b) => a - b);
  }

  #indexBy(id: string | symbol, valuesOf: (event: CacheEvent) => IndexValue[]): Positions {
    const known = this.#indexes.get(id);
    if (known) return known;
    const index = new Map<IndexValue, number[]>();
    for (const [position, event] of this.#events().entries()) {
      for (const value of event ? valuesOf(event) : []) {
        const positions = index.get(value);
        if (!positions) index.set(value, [position]);
        else if (positions.at(-1) !== position) positions.push(position);
      }
    }
    this.#indexes.set(id, index);
    return index;
  }
}

function namespaceOf({ object, previous }: CacheEvent): IndexValue[] {
  return [(object ?? previous)!.namespace];
}

function keyOf({ key }: CacheEvent): IndexValue[] {
  return [key];
}
