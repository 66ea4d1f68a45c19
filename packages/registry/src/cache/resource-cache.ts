/**
 * The watch cache of one key prefix: objects, recent events, waiting watchers. Fed by the server's one change
 * feed; it holds no lock and does no I/O. Invariant: tree = state of the store at the feed's revision, ring =
 * the changes that led there.
 */
import { BytePool, type Clock } from "@quorate/base";
import { type KubernetesObject, objectJson, withRawExtensions } from "@quorate/object";
import { CacheEvent } from "./cache-event.ts";
import type { CacheState } from "./cache-image.ts";
import { CachedObject, type ForeignReader } from "./cached-object.ts";
import { DeltaCompressor } from "./delta-compressor.ts";
import { EventRing } from "./event-ring.ts";
import { HistoryCache } from "./history-cache.ts";
import { ObjectIndexes } from "./object-index.ts";
import { ObjectTree } from "./object-tree.ts";
import { isAt } from "./stored-bytes.ts";
import { WakeList } from "./wake-list.ts";

/** Bound: past states cached for paginated lists and exact reads. */
const SNAPSHOTS_MAX = 32;
const NAMESPACES_MAX = 10_000;

interface PastState {
  readonly tree: ObjectTree;
  readonly usedMs: number;
}

/** A state that is being read from the store. */
export interface Loading extends CacheState {
  add(key: string, revision: number, value: Uint8Array): void;
}

/** Options of a watch cache. */
export interface ResourceCacheOptions {
  readonly prefix: string;
  readonly namespaced: boolean;
  readonly clock: Clock;
  readonly readForeign: ForeignReader;
  /** Called after every change with its key, and without one where everything may have changed. */
  readonly onChange?: ((key?: string) => void) | undefined;
  /** From this size on, objects are kept as deltas; see `delta-compressor.ts` for the default. */
  readonly largeBytes?: number | undefined;
}

/** The watch cache of one key prefix. */
export class ResourceCache {
  readonly prefix: string;
  readonly #prefixBytes: Buffer;
  readonly namespaced: boolean;
  readonly waiting: WakeList;
  /** The changes received from the store, for metrics. */
  eventsReceived = 0;
  /** Watches that ended because their clients fell behind the ring and the store's history, for metrics. */
  watchersTerminated = 0;
  /** Events that watches have got for what was there when they opened, for metrics. */
  initEvents = 0;
  /** How often the whole state was loaded, for metrics. */
  initializations = 0;
  readonly #readForeign: ForeignReader;
  readonly #onChange: ((key?: string) => void) | undefined;
  readonly #pool = new BytePool();
  readonly #compressor: DeltaCompressor;
  readonly #namespaces = new Map<string, string>();
  #lastNamespace = "";
  #tree = ObjectTree.empty();
  #indexes = new ObjectIndexes(this.#tree);
  #ring: EventRing;
  #history = new HistoryCache();
  readonly #snapshots = new Map<number, PastState>();
  /**
   * Revision of the newest change to this resource: states between it and the feed's revision are identical.
   */
  #changedAt = 0;
  #bytes = 0;
  #isLoaded = false;

  constructor({ prefix, namespaced, clock, readForeign, onChange, largeBytes }: ResourceCacheOptions) {
    this.#compressor = new DeltaCompressor(largeBytes);
    this.#onChange = onChange;
    this.waiting = new WakeList(clock);
    this.prefix = prefix;
    this.#prefixBytes = Buffer.from(prefix);
    this.namespaced = namespaced;
    this.#readForeign = readForeign;
    this.#ring = new EventRing(0);
  }

  /** The revision of the newest change to this resource. */
  get changedAt(): number {
    return this.#changedAt;
  }

  /** Undefined if the resource is stored only as JSON. */
  get messages(): ForeignReader["messages"] {
    return this.#readForeign.messages;
  }

  get tree(): ObjectTree {
    return this.#tree;
  }

  /** The secondary indexes of `tree`. */
  get indexes(): ObjectIndexes {
    return this.#indexes;
  }

  get ring(): EventRing {
    return this.#ring;
  }

  /** What has been read of the changes before the ring. */
  get history(): HistoryCache {
    return this.#history;
  }

  /** The total size of all objects; those that another server stored count at their stored size. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the state has been loaded once; a reload keeps the old state until it is done. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Replaces the whole state with that of `revision`, and clears the ring. */
  install({ tree, bytes }: CacheState, revision: number): void {
    this.#tree = tree;
    this.#indexes = new ObjectIndexes(tree);
    // Safety: a pending wake-up has a sequence number of the former ring, which must skip nothing here.
    this.#ring = new EventRing(revision, this.#ring.end);
    this.#history = new HistoryCache();
    this.#snapshots.clear();
    this.#changedAt = revision;
    this.#bytes = bytes;
    this.#isLoaded = true;
    this.initializations++;
    this.#onChange?.();
  }

  /** The cached object if it has this revision, unless it could not be decrypted. */
  reusable(key: string, revision: number): CachedObject | undefined {
    const cached = this.#tree.get(key);
    return cached?.revision === revision && !cached.isEncrypted ? cached : undefined;
  }

  /** The object of a stored value; the cached one where it is `reusable`. */
  known(key: string, revision: number, value: Uint8Array, pool = this.#pool): CachedObject {
    return this.reusable(key, revision) ?? this.objectOf(key, revision, value, pool);
  }

