/**
 * The interface between the API server and the objects: one `ResourceStore` a resource, the same for built-in
 * and custom kinds. Reads return the stored bytes (`StoredObject`); writes take decoded objects,
 * those of built-in kinds in the version that is stored. `contract/` has the contract suite.
 */

import type { CommitTimes } from "@quorate/mvcc";
import type {
  FieldSelector,
  KubernetesObject,
  LabelSelector,
  ObjectMeta,
  ShardSelector,
} from "@quorate/object";
import type { ResourceTable, StrategyContext, SubresourceName } from "@quorate/schema";
import type { CacheImage } from "./cache/cache-image.ts";
import type { Pacer } from "./pacer.ts";
import type { StoredObject } from "./stored-object.ts";

export type { CommitTimes };

/** The resourceVersion semantics that a client requested, and whether it needs objects converted. */
export interface ReadPoint {
  /** undefined or "": most recent. "0": any. */
  readonly resourceVersion?: string;
  readonly resourceVersionMatch?: "" | "NotOlderThan" | "Exact";
  /**
   * Custom resources come in the version that they are stored in, so no conversion webhook is called. For
   * callers that read and select by metadata alone.
   */
  readonly asStored?: boolean | undefined;
}

/** Which objects, as of when, and how many at a time. */
export interface ListOptions extends ReadPoint {
  /** "" lists all namespaces (or a cluster-scoped resource). */
  readonly namespace: string;
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly shardSelector?: ShardSelector | undefined;
  readonly limit?: number;
  readonly continue?: string;
  /** Called once the cache is fresh enough, before reading starts. */
  readonly reached?: () => void;
}

/** A page: its objects, and the continue token if there are more. */
export interface ListResult {
  readonly items: readonly StoredObject[];
  readonly revision: number;
  readonly continue?: string;
  readonly remainingItemCount?: number;
  /** The shard that was listed, for the response's `shardInfo`. */
  readonly shardSelector?: ShardSelector | undefined;
}

/** Which objects, and from when on. */
export interface WatchOptions extends ReadPoint {
  readonly namespace: string;
  readonly labelSelector?: LabelSelector;
  readonly fieldSelector?: FieldSelector;
  readonly shardSelector?: ShardSelector | undefined;
  readonly allowBookmarks: boolean;
  readonly sendInitialEvents?: boolean;
  /**
   * An object that can't be read comes as an event with `readError`, whatever the selectors. Without this it
   * ends the watch with an ERROR event, as it does for clients. Custom resources need `asStored` with it.
   */
  readonly reportsUnreadable?: boolean | undefined;
}

/** The types of watch events on the wire. */
export type WatchEventType = "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";

/**
 * One event of the shared ring. `frame` gives the encoded watch frame; it is made at most once for each
 * `form` (version and media type) and shared by every watcher.
 */
export interface WatchEvent {
  /** Why `object` can't be read; only its namespace and name may be used. See `reportsUnreadable`. */
  readonly readError?: unknown;
  readonly type: WatchEventType;
  readonly revision: number;
  readonly object: StoredObject;
  /** For a MODIFIED event of a built-in resource: the object before the change. */
  readonly previous?: StoredObject | undefined;
  frame(form: string, encode: (type: WatchEventType, object: StoredObject) => Buffer): Buffer;
}

/**
 * A cursor over the ring. The socket's owner pulls: `next` fills up to `max` events and returns how many;
 * when there is none, `onReady` is called once when there may be. No queue grows on behalf of a slow reader.
 * BOOKMARK events are sent on request; an ERROR event (its object holds a Status) is the last.
 */
