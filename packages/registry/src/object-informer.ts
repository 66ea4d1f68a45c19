/**
 * An informer on the watch cache: delivers every existing object, then every change, in order. It stores
 * nothing itself. If the cache is rebuilt it calls `restarted` and relists; deletions in between are not
 * delivered.
 */
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import type { FieldSelector } from "@quorate/object";
import type { ObjectWatch, ResourceStore, WatchEvent } from "./resource-store.ts";
import type { StoredObject } from "./stored-object.ts";
import { afterTimeSlice } from "./time-slice.ts";

/** All that is known of an object that can't be read. */
export type UnreadableObject = Pick<StoredObject, "namespace" | "name">;

/** Called in the order of the changes, within one turn for a batch. One that throws causes a relist. */
export interface InformerHandlers {
  /** An object was added or updated; `previous` is what was delivered of it last, if that is known. */
  readonly seen: (object: StoredObject, previous?: StoredObject) => void;
  /** An object was deleted; `object` is its last state. */
  readonly gone?: (object: StoredObject) => void;
  /** An object exists but can't be read; `previous` is its state before, if that was delivered. */
  readonly unreadable?: (object: UnreadableObject, previous?: StoredObject) => void;
  /** An unreadable object was deleted, or has become readable and is not selected. */
  readonly goneUnreadable?: (object: UnreadableObject) => void;
  /** A list begins: all objects are delivered. `isRelist` is false for the informer's first one. */
  readonly restarted?: (isRelist: boolean) => void;
}

/** What to watch. */
export interface InformerOptions {
  readonly store: ResourceStore;
  /** Finds the store for each watch instead: a CRD that is deleted and created again has a new one. */
  readonly findStore?: () => ResourceStore;
  readonly clock: Clock;
  readonly log: Log;
  readonly fieldSelector?: FieldSelector;
  /**
   * Goes on past unreadable objects, which are logged, and nothing waits for a resource whose watch keeps
   * failing. Safety: a caller that acts on an object's absence must ask `whyIncomplete` first. Not for
   * callers that need every object, such as authorization and admission.
   */
  readonly skipsUnreadable?: boolean;
  /** See WatchOptions. */
  readonly asStored?: boolean;
}

/** Bound: events handled between two looks at the time slice. */
const BATCH_MAX = 200;
const RETRY_MS = 500;
const RETRY_MS_MAX = 5_000;
/** A 410 begins the count anew: the relist ends it. */
const LASTING_FAILURES = 2;
const FAILURES_FORGOTTEN_MS = 60_000;

const running = new WeakMap<Clock, Set<ObjectInformer>>();

/**
 * Makes all informers of a clock deliver their pending changes. Returns the resources of those that are still
 * starting. Each control plane has its own clock.
 */
export function pullInformers(clock: Clock): readonly string[] {
  const followers = running.get(clock) ?? [];
  for (const follower of followers) follower.pull();
  return [...followers].flatMap((follower) => follower.opening ?? []);
}

/** May be started and stopped many times; after `stop` no handler is called any more. */
export class ObjectInformer {
  readonly #options: InformerOptions;
  readonly #handlers: InformerHandlers;
  #watch: ObjectWatch | undefined;
  #timer: Timer | undefined;
  #stopped = true;
  #isOpening = false;
  #isCaughtUp = false;
  #lists = 0;
  /** The number of watches that failed in quick succession, and when the last one did. */
  #failures = 0;
  #failedAtMs = Number.NEGATIVE_INFINITY;
  /** Handlers are being called: a handler that pulls must not deliver later events before its own. */
  #isPulling = false;
  #waiting: (() => void)[] = [];
  /** Counts starts, so that work left over from before a stop is ignored. */
  #run = 0;
  /** By `namespace/name`. Bound: the objects in the cache. */
  readonly #unreadable = new Map<string, UnreadableObject>();

