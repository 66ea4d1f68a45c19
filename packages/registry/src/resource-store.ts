/**
 * The seam between the front door and the objects: one `ResourceStore` a resource, the same for built-in and
 * custom kinds. Reads answer with bytes (`StoredObject.json`), never re-encoded; writes take decoded objects,
 * those of built-in kinds in the version that is stored. `contract/` holds what every provider must do.
 */

import type { CommitTimes } from "@quorate/mvcc";
import type { FieldSelector, KubernetesObject, LabelSelector } from "@quorate/object";
import type { ResourceTable, StrategyContext, SubresourceName } from "@quorate/schema";
import type { CacheImage } from "./cache/cache-image.ts";
import type { Pacer } from "./pacer.ts";

export type { CommitTimes };

/** One object revision, shared by get, list and watch. Immutable. */
export interface StoredObject {
  readonly namespace: string;
  readonly name: string;
  /** mod_revision of its key: the object's resourceVersion. */
  readonly revision: number;
  /** JSON as served in the storage version, resourceVersion spliced in. Must not be changed. */
  readonly json: Buffer;
  /** A fresh decoded copy, the caller's to change. */
  decode(): KubernetesObject;
  /**
   * Encoded once for each (group version, media type), then shared; `encode` makes the bytes on the first
   * call.
   */
  encoded(form: string, encode: (object: KubernetesObject) => Buffer): Buffer;
}

/** What a client said about the point in time it wants. */
export interface ReadPoint {
  /** undefined or "": most recent. "0": any. */
  readonly resourceVersion?: string;
  readonly resourceVersionMatch?: "" | "NotOlderThan" | "Exact";
}

/** Which objects, as of when, and how many at a time. */
export interface ListOptions extends ReadPoint {
  /** "" lists all namespaces (or a cluster-scoped resource). */
  readonly namespace: string;
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly limit?: number;
  readonly continue?: string;
  /** Called once the cache is as new as it has to be: what follows is reading. */
  readonly reached?: () => void;
}

/** A page: its objects, and how to go on where there are more. */
export interface ListResult {
  readonly items: readonly StoredObject[];
  readonly revision: number;
  readonly continue?: string;
  readonly remainingItemCount?: number;
}

/** Which objects, and from when on. */
export interface WatchOptions extends ReadPoint {
  readonly namespace: string;
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly allowBookmarks: boolean;
  readonly sendInitialEvents?: boolean;
  /**
   * Is told why a stored object can't be read, which then counts as absent. Without it such an object ends
   * the watch with an ERROR event, as it does for clients.
   */
  readonly onUnreadable?: ((error: unknown) => void) | undefined;
}

/** The types of watch events on the wire. */
export type WatchEventType = "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";

/**
 * One event of the shared ring. `frame` gives the encoded watch frame; it is made at most once for each
 * `form` (version and media type) and shared by every watcher.
 */
export interface WatchEvent {
  readonly type: WatchEventType;
  readonly revision: number;
  readonly object: StoredObject;
  frame(form: string, encode: (type: WatchEventType, object: StoredObject) => Buffer): Buffer;
}

/**
 * A cursor over the ring. The socket's owner pulls: `next` fills up to `max` events and returns how many;
 * when there is none, `onReady` is called once when there may be. No queue grows on behalf of a slow reader.
 * BOOKMARK events come when asked for; an ERROR event (its object holds a Status) is the last.
 */
export interface ObjectWatch {
  next(into: WatchEvent[], max: number): number;
  onReady(callback: () => void): void;
  /**
   * Asks for a BOOKMARK event once all others have been handed out; nothing where bookmarks are not allowed.
   */
  requestBookmark(): void;
  /** The revision up to which everything has been handed out: what a bookmark would say. */
  readonly revision: number;
  close(): void;
}

/** On whose behalf and with what admission a write is done. */
export interface WriteContext extends StrategyContext {
  /**
   * Runs validating admission on what is about to be stored; throws StatusError to refuse. Of a deletion both
   * are the object that is to go, and `graceSeconds` is the time that it gets where its kind knows one.
   */
  readonly admit?: (
    next: KubernetesObject,
    current: KubernetesObject | undefined,
    graceSeconds?: number,
  ) => Promise<void>;
  /**
   * In whose name managed fields are kept of this write; absent: the caller has seen to them, or the write
   * is one that nobody owns.
   */
  readonly manager?: string;
  /** Told of each write where its time went, as far as the store knows. */
  readonly committed?: (took: CommitTimes | undefined) => void;
  /** Spreads a large write over several turns of the event loop; absent: it runs in one go. */
  readonly pacer?: Pacer;
  /** Collects texts for the Warning header. */
  readonly warn?: (text: string) => void;
}