export interface ObjectWatch {
  next(into: WatchEvent[], max: number): number;
  onReady(callback: () => void): void;
  /**
   * Before the first `next`: offers the objects of the initial ADDED events as one list, where they are at
   * hand. Returns what `take` does; unless that is undefined, `next` goes on after those events.
   */
  takeInitial?<T>(take: (objects: readonly StoredObject[]) => T | undefined): T | undefined;
  /** Requests a BOOKMARK event after all pending events; does nothing unless bookmarks are allowed. */
  requestBookmark(): void;
  /** Calls the callback of `onReady` now, without waiting for an event or for a paced wake-up. */
  wakeNow?(): void;
  /** The revision up to which everything has been delivered, as a bookmark would report it. */
  readonly revision: number;
  /** The next events are initial ones or are older than the watch: there may be very many. */
  readonly isReplaying?: boolean;
  /**
   * After a `next` that gave fewer than `max`: there are more events, which have yet to be read from the
   * store, converted or scanned.
   */
  readonly isBehind?: boolean;
  close(): void;
}

/** The user, field manager and admission of a write. The store adds its feature gates. */
export interface WriteContext extends Omit<StrategyContext, "gates"> {
  /**
   * Runs validating admission on what is about to be stored; throws StatusError to deny. For a deletion both
   * arguments are the object to delete, and `graceSeconds` is its grace period if the kind has one.
   */
  readonly admit?: (
    next: KubernetesObject,
    current: KubernetesObject | undefined,
    graceSeconds?: number,
  ) => Promise<void>;
  /**
   * The field manager of this write; absent: the caller has updated managedFields, or the write has no
   * manager.
   */
  readonly manager?: string;
  /** The client reads protobuf, so the object is stored as protobuf, by this write and all later ones. */
  readonly asProtobuf?: boolean;
  /** Receives the latency breakdown of each write, as far as the store reports it. */
  readonly committed?: (took: CommitTimes | undefined) => void;
  /** Called just before a write is sent to the store; throws if its client no longer waits. */
  readonly requireTime?: () => void;
  /** Spreads a large write over several turns of the event loop; absent: it runs in one go. */
  readonly pacer?: Pacer;
  /**
   * deleteCollection calls it after its list, and fails if it throws. It then deletes only the objects that
   * it listed, and no later ones with their names. It also goes on past objects whose deletion is denied,
   * so that a controller empties a namespace as far as it can.
   */
  readonly confirmList?: () => Promise<void>;
}

/** Options of an update. */
export interface UpdateOptions {
  /** Create the object where it is absent (kinds with createOnUpdate, server-side apply). */
  readonly createIfAbsent?: boolean;
  /** managedFields are required: an object that is too large is not retried without them. */
  readonly keepsFields?: boolean;
  /** `change` gets the current state itself, not a copy, and must not modify it. */
  readonly sharesCurrent?: boolean;
  /** `change` and the strategy read few of the object's fields. */
  readonly isSparse?: boolean;
  /** Checked before `change` is called, also of an object to be created. Empty values check nothing. */
  readonly preconditions?: Pick<ObjectMeta, "uid" | "resourceVersion">;
}