  /** An empty state for `install`, to which the stored values are added in key order. */
  beginLoading(): Loading {
    const loading = {
      tree: ObjectTree.empty(),
      bytes: 0,
      add: (key: string, revision: number, value: Uint8Array): void => {
        const make = (pool: BytePool) => this.known(key, revision, value, pool);
        const object = this.#compressor.load(loading.bytes, make) ?? make(this.#pool);
        loading.bytes += object.initialBytes;
        loading.tree.set(key, object);
      },
    };
    return loading;
  }

  /** A put at `revision`. */
  put(key: string, revision: number, value: Uint8Array, nowMs: number): void {
    const object = this.objectOf(key, revision, value);
    const previous = this.#tree.get(key);
    this.#tree.set(key, object);
    this.#push(new CacheEvent(revision, key, object, previous, nowMs));
    this.#compressor.written(object, this.#tree, this.#bytes);
  }

  delete(key: string, revision: number, nowMs: number): void {
    const previous = this.#tree.get(key);
    if (!previous) return;
    this.#tree.delete(key);
    this.#push(new CacheEvent(revision, key, undefined, previous, nowMs));
  }

  #push(event: CacheEvent): void {
    this.eventsReceived++;
    this.#changedAt = event.revision;
    this.#bytes += (event.object?.initialBytes ?? 0) - (event.previous?.initialBytes ?? 0);
    const sequence = this.#ring.end;
    this.#ring.push(event, this.#bytes);
    this.#indexes.apply(event);
    this.waiting.wake(event, { sequence, revision: event.revision });
    this.#onChange?.(event.key);
  }

  /** Whether a key in the store is below this cache's prefix. */
  owns(stored: Uint8Array): boolean {
    const prefix = this.#prefixBytes;
    if (stored.length <= prefix.length) return false;
    return isAt(stored, prefix, 0);
  }

  /** Converts a key in the store to the key in this cache. */
  keyOf(stored: Uint8Array): string {
    const key = Buffer.isBuffer(stored)
      ? stored
      : Buffer.from(stored.buffer, stored.byteOffset, stored.length);
    return key.toString("utf8", this.#prefixBytes.length);
  }

  /** An object of this resource that need not be in the cache. `value` is copied. */
  objectOf(key: string, revision: number, value: Uint8Array, pool = this.#pool): CachedObject {
    const slash = this.namespaced ? key.indexOf("/") : -1;
    const bytes = Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.length);
    const namespace = slash < 0 ? "" : this.#namespaceOf(key, slash);
    const name = key.slice(slash + 1);
    return CachedObject.ofStored({ namespace, name, revision }, bytes, this.#readForeign, pool);
  }

  /** What a dry run would have written: it has the client's resourceVersion, or none. */
  dryObject(key: string, object: KubernetesObject): CachedObject {
    const slash = this.namespaced ? key.indexOf("/") : -1;
    const json = Buffer.from(withRawExtensions(object, objectJson(object)));
    return new CachedObject(slash < 0 ? "" : key.slice(0, slash), key.slice(slash + 1), 0, json);
  }

  /** Interns the namespace: one string for all its objects. */
  #namespaceOf(key: string, slash: number): string {
    const last = this.#lastNamespace;
    if (slash === last.length && key.startsWith(last)) return last;
    const namespace = key.slice(0, slash);
    let known = this.#namespaces.get(namespace);
    if (known === undefined) {
      // Bound: an evicted namespace only costs one string for each object.
      if (this.#namespaces.size >= NAMESPACES_MAX) this.#namespaces.clear();
      this.#namespaces.set(namespace, namespace);
      known = namespace;
    }
    this.#lastNamespace = known;
    return known;
  }

  /**
   * The state at a past revision; undefined where the ring does not reach back so far. `feedRevision` is the
   * feed's current revision. The tree must not be changed.
   */
  stateAt(revision: number, feedRevision: number, nowMs: number): ObjectTree | undefined {
    if (revision >= this.#changedAt && revision <= feedRevision)
      return this.rememberState(revision, this.#tree.snapshot(), nowMs);
    const known = this.#snapshots.get(revision);
    if (known) return this.rememberState(revision, known.tree, nowMs);
    if (revision < this.#ring.completeSince || revision > feedRevision) return undefined;
    const tree = this.#tree.snapshot();
    for (let sequence = this.#ring.end - 1; sequence >= this.#ring.first; sequence--) {
      const event = this.#ring.at(sequence);
      if (event.revision <= revision) break;
      if (event.previous) tree.set(event.key, event.previous);
      else tree.delete(event.key);
    }
    return this.rememberState(revision, tree, nowMs);
  }

  /** Caches a state for the following pages and returns it; evicts the least recently used one. */
  rememberState(revision: number, tree: ObjectTree, nowMs: number): ObjectTree {
    this.#snapshots.delete(revision);
    this.#snapshots.set(revision, { tree, usedMs: nowMs });
    if (this.#snapshots.size > SNAPSHOTS_MAX) {
      for (const oldest of this.#snapshots.keys()) {
        this.#snapshots.delete(oldest);
        break;
      }
    }
    return tree;
  }

  /** Evicts states that were last used before `sinceMs`. */
  dropStatesUnused(sinceMs: number): void {
    for (const [revision, { usedMs }] of this.#snapshots) {
      if (usedMs < sinceMs) this.#snapshots.delete(revision);
    }
  }
}
