/**
 * Opens watches on one resource: decides where a cursor starts. A failure after the watch is accepted is sent
 * as an ERROR event, as in kube-apiserver.
 */
import { hasCode } from "@quorate/base";
import { expired, type KubernetesObject, resourceNotFound, StatusError } from "@quorate/object";
import { apiVersionOf, type Kind, type ResourceTable, type SchemaRegistry } from "@quorate/schema";
import { TypedEvent } from "./cache/cache-event.ts";
import type { HistoryPiece } from "./cache/history-piece.ts";
import { type CursorStart, ObjectCursor } from "./cache/object-cursor.ts";
import { plainObject } from "./cache/plain-object.ts";
import type { Scope } from "./cache/wake-list.ts";
import { type CrdHistory, changeOf } from "./crd/crd-history.ts";
import { statusOfKvError } from "./kv-status.ts";
import { readPage } from "./read-page.ts";
import type { ResourceBase } from "./resource-base.ts";
import type { ObjectWatch, WatchEvent, WatchOptions } from "./resource-store.ts";
import { type Selection, selectionOf, withoutUnshown } from "./selection.ts";

/** The annotation of the bookmark that follows the initial events (sendInitialEvents, WatchList). */
export const INITIAL_EVENTS_END = "k8s.io/initial-events-end";

/** Bound: attempts to resume reading the store's history after a lost connection. */
const HISTORY_TRIES_MAX = 5;

/** The open watches of one resource. */
export class ObjectWatcher {
  readonly #base: ResourceBase;
  readonly #resource: ResourceTable;
  readonly #schema: SchemaRegistry;
  readonly #kind: Kind;
  readonly #crdHistory: CrdHistory | undefined;
  /** Each with the scope under which it is counted, if it is. */
  readonly #cursors = new Map<ObjectCursor, Scope | undefined>();
  /** The newest bookmark of each kind, shared by watchers that request one at the same revision. */
  #bookmark: WatchEvent | undefined;
  #initialEventsEnd: WatchEvent | undefined;
  #zeroValue: KubernetesObject | undefined;
  #opening = 0;
  #rebuilds = 0;
  /** Why the resource is no longer served. */
  #failure: unknown;
  /** The cursors that deliver custom resources in this version, and not as they are stored. */
  readonly #versioned = new Set<ObjectCursor>();
  /** The newest table of this version that is known to show objects alike. */
  #compatible: ResourceTable;

  /** `crdHistory` is given for a custom resource. */
  constructor(base: ResourceBase, resource: ResourceTable, schema: SchemaRegistry, crdHistory?: CrdHistory) {
    this.#crdHistory = crdHistory;
    this.#base = base;
    this.#resource = resource;
    this.#compatible = resource;
    this.#schema = schema;
    this.#kind = schema.kindOf(resource);
  }

  /** The prefix of the resource's keys in the store. */
  get keyPrefix(): string {
    return this.#base.cache.prefix;
  }

  /** How many watches are open or opening. */
  get size(): number {
    return this.#cursors.size + this.#opening;
  }

