/**
 * Follows a resource through its watch cache: every object that is there, then every change, in order. It
 * keeps nothing itself. Where the cache was rebuilt it begins anew, telling so first: what was deleted
 * meanwhile is not told then.
 */
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import type { FieldSelector } from "@quorate/object";
import type { ObjectWatch, ResourceStore, StoredObject, WatchEvent } from "./resource-store.ts";

/** Called in the order of the changes, within one turn for a batch; they must not throw. */
export interface FollowerHandlers {
  /** An object is there, or has changed. */
  readonly seen: (object: StoredObject) => void;
  /** An object is gone; `object` is its last state. */
  readonly gone?: (object: StoredObject) => void;
  /** All objects are told anew from here. */
  readonly restarted?: () => void;
}

/** What is followed. */
export interface FollowerOptions {
  readonly store: ResourceStore;
  readonly clock: Clock;
  readonly log: Log;
  readonly fieldSelector?: FieldSelector;
}

/** Bound: events handled before others get their turn. */
const BATCH_MAX = 200;
const RETRY_MS = 500;

const running = new WeakMap<Clock, Set<ObjectFollower>>();

/**
 * Has all followers of a clock tell what their caches know. Gives the resources of those that can't yet, as
 * they are beginning. A control plane has a clock of its own.
 */
export function pullFollowers(clock: Clock): readonly string[] {
  const followers = running.get(clock) ?? [];
  for (const follower of followers) follower.pull();
  return [...followers].flatMap((follower) => follower.opening ?? []);
}

/** May be started and stopped many times; after `stop` no handler is called any more. */
export class ObjectFollower {
  readonly #options: FollowerOptions;
  readonly #handlers: FollowerHandlers;
  #watch: ObjectWatch | undefined;
  #timer: Timer | undefined;
  #stopped = true;
  #isOpening = false;
  #isCaughtUp = false;
  /** Handlers are being called: a handler that pulls must not bring the next events before its own. */
  #isPulling = false;
  #waiting: (() => void)[] = [];
  /** Tells one start from the next, for what was under way when it was stopped. */
  #run = 0;

  constructor(options: FollowerOptions, handlers: FollowerHandlers) {
    this.#options = options;
    this.#handlers = handlers;
  }

  /** Its resource, for as long as its watch is being opened. */
  get opening(): string | undefined {
    return this.#isOpening ? this.#options.store.resource.resource : undefined;
  }

  start(): void {
    if (!this.#stopped) return;
    this.#stopped = false;
    const { clock } = this.#options;
    running.set(clock, (running.get(clock) ?? new Set<ObjectFollower>()).add(this));
    void this.#open(++this.#run);
  }

  stop(): void {
    this.#stopped = true;
    running.get(this.#options.clock)?.delete(this);
    this.#timer?.cancel();
    this.#watch?.close();
    this.#watch = undefined;
    this.#release();
  }

  /**
   * Resolves once everything that the cache knows has been told, the objects of the start included; or at its
   * stop.
   */
  untilCaughtUp(): Promise<void> {
    if (this.#isCaughtUp || this.#stopped) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * Tells at once what the cache has learned since, without waiting for its turn: for who must not judge by
   * an older state. Costs next to nothing where there is nothing.
   */
  pull(): void {
    const watch = this.#watch;
    if (!watch || this.#isPulling) return;
    while (this.#drain(watch, this.#run) && !this.#isCaughtUp);
  }

  #release(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #isOver(run: number): boolean {
    return this.#stopped || run !== this.#run;
  }

  async #open(run: number): Promise<void> {
    const { store, fieldSelector } = this.#options;
    this.#isOpening = true;
    try {
      const watch = await store.watch({
        namespace: "",
        resourceVersion: "0",
        allowBookmarks: false,
        fieldSelector,
      });
      if (this.#isOver(run)) {
        watch.close();
        return;
      }
      this.#watch = watch;
      this.#handlers.restarted?.();
      this.#pump(watch, run);
    } catch (error) {
      this.#retry(run, messageOf(error));
    } finally {
      if (run === this.#run) this.#isOpening = false;
    }
  }

  #pump(watch: ObjectWatch, run: number): void {
    if (this.#isOver(run) || !this.#drain(watch, run)) return;
    // What waits is read in a turn of its own.
    watch.onReady(() => this.#pump(watch, run));
  }

  /** Tells one batch; false where the watch has ended. */
  #drain(watch: ObjectWatch, run: number): boolean {
    const events: WatchEvent[] = [];
    const count = watch.next(events, BATCH_MAX);
    if (count > 0) {
      this.#isPulling = true;
      try {
        if (!this.#tell(events, watch, run)) return false;
      } finally {
        this.#isPulling = false;
      }
    }
    this.#isCaughtUp = count < BATCH_MAX;
    if (this.#isCaughtUp) this.#release();
    return true;
  }

  #tell(events: readonly WatchEvent[], watch: ObjectWatch, run: number): boolean {
    for (const { type, object } of events) {
      if (type === "ERROR") {
        watch.close();
        this.#watch = undefined;
        this.#retry(run, object.json.toString("utf8"));
        return false;
      }
      if (type === "DELETED") this.#handlers.gone?.(object);
      else if (type !== "BOOKMARK") this.#handlers.seen(object);
    }
    return true;
  }

  #retry(run: number, why: string): void {
    if (this.#isOver(run)) return;
    this.#isCaughtUp = false;
    const { resource } = this.#options.store.resource;
    this.#options.log("debug", `following ${resource} begins anew`, { why });
    this.#timer = this.#options.clock.setTimer(RETRY_MS, () => {
      if (!this.#isOver(run)) void this.#open(run);
    });
  }
}
