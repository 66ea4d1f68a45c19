/**
 * Watchers that are caught up and wait. They are indexed by scope (all, a namespace, one object, values of
 * a field or label in one namespace or all), so an event only touches those that it may match. They are woken
 * in batches: once per event loop turn, or less often if there are many (see `wake-pace.ts`).
 */
import type { Clock } from "@quorate/base";
import type { CacheEvent } from "./cache-event.ts";
import { ABSENT, type IndexTerm, type IndexValue, UNKNOWN } from "./object-index.ts";
import { WakePace } from "./wake-pace.ts";

/** Bound: waiters that are woken in one turn of the event loop; each writes to a socket. */
const WOKEN_MAX = 512;
/**
 * Bound: a turn wakes so many waiters at a time until WAKING_MS have passed. Its output then fits in pooled
 * buffers; new ones for thousands of connections would keep V8 collecting the whole heap.
 */
const WOKEN_MIN = 16;
const WAKING_MS = 0.5;
/**
 * Bound: a busy server has few turns, so waking gets a part of the time since its last one. The part is
 * small, since that time includes sending what was written then.
 */
const LONG_TURN = { part: 1 / 8, msMax: 4 } as const;
/** Bound: fields and labels that are read of every change. Watchers by others wait in their namespace. */
const TERMS_MAX = 32;

/** A waiting watcher. `wake` gets the first event that may concern it. */
export interface Waiter {
  wake(first: EventPosition): void;
}

/** An event's sequence number in the ring, and its revision. */
export interface EventPosition {
  readonly sequence: number;
  readonly revision: number;
}

/** A watcher's scope: one object, a namespace, or everything; within these, perhaps the values of a term. */
export interface Scope {
  readonly namespace?: string;
  readonly key?: string;
  readonly term?: Pick<IndexTerm, "id" | "read" | "values">;
}

type Change = Pick<CacheEvent, "key" | "object" | "previous">;

/** The waiters of one field or label. */
interface TermWaiters {
  readonly read: IndexTerm["read"];
  /** By namespace ("" for all), then by value. */
  readonly byNamespace: Map<string, Map<string, Set<Waiter>>>;
}

/** The watchers that wait for the next change of a resource. */
export class WakeList {
  readonly #all = new Set<Waiter>();
  readonly #byNamespace = new Map<string, Set<Waiter>>();
  readonly #byKey = new Map<string, Set<Waiter>>();
  readonly #byTerm = new Map<string, TermWaiters>();
  /** The values of the waiters that wait under several. */
  readonly #valuesOf = new Map<Waiter, readonly string[]>();
  readonly #pace: WakePace;
  /** True from when a round is scheduled until it has ended. */
  #isUnderWay = false;
  #woken: Waiter[] = [];
  /** The event for each of `#woken`. */
  #wokenAt: EventPosition[] = [];

  constructor(clock: Clock) {
    this.#pace = new WakePace(clock);
  }

