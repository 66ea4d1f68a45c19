/**
 * A watch of a custom resource in one version. Events are converted as they are delivered. While a conversion
 * webhook call is pending, or large objects are converted in time slices, the watch delivers nothing and
 * holds one batch.
 */
import { messageOf } from "@quorate/base";
import { internalError, type KubernetesObject, objectJson, StatusError } from "@quorate/object";
import { TypedEvent } from "../cache/cache-event.ts";
import { CachedObject } from "../cache/cached-object.ts";
import { plainObject } from "../cache/plain-object.ts";
import { DECODED_BYTES_MAX } from "../decoding-pace.ts";
import type { ObjectWatch, WatchEvent } from "../resource-store.ts";
import type { Selects } from "../selection.ts";
import type { ObjectVersions } from "./object-versions.ts";

/** Owns the watch below it: closed with it. */
export class VersionedWatch implements ObjectWatch {
  readonly #watch: ObjectWatch;
  readonly #versions: ObjectVersions;
  readonly #selects: Selects | undefined;
  /** Events read from the underlying watch and held back because one of them awaits conversion. */
  #held: WatchEvent[] = [];
  #isProbing = false;
  /** The last `next` gave held or selected events, so their number says nothing of the watch below. */
  #isThinned = false;
  #ready: (() => void) | undefined;

  /** `selects` is applied to converted objects. */
  constructor(watch: ObjectWatch, versions: ObjectVersions, selects?: Selects) {
    this.#selects = selects;
    this.#watch = watch;
    this.#versions = versions;
  }

  get isReplaying(): boolean {
    return this.#watch.isReplaying === true;
  }

  get isBehind(): boolean {
    return this.#isProbing || this.#isThinned || this.#watch.isBehind === true;
  }

  get revision(): number {
    return this.#watch.revision;
  }

  next(into: WatchEvent[], max: number): number {
    if (this.#isProbing) return 0;
    const events = this.#held;
    this.#isThinned = events.length > 0 || this.#watch.next(events, max) >= max;
    const before = into.length;
    let passed = 0;
    try {
      for (let bytes = 0; passed < events.length && bytes < DECODED_BYTES_MAX; passed++) {
        const event = events[passed] as TypedEvent;
        if (isChange(event) && !this.#versions.isCached(event.object as CachedObject))
          bytes += event.object.bytes;
        if (!this.#pass(event, into)) break;
      }
    } catch (error) {
      into.push(errorEvent(error));
      passed = events.length;
    }
    if (passed === events.length) events.length = 0;
    else {
      this.#held = events.slice(passed);
      void this.#probe();
    }
    return into.length - before;
  }

  takeInitial<T>(take: (objects: readonly CachedObject[]) => T | undefined): T | undefined {
    if (this.#selects) return undefined;
    return this.#watch.takeInitial?.((stored) => {
      const shown = this.#versions.cached(stored as readonly CachedObject[]);
      return shown && take(shown);
    });
  }

  onReady(callback: () => void): void {
    if (this.#isProbing) this.#ready = callback;
    else if (this.#isThinned || this.#held.length > 0) setImmediate(callback);
    else this.#watch.onReady(callback);
  }

  requestBookmark(): void {
    this.#watch.requestBookmark();
  }

  wakeNow(): void {
    this.#watch.wakeNow?.();
  }

  close(): void {
    this.#ready = undefined;
    this.#held = [];
    this.#watch.close();
  }

  /** Adds the event as this watcher sees it, if at all; false if a webhook has to be called first. */
  #pass(event: TypedEvent, into: WatchEvent[]): boolean {
    if (!isChange(event)) {
      into.push(event);
      return true;
    }
    const { object, change, revision } = event;
    const selects = this.#selects;
    const shown = this.#versions.now(object as CachedObject);
    const previous = selects && change ? this.#versions.now(change.previous!) : shown;
    if (shown === undefined || previous === undefined) return false;
    const wasSelected = selects?.(previous) ?? true;
    if (selects?.(shown) ?? true) {
      const seen = wasSelected ? event : change!.seenBy(false, true)!;
      into.push(shown === object ? seen : seen.showing(shown));
    } else if (wasSelected) into.push(leavingEvent(previous, revision));
    return true;
  }

  async #probe(): Promise<void> {
    this.#isProbing = true;
    try {
      const objects = (this.#held as TypedEvent[])
        .filter(isChange)
        .flatMap(({ object, change }) => (this.#selects && change ? [object, change.previous] : object));
      await this.#versions.all([...new Set(objects)] as CachedObject[]);
    } catch (error) {
      this.#held = [errorEvent(error)];
    }
    this.#isProbing = false;
    const ready = this.#ready;
    this.#ready = undefined;
    ready?.();
  }
}

function errorEvent(error: unknown): TypedEvent {
  const { status } = error instanceof StatusError ? error : internalError(messageOf(error));
  return new TypedEvent("ERROR", 0, plainObject(status as unknown as KubernetesObject));
}

function isChange({ type }: WatchEvent): boolean {
  return type !== "BOOKMARK" && type !== "ERROR";
}

/** The event for an object that stopped matching: its last matching state, at the revision of the change. */
function leavingEvent(shown: CachedObject, revision: number): TypedEvent {
  // A webhook returns fields in its own order, so the resourceVersion has no known offset in the bytes.
  const object = shown.decode();
  object.metadata.resourceVersion = String(revision);
  const json = Buffer.from(objectJson(object));
  return new TypedEvent("DELETED", revision, new CachedObject(shown.namespace, shown.name, revision, json));
}