/** meta/v1 DeleteOptions, validated. */
export interface DeleteOptions {
  /** Removes an unreadable object, and no other; finalizers and admission are skipped. */
  readonly ignoreReadErrors?: boolean;
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Orphan" | "Background" | "Foreground";
  readonly orphanDependents?: boolean;
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

/** The outcome of a deletion. */
export interface DeleteResult {
  /** The object's uid, if it is available without decoding. */
  readonly uid?: string | undefined;
  /** The object as it was last (deleted), or as it is now (held by finalizers or a grace period). */
  readonly object: StoredObject;
  readonly deleted: boolean;
}

/** The objects of one resource. Every method throws StatusErrors, ready for the client. */
export interface ResourceStore {
  readonly resource: ResourceTable;
  get(namespace: string, name: string, point?: ReadPoint): Promise<StoredObject>;
  /** The cache as it is now, without waiting; undefined until it has loaded, and for custom resources. */
  readonly cached?: CachedObjects | undefined;
  list(options: ListOptions): Promise<ListResult>;
  watch(options: WatchOptions): Promise<ObjectWatch>;
  /**
   * `object` is decoded, defaulted and admitted (mutating); the store takes ownership. Fills uid, times,
   * generation, generateName.
   */
  create(object: KubernetesObject, context: WriteContext): Promise<StoredObject>;
  /**
   * Reads, calls `change` with a copy of the current object (undefined where absent and createIfAbsent),
   * writes what it returns unless a concurrent write came first, in which case it retries (as
   * GuaranteedUpdate does). A resourceVersion in the returned metadata that is not the current one is a
   * Conflict. Returns `created` when it was absent.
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
  /** Set if a conversion webhook is used: returns a converted, unpruned copy of an object of any version. */
  readonly convert?: (object: KubernetesObject, apiVersion: string) => Promise<KubernetesObject>;
}

/** Objects of a resource as `resourceVersion=0` would return them. */
export interface CachedObjects {
  find(namespace: string, name: string): StoredObject | undefined;
  countIn(namespace: string): number;
}

/** What a server holds of one resource, for metrics and APF. */
export interface ResourceStatistics {
  readonly group: string;
  readonly resource: string;
  readonly objects: number;
  /** The total size of the objects. */
  readonly bytes: number;
  /** Changes that watches can be resumed from without reading the store. */
  readonly recentChanges: number;
  readonly watches: number;
  /** The changes that the cache has received from the store. */
  readonly eventsReceived: number;
  /** Watches that ended because their clients read too slowly. */
  readonly watchersTerminated: number;
  /** Events that watches have got for what was there when they opened: objects, or past changes. */
  readonly initEvents: number;
  /** How often the cache has loaded its whole state. */
  readonly initializations: number;
}

/** The inputs of APF's work estimate for a resource, from memory. */
export interface ResourceExtent {
  /** "": in all namespaces. */
  countIn(namespace: string): number;
  /** The average size of a cached object. */
  readonly averageBytes: number;
  /** Watches of this process that may see a change; "" where namespace or name are not known. */
  watchesOf(namespace: string, name: string): number;
}

/** All stores of one API server. */
export interface ObjectStores {
  /**
   * Returns a resource's store; for a custom resource, in the storage version if that is served. Throws a
   * 404.
   */
  store(group: string, resource: string): ResourceStore;
  /** The store of a resource in its own version: a request uses it from start to finish. Throws a 404. */
  storeOf(resource: ResourceTable): ResourceStore;
  /** Undefined where the resource is not stored, or has not been requested yet. */
  findExtent(resource: ResourceTable): ResourceExtent | undefined;
  /** One entry a stored resource, from memory. */
  statistics(): readonly ResourceStatistics[];
  /** The number of objects of a resource; asks the store if it has no cache, and opens none. */
  count(resource: ResourceTable): Promise<number>;
  /**
   * The revision up to which the caches have every change. With overrides it is the sum over all Kvs, which
   * only tells whether anything has changed.
   */
  readonly revision: number;
  /** The revision that a resource's cache had at a time; undefined if that is before it was loaded. */
  findRevisionAt(wallMs: number, resource: ResourceTable): number | undefined;
  /** How stale a resource's cache may be, by default those of RBAC: 0 while its Kv responds. */
  ageMs(resource?: ResourceTable): number;
  /**
   * For how long a resource's Kv has been asked without a response; without a resource, the longest of all
   * Kvs. It probes one that has not responded in the last second, and does not wait.
   */
  outageMs(resource?: ResourceTable): number;
  /**
   * Resolves once the caches of a resource's Kv have every write acknowledged so far. The default is the main
   * Kv, which holds CRDs.
   */
  latest(resource?: ResourceTable): Promise<void>;
  /**
   * Resolves once no cache lacks a write that was acknowledged before one that another cache has. With one Kv
   * that is always so; with overrides it takes a round trip to each.
   */
  alignCaches(): Promise<void>;
  /** The caches as they are now, for the stores on a fork of the Kv. */
  image(): CacheImage;
  /** Resolves once the cache has loaded; rejects where the store can't be read. */
  ready(): Promise<void>;
  close(): Promise<void>;
}

export type { SubresourceName };