  add(waiter: Waiter, scope: Scope): void {
    if (scope.key !== undefined) setOf(this.#byKey, scope.key).add(waiter);
    else if (scope.term && this.#files(scope.term.id)) {
      const { id, read, values } = scope.term;
      if (!this.#byTerm.has(id)) this.#byTerm.set(id, { read, byNamespace: new Map() });
      const { byNamespace } = this.#byTerm.get(id)!;
      const { namespace = "" } = scope;
      if (!byNamespace.has(namespace)) byNamespace.set(namespace, new Map());
      for (const value of values) setOf(byNamespace.get(namespace)!, value).add(waiter);
      if (values.length > 1) this.#valuesOf.set(waiter, values);
    } else if (scope.namespace) setOf(this.#byNamespace, scope.namespace).add(waiter);
    else this.#all.add(waiter);
  }

  /** Removes a waiter; false if it is not waiting, or is about to be woken. */
  remove(waiter: Waiter, scope: Scope): boolean {
    if (scope.key !== undefined) return drop(this.#byKey, scope.key, waiter);
    const { namespace = "", term } = scope;
    const filed = term && this.#byTerm.get(term.id)?.byNamespace;
    const byValue = filed?.get(namespace);
    if (byValue && drop(byValue, term!.values[0]!, waiter)) {
      this.#dropOtherValues(byValue, waiter);
      if (byValue.size === 0) filed!.delete(namespace);
      return true;
    }
    if (namespace) return drop(this.#byNamespace, namespace, waiter);
    return this.#all.delete(waiter);
  }

  /** Safety: a waiter that stayed under another value would be woken again, and skip to that later event. */
  #dropOtherValues(byValue: Map<string, Set<Waiter>>, waiter: Waiter): void {
    const values = this.#valuesOf.get(waiter);
    if (values === undefined) return;
    this.#valuesOf.delete(waiter);
    for (const value of values) drop(byValue, value, waiter);
  }

  #files(id: string): boolean {
    return this.#byTerm.size < TERMS_MAX || this.#byTerm.has(id);
  }

  /** Wakes the waiters whose scope contains the object before or after the change. */
  wake(change: Change, position: EventPosition): void {
    const { key } = change;
    if (this.#all.size > 0) {
      for (const waiter of this.#all) this.#schedule(waiter, position);
      this.#all.clear();
    }
    if (this.#byKey.size > 0) this.#wakeSet(this.#byKey, key, position);
    if (this.#byNamespace.size === 0 && this.#byTerm.size === 0) return;
    const namespace = key.slice(0, Math.max(0, key.indexOf("/")));
    this.#wakeSet(this.#byNamespace, namespace, position);
    for (const [id, waiters] of this.#byTerm) {
      this.#wakeTerm(waiters, "", change, position);
      if (namespace !== "") this.#wakeTerm(waiters, namespace, change, position);
      if (waiters.byNamespace.size === 0) this.#byTerm.delete(id);
    }
  }

  #wakeTerm(waiters: TermWaiters, namespace: string, change: Change, position: EventPosition): void {
    const byValue = waiters.byNamespace.get(namespace);
    if (!byValue) return;
    if (change.object) this.#wakeValue(byValue, waiters.read(change.object), position);
    if (change.previous) this.#wakeValue(byValue, waiters.read(change.previous), position);
    if (byValue.size === 0) waiters.byNamespace.delete(namespace);
  }

  #wakeValue(byValue: Map<string, Set<Waiter>>, value: IndexValue, position: EventPosition): void {
    if (value === UNKNOWN) for (const each of byValue.keys()) this.#wakeSet(byValue, each, position);
    else if (value !== ABSENT) this.#wakeSet(byValue, value, position);
  }

  #wakeSet(map: Map<string, Set<Waiter>>, name: string, position: EventPosition): void {
    const set = map.get(name);
    if (!set) return;
    map.delete(name);
    for (const waiter of set) {
      if (this.#valuesOf.size > 0) this.#dropOtherValues(map, waiter);
      this.#schedule(waiter, position);
    }
  }

  #schedule(waiter: Waiter, position: EventPosition): void {
    this.#woken.push(waiter);
    this.#wokenAt.push(position);
    if (this.#isUnderWay) return;
    this.#isUnderWay = true;
    this.#pace.schedule(this.#round);
  }

  readonly #round = (): void => {
    const [woken, positions] = [this.#woken, this.#wokenAt];
    this.#woken = [];
    this.#wokenAt = [];
    this.#wakeSlice(woken, positions, { at: 0, startedMs: this.#pace.now() });
  };

  #wakeSlice(woken: readonly Waiter[], positions: readonly EventPosition[], from: Slice, busyMs = 0): void {
    const end = Math.min(from.at + WOKEN_MAX, woken.length);
    const untilMs =
      this.#pace.now() + Math.max(WAKING_MS, Math.min(busyMs * LONG_TURN.part, LONG_TURN.msMax));
    let { at } = from;
    while (at < end) {
      woken[at]!.wake(positions[at]!);
      if (++at % WOKEN_MIN === 0 && this.#pace.now() >= untilMs) break;
    }
    if (at < woken.length) {
      const pausedMs = this.#pace.now();
      setImmediate(() => this.#wakeSlice(woken, positions, { ...from, at }, this.#pace.now() - pausedMs));
      return;
    }
    this.#pace.ended(from.startedMs, woken.length);
    this.#isUnderWay = this.#woken.length > 0;
    if (this.#isUnderWay) this.#pace.schedule(this.#round);
  }
}

interface Slice {
  readonly at: number;
  readonly startedMs: number;
}

function setOf(map: Map<string, Set<Waiter>>, name: string): Set<Waiter> {
  let set = map.get(name);
  if (!set) {
    set = new Set();
    map.set(name, set);
  }
  return set;
}

function drop(map: Map<string, Set<Waiter>>, name: string, waiter: Waiter): boolean {
  const set = map.get(name);
  if (!set?.delete(waiter)) return false;
  if (set.size === 0) map.delete(name);
  return true;
}