/** What an update may do besides changing what is there. */
export interface UpdateOptions {
  /** Create the object where it is absent (kinds with createOnUpdate, server-side apply). */
  readonly createIfAbsent?: boolean;
  /**
   * Managed fields are part of what is wanted: the object is not written without them, however large it is.
   */
  readonly keepsFields?: boolean;
  /**
   * `change` gets the very state that the update is compared with, not a copy, and must leave it as it is.
   */
  readonly sharesCurrent?: boolean;
}

/** meta/v1 DeleteOptions, checked. */
export interface DeleteOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Orphan" | "Background" | "Foreground";
  readonly orphanDependents?: boolean;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

/** What became of a deletion. */
export interface DeleteResult {
  /** Of the object, where it is at hand without decoding that. */
  readonly uid?: string | undefined;
  /** The object as it was last (deleted), or as it is now (held by finalizers or a grace period). */
  readonly object: StoredObject;
  readonly deleted: boolean;
}

/** The objects of one resource. Every method throws StatusErrors, ready for the client. */
export interface ResourceStore {
  readonly resource: ResourceTable;
  get(namespace: string, name: string, point?: ReadPoint): Promise<StoredObject>;
  /** The cache as it is now, without waiting; undefined until it has loaded, and of custom resources. */
  readonly cached?: CachedObjects | undefined;
  list(options: ListOptions): Promise<ListResult>;
  watch(options: WatchOptions): Promise<ObjectWatch>;
  /**
   * `object` is decoded, defaulted and admitted (mutating); takes it over. Fills uid, times, generation,
   * generateName.
   */
  create(object: KubernetesObject, context: WriteContext): Promise<StoredObject>;
  /**
   * Reads, calls `change` with a copy of the current object (undefined where absent and createIfAbsent),
   * writes what it returns if nobody was faster, else starts again. A resourceVersion in the returned
   * metadata that is not the current one is a Conflict. Returns `created` when it was absent.
   */
  update(
    namespace: string,
    name: string,
    change: (current: KubernetesObject | undefined) => KubernetesObject | Promise<KubernetesObject>,
    context: WriteContext,
    options?: UpdateOptions,
  ): Promise<{ readonly object: StoredObject; readonly created: boolean }>;
  delete(
    namespace: string,
    name: string,
    options: DeleteOptions,
    context: WriteContext,
  ): Promise<DeleteResult>;
  deleteCollection(list: ListOptions, options: DeleteOptions, context: WriteContext): Promise<ListResult>;
  /** Set where a webhook converts: gives an object of any version in another one, and does not change it. */
  readonly convert?: (object: KubernetesObject, apiVersion: string) => Promise<KubernetesObject>;
}

/** Objects of a resource as `resourceVersion=0` would give them. */
export interface CachedObjects {
  find(namespace: string, name: string): StoredObject | undefined;
  countIn(namespace: string): number;
}

/** What a server holds of one resource, for metrics and flow control. */
export interface ResourceStatistics {
  readonly group: string;
  readonly resource: string;
  readonly objects: number;
  /** Changes that watches can be resumed from without asking the store. */
  readonly recentChanges: number;
  readonly watches: number;
}

/** How much a request for a resource concerns, from memory and as of now. */
export interface ResourceExtent {
  /** "": in all namespaces. */
  countIn(namespace: string): number;
  /** Of an object as it lies in the cache. */
  readonly averageBytes: number;
  /** Watches of this process that may hear of a change; "" where namespace or name are not known. */
  watchesOf(namespace: string, name: string): number;
}

/** All stores of one API server. */
export interface ObjectStores {
  /** Of a custom resource that has several versions, the stored one where it is served. Throws a 404. */
  store(group: string, resource: string): ResourceStore;
  /**
   * The store of a resource in its own version: what a request for it works on from end to end. Throws a 404.
   */
  storeOf(resource: ResourceTable): ResourceStore;
  /** Undefined where the resource is not stored, or nobody has asked for it yet. */
  findExtent(resource: ResourceTable): ResourceExtent | undefined;
  /** One entry a stored resource, from memory. */
  statistics(): readonly ResourceStatistics[];
  /** The revision up to which the caches know every change. */
  readonly revision: number;
  /** How old what the caches know may be, in milliseconds: 0 while the store answers. */
  ageMs(): number;
  /** Resolves once the caches know everything that was acknowledged before the call. */
  latest(): Promise<void>;
  /** The caches as they are now, for the stores on a fork of the Kv. */
  image(): CacheImage;
  /** Resolves once the cache has loaded; rejects where the store can't be read. */
  ready(): Promise<void>;
  close(): Promise<void>;
}

export type { SubresourceName };
