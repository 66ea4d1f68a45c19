/**
 * Opens all stores of one server over one Kv: one change feed, one watch cache for each key prefix, and the
 * stores on top (`store-directory.ts`). The schema is updated from the CRDs in the feed.
 */

import { type Clock, CodedError, type Random, type Timer } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { CacheImage } from "./cache/cache-image.ts";
import { ChangeFeed } from "./cache/change-feed.ts";
import { CacheFreshness } from "./cache-freshness.ts";
import { CrdSchemaSync } from "./crd/crd-schema-sync.ts";
import { openServiceHooks } from "./kinds/open-service-hooks.ts";
import { statusOfKvError } from "./kv-status.ts";
import { LeasePool } from "./lease-pool.ts";
import type { WriteObserver } from "./object-writer.ts";
import type { ObjectStores, ResourceExtent, ResourceStatistics, ResourceStore } from "./resource-store.ts";
import { STORE_DEFAULTS } from "./store-defaults.ts";
import { StoreDirectory } from "./store-directory.ts";
import type { ConvertObjects } from "./versions/object-converter.ts";

/** The stores' dependencies and flags. */
export interface ObjectStoresOptions {
  readonly kv: Kv;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  /** The initial content of the caches, where `kv` is a fork; absent: they are read from it. */
  readonly image?: CacheImage;
  /** The prefix of all keys; default `/registry`. */
  readonly root?: string;
  /** How long a read may wait for the cache to catch up with the store; default 10 s. */
  readonly requestTimeoutMs?: number;
  /** The TTL of Events (--event-ttl); default 1 h. */
  readonly eventTtlSeconds?: number;
  /**
   * Where cluster IPs come from until there are ServiceCIDRs (--service-cluster-ip-range); default
   * 10.0.0.0/24.
   */
  readonly serviceCidrs?: readonly string[];
  /** Inclusive (--service-node-port-range); default 30000 to 32767. */
  readonly nodePorts?: { readonly first: number; readonly last: number };
  /** Calls conversion webhooks; absent: CRDs that have one serve only their storage version. */
  readonly convert?: ConvertObjects;
  /**
   * Whether the value of a key would be stored differently now (key rotation); a no-op update then rewrites
   * it.
   */
  readonly isStale?: (key: string) => Promise<boolean>;
  /** Called before each write to the store; throws to reject that write. */
  readonly requireWritable?: (() => void) | undefined;
  /** Returns the observer of a resource's writes to the store; absent: they are not timed. */
  readonly observeWrites?: ((resource: ResourceTable) => WriteObserver) | undefined;
}

/** Past states unused for this long are evicted: no continue request comes that late. */
const STATE_TTL_MS = 300_000;
/** An index that no list has used for this long is dropped. */
const INDEX_TTL_MS = 15 * 60_000;
const REQUEST_TIMEOUT_MS = 10_000;

/** Starts to load at once; `ready` resolves when that is done. Does not own its dependencies. */
export function openObjectStores(options: ObjectStoresOptions): ObjectStores {
  return new KvObjectStores(options);
}

class KvObjectStores implements ObjectStores {
  readonly #clock: Clock;
  readonly #feed: ChangeFeed;
  readonly #freshness: CacheFreshness;
  readonly #directory: StoreDirectory;
  readonly #started: Promise<void>;
  #statesTimer: Timer | undefined;
  #isSyncScheduled = false;
  #isClosed = false;

  constructor(options: ObjectStoresOptions) {
    const { kv, clock, schema, random, serviceCidrs, nodePorts, convert, isStale } = options;
    const root = `${options.root ?? STORE_DEFAULTS.root}/`;
    const feed = new ChangeFeed(kv, clock, root);
    const freshness = new CacheFreshness(feed, clock, options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS);
    const started = () => this.#started;
    const crds = new CrdSchemaSync(
      schema,
      () => this.#directory.cacheOf("apiextensions.k8s.io", "customresourcedefinitions"),
      () => this.#scheduleSync(),
    );
    this.#clock = clock;
    this.#feed = feed;
    this.#freshness = freshness;
    this.#directory = new StoreDirectory({
      kv,
      schema,
      clock,
      random,
      root,
      feed,
      freshness,
      started,
      convert,
      isStale,
      requireWritable: options.requireWritable,
      observeWrites: options.observeWrites,
      eventLeases: new LeasePool(kv, clock, options.eventTtlSeconds ?? STORE_DEFAULTS.eventTtlSeconds),
      onChangeOf: (resource) => (isCrdResource(resource) ? (key) => crds.changed(key) : undefined),
    });
    const cacheOf = (group: string, resource: string) => this.#directory.cacheOf(group, resource);
    this.#directory.open(
      openServiceHooks({
        kv,
        schema,
        root,
        gates: schema.gates,
        clock,
        random,
        feed,
        cacheOf,
        serviceCidrs,
        nodePorts,
        loaded: started,
      }),
    );
    feed.onRebuilt(() => {
      for (const watcher of this.#directory.watchers()) watcher.displace();
    });
    this.#started = options.image ? feed.startFrom(options.image) : feed.start();
    this.#started.catch(() => undefined);
    this.#scheduleStates();
  }

  store(group: string, resource: string): ResourceStore {
    return this.#directory.find(group, resource);
  }

  storeOf(resource: ResourceTable): ResourceStore {
    return this.#directory.of(resource);
  }

  get revision(): number {
    return this.#feed.revision;
  }

  findRevisionAt(wallMs: number): number | undefined {
    return this.#feed.findRevisionAt(wallMs);
  }

  ageMs(): number {
    return this.#freshness.ageMs();
  }

  async latest(): Promise<void> {
    await this.#freshness.latest();
  }

  findExtent(resource: ResourceTable): ResourceExtent | undefined {
    return this.#directory.findBase(resource);
  }

  statistics(): readonly ResourceStatistics[] {
    return [...this.#directory.stores()].map(({ store, cache }) => ({
      group: store.resource.group,
      resource: store.resource.resource,
      objects: cache.tree.size,
      recentChanges: cache.ring.end - cache.ring.first,
      watches: store.watcher.size,
      eventsReceived: cache.eventsReceived,
      watchersTerminated: cache.watchersTerminated,
    }));
  }

  count(resource: ResourceTable): Promise<number> {
    return this.#directory.count(resource);
  }

  image(): CacheImage {
    return this.#feed.image();
  }

  ready(): Promise<void> {
    return this.#started;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#statesTimer?.cancel();
    const closed = statusOfKvError(new CodedError("STOPPED", "the stores are closed"));
    for (const watcher of this.#directory.watchers()) watcher.fail(closed);
    this.#feed.close();
  }

  /** Ends the watches of removed resources without waiting for a request; batches many CRD changes. */
  #scheduleSync(): void {
    if (this.#isSyncScheduled) return;
    this.#isSyncScheduled = true;
    setImmediate(() => {
      this.#isSyncScheduled = false;
      if (!this.#isClosed) this.#directory.sync();
    });
  }

  #scheduleStates(): void {
    this.#statesTimer = this.#clock.setTimer(STATE_TTL_MS / 2, () => {
      if (this.#isClosed) return;
      const usedSinceMs = this.#clock.now() - STATE_TTL_MS;
      for (const cache of this.#directory.caches()) {
        cache.dropStatesUnused(usedSinceMs);
        cache.indexes.dropUnused(this.#clock.now() - INDEX_TTL_MS);
      }
      this.#scheduleStates();
    });
  }
}

function isCrdResource({ group, resource }: ResourceTable): boolean {
  return group === "apiextensions.k8s.io" && resource === "customresourcedefinitions";
}