  constructor(options: InformerOptions, handlers: InformerHandlers) {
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
    this.#isCaughtUp = false;
    const { clock } = this.#options;
    running.set(clock, (running.get(clock) ?? new Set<ObjectInformer>()).add(this));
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

  /** Whether everything in the cache has been delivered, including the initial objects. */
  isCaughtUp(): boolean {
    // Safety: a change may be in the cache some turns before its watchers are woken.
    if (this.#isCaughtUp) this.pull();
    return !this.#stopped && (this.#isCaughtUp || this.#isSkipped);
  }

  /** Resolves once it is caught up, and also on `stop`: whoever then writes must check for that. */
  untilCaughtUp(): Promise<void> {
    if (this.isCaughtUp() || this.#stopped) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * Delivers the cache's pending changes synchronously, for callers that must not decide on stale state. Very
   * cheap if there are none. It can't deliver those that wait for history or a conversion webhook.
   */
  pull(): void {
    const watch = this.#watch;
    if (!watch || this.#isPulling) return;
    for (let revision = Number.NaN; ; revision = watch.revision) {
      const count = this.#drain(watch, this.#run);
      if (count === undefined || this.#isCaughtUp || (count === 0 && watch.revision === revision)) return;
    }
  }

  /** Why an object that `matters` may exist without having been delivered; undefined if none can. */
  whyIncomplete(matters: (object: UnreadableObject) => boolean): string | undefined {
    const { resource } = this.#options.store.resource;
    if (!this.#isCaughtUp) return `the watch of ${resource} has not synced`;
    for (const object of this.#unreadable.values()) {
      const { namespace, name } = object;
      if (matters(object)) return `${resource} ${namespace && `${namespace}/`}${name} can't be read`;
    }
    return undefined;
  }

  get #isSkipped(): boolean {
    const isFailing = this.#failures >= LASTING_FAILURES && this.#watch === undefined;
    return isFailing && this.#options.skipsUnreadable === true;
  }

  #release(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #isOver(run: number): boolean {
    return this.#stopped || run !== this.#run;
  }

  async #open(run: number): Promise<void> {
    const { store, findStore, fieldSelector, skipsUnreadable, asStored } = this.#options;
    this.#isOpening = true;
    try {
      const watch = await (findStore?.() ?? store).watch({
        namespace: "",
        resourceVersion: "0",
        allowBookmarks: false,
        fieldSelector,
        asStored,
        reportsUnreadable: skipsUnreadable,
      });
      if (this.#isOver(run)) {
        watch.close();
        return;
      }
      this.#watch = watch;
      this.#unreadable.clear();
      this.#handlers.restarted?.(this.#lists++ > 0);
      this.#pump(watch, run);
    } catch (error) {
      this.#retry(run, messageOf(error));
    } finally {
      if (run === this.#run) this.#isOpening = false;
    }
  }

  #pump(watch: ObjectWatch, run: number): void {
    const pumpOn = () => this.#pump(watch, run);
    // By time, not a batch a turn: a busy server has few turns, and kubelets wait for the Node authorizer.
    while (!this.#isOver(run) && this.#watch === watch) {
      const count = this.#drain(watch, run);
      if (count === undefined) return;
      if (count < BATCH_MAX) {
        watch.onReady(pumpOn);
        return;
      }
      const pause = afterTimeSlice();
      if (pause) {
        void pause.then(pumpOn);
        return;
      }
    }
  }

  /** Delivers one batch and returns its size; undefined where the watch has ended. */
  #drain(watch: ObjectWatch, run: number): number | undefined {
    const events: WatchEvent[] = [];
    const count = watch.next(events, BATCH_MAX);
    if (count > 0) {
      this.#isPulling = true;
      try {
        if (!this.#deliver(events, watch, run)) return undefined;
      } catch (error) {
        // Safety: every member meets the same object, so an uncaught error would end them all.
        const { resource } = this.#options.store.resource;
        this.#options.log("error", `an informer of ${resource} failed on a change`, {
          why: messageOf(error),
        });
        this.#restart(watch, run, messageOf(error));
        return undefined;
      } finally {
        this.#isPulling = false;
      }
    }
    this.#isCaughtUp = count < BATCH_MAX && !watch.isBehind;
    if (this.#isCaughtUp) this.#release();
    return count;
  }

  #deliver(events: readonly WatchEvent[], watch: ObjectWatch, run: number): boolean {
    for (const event of events) {
      const { type, object, previous } = event;
      if (type === "ERROR") {
        this.#restart(watch, run, object.json.toString("utf8"), object.valueAt("code") === 410);
        return false;
      }
      if (this.#unreadable.size > 0) this.#unreadable.delete(`${object.namespace}/${object.name}`);
      if (event.readError) this.#deliverUnreadable(event);
      else if (type === "DELETED") this.#handlers.gone?.(object);
      else if (type !== "BOOKMARK") this.#handlers.seen(object, previous);
    }
    return true;
  }

  #deliverUnreadable({ type, object: { namespace, name }, previous, readError }: WatchEvent): void {
    const object = { namespace, name };
    if (type === "DELETED") {
      this.#handlers.goneUnreadable?.(object);
      return;
    }
    const { store, log } = this.#options;
    const { resource } = store.resource;
    log("warn", "a controller skips an object that can't be read", { resource, why: messageOf(readError) });
    this.#unreadable.set(`${namespace}/${name}`, object);
    this.#handlers.unreadable?.(object, previous);
  }

  #restart(watch: ObjectWatch, run: number, why: string, isExpired = false): void {
    watch.close();
    this.#watch = undefined;
    this.#retry(run, why, isExpired);
  }

  #retry(run: number, why: string, isExpired = false): void {
    if (this.#isOver(run)) return;
    this.#isCaughtUp = false;
    const { resource } = this.#options.store.resource;
    const nowMs = this.#options.clock.now();
    if (isExpired || nowMs - this.#failedAtMs > FAILURES_FORGOTTEN_MS) this.#failures = 0;
    // A relist reads only the cache, and until then a revoked role still grants access.
    const isAtOnce = isExpired && nowMs - this.#failedAtMs > RETRY_MS;
    this.#failedAtMs = nowMs;
    const level = ++this.#failures === LASTING_FAILURES ? "warn" : "debug";
    this.#options.log(level, `the watch of ${resource} failed and is restarted`, { why });
    if (this.#isSkipped) this.#release();
    const delayMs = isAtOnce ? 0 : Math.min(RETRY_MS * this.#failures, RETRY_MS_MAX);
    this.#timer = this.#options.clock.setTimer(delayMs, () => {
      if (!this.#isOver(run)) void this.#open(run);
    });
  }
}