  async watch(options: WatchOptions): Promise<ObjectWatch> {
    const selection = selectionOf(this.#resource, this.#kind, options);
    let start: CursorStart;
    let failure: unknown;
    const rebuilds = this.#rebuilds;
    this.#opening++;
    try {
      start = await this.#start(options, selection);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      failure = error;
      start = { revision: this.#base.feed.revision };
    } finally {
      this.#opening--;
    }
    failure ??= this.#failure;
    const cursor = this.#open(start, selection, options);
    if (failure) cursor.fail(failure);
    else if (rebuilds !== this.#rebuilds) cursor.displace();
    if (this.#kind.versions && !options.asStored) this.#versioned.add(cursor);
    this.checkCrd();
    return cursor;
  }

  /** Ends all watches with an ERROR event, also those that open later. */
  fail(error: unknown): void {
    this.#failure = error;
    for (const cursor of this.#cursors.keys()) cursor.fail(error);
  }

  /**
   * Watches outlive a change of their CRD, unless their version is gone, its defaults differ, it prunes more
   * or it gains or loses a conversion webhook: those change objects without an event, so the client has to
   * relist.
   */
  checkCrd(): void {
    if (this.#versioned.size === 0) return;
    const { group, version, resource } = this.#resource;
    const now = this.#schema.findResource(group, version, resource);
    if (now === this.#compatible) return;
    const before = this.#compatible.customKind!.versions!;
    const error = now ? changeOf(before, now.customKind?.versions) : resourceNotFound();
    if (error === undefined) {
      this.#compatible = now!;
      return;
    }
    for (const cursor of this.#versioned) cursor.fail(error);
    this.#versioned.clear();
  }

  /** The cache was rebuilt. */
  displace(): void {
    this.#rebuilds++;
    for (const cursor of this.#cursors.keys()) cursor.displace();
  }

  async #start(options: WatchOptions, selection: Selection): Promise<CursorStart> {
    const base = this.#base;
    const { resourceVersion: requested = "", sendInitialEvents } = options;
    if (!base.cache.isLoaded) await base.loaded();
    const fromNow = requested === "" || requested === "0";
    const withInitial = sendInitialEvents ?? fromNow;
    if (withInitial) {
      if (requested === "") await base.freshness.latest();
      else if (requested !== "0") await base.freshness.notOlderThan(Number(requested));
      const term = base.termOf(selection);
      await base.prepareIndex(selection, term);
      const view = { ...base.liveView(selection, term), limit: 0 };
      const initial = options.asStored ? selection : withoutUnshown(selection, this.#kind);
      return {
        revision: view.revision,
        initial: (await readPage(view, { ...initial, reportsUnreadable: options.reportsUnreadable })).items,
      };
    }
    if (!fromNow) {
      if (this.#crdHistory && !options.asStored)
        await this.#crdHistory.requireUnchangedSince(Number(requested));
      return { revision: Number(requested) };
    }
    if (requested === "") await base.freshness.latest();
    return { revision: base.feed.revision };
  }

  #open(start: CursorStart, selection: Selection, options: WatchOptions): ObjectCursor {
    const { cache, watchCounts } = this.#base;
    const { key, namespace, selects } = selection;
    const scope = key !== undefined ? { key } : { namespace, term: this.#base.watchedTermOf(selection) };
    // A kubelet only sees its own node's pods, so its watch must not count for every pod.
    const isCounted = !options.fieldSelector?.exactValue("spec.nodeName");
    if (isCounted) watchCounts.opened(scope);
    const isKeyEnough = key !== undefined && isOnlyByName(options);
    const cursor = new ObjectCursor(start, {
      cache,
      scope,
      selects: isKeyEnough ? undefined : selects,
      allowBookmarks: options.allowBookmarks,
      reportsUnreadable: options.reportsUnreadable === true,
      feedRevision: this.#feedRevision,
      bookmarkOf: this.#bookmarkOf,
      readHistory: this.#readHistory,
      onClose: this.#onClose,
    });
    this.#cursors.set(cursor, isCounted ? scope : undefined);
    return cursor;
  }

  readonly #feedRevision = (): number => this.#base.feed.revision;

  readonly #onClose = (cursor: ObjectCursor): void => {
    const counted = this.#cursors.get(cursor);
    this.#cursors.delete(cursor);
    this.#versioned.delete(cursor);
    if (counted) this.#base.watchCounts.closed(counted);
  };

  readonly #readHistory = async (revision: number): Promise<HistoryPiece> => {
    const { historyReader, freshness } = this.#base;
    for (let tries = 1; ; tries++) {
      try {
        return await historyReader.pieceAfter(revision);
      } catch (error) {
        if (hasCode(error, "COMPACTED")) {
          throw expired(`too old resource version: ${revision} (${error.details.compactRevision})`);
        }
        const isPassing = hasCode(error, "UNAVAILABLE", "SLOW_WATCHER") && tries < HISTORY_TRIES_MAX;
        if (!isPassing) throw statusOfKvError(error);
        // Waits for the feed, which reconnects first.
        await freshness.latest();
      }
    }
  };

  readonly #bookmarkOf = (revision: number, initialEventsEnd: boolean): WatchEvent => {
    const newest = initialEventsEnd ? this.#initialEventsEnd : this.#bookmark;
    if (newest?.revision === revision) return newest;
    this.#zeroValue ??= zeroValueOf(this.#schema, this.#resource);
    const object: KubernetesObject = {
      ...this.#zeroValue,
      metadata: {
        resourceVersion: String(revision),
        ...(initialEventsEnd ? { annotations: { [INITIAL_EVENTS_END]: "true" } } : {}),
      },
    };
    const event = new TypedEvent("BOOKMARK", revision, plainObject(object, revision));
    if (initialEventsEnd) this.#initialEventsEnd = event;
    else this.#bookmark = event;
    return event;
  };
}

/** Compat: a bookmark is Go's zero value of its kind. Conversions and printers rely on its structs. */
function zeroValueOf(schema: SchemaRegistry, { storage, kind, customKind }: ResourceTable): KubernetesObject {
  const empty = { kind, apiVersion: apiVersionOf(storage.group, storage.version), metadata: {} };
  return customKind ? empty : (schema.kindOf({ ...storage, kind }).check(empty).object as KubernetesObject);
}

/** Whether `metadata.name` is all that a watch with a key selects by. */
function isOnlyByName({ fieldSelector, labelSelector, shardSelector }: WatchOptions): boolean {
  return fieldSelector?.requirements.length === 1 && (labelSelector?.isEverything ?? true) && !shardSelector;
}
