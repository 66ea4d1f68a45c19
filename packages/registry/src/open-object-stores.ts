/**
 * Opens all stores of one server: one change feed for each Kv, one watch cache for each key prefix, and the
 * stores on top (`store-directory.ts`). The schema is updated from the CRDs in the feed.
 */

import { type Clock, CodedError, type Random, type Timer } from "@quorate/base";
import type { ResourceTable, SchemaRegistry } from "@quorate/schema";
import type { CacheImage } from "./cache/cache-image.ts";
import { CrdSchemaSync } from "./crd/crd-schema-sync.ts";
import { openServiceHooks } from "./kinds/open-service-hooks.ts";
import { statusOfKvError } from "./kv-status.ts";
import type { WriteObserver } from "./object-writer.ts";
import type { ObjectStores, ResourceExtent, ResourceStatistics, ResourceStore } from "./resource-store.ts";
import { type ObjectKv, openStoreBackend, type StoreBackend, type StoreOverride } from "./store-backend.ts";
import { STORE_DEFAULTS } from "./store-defaults.ts";
import { StoreDirectory } from "./store-directory.ts";
import type { ConvertObjects } from "./versions/object-converter.ts";

/** The stores' dependencies and flags. */
export interface ObjectStoresOptions extends ObjectKv {
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  /** The initial content of the caches, where `kv` is a fork; absent: they are read from it. */
  readonly image?: CacheImage;
  /** The prefix of all keys; default `/registry`. */
  readonly root?: string;
  /** How long a read may wait for the cache to catch up with the store; default 10 s. */
  readonly requestTimeoutMs?: number;
  /** The TTL of Events (--event-ttl); default 1 h, 0: they never expire. */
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
  /** Other Kvs, each for some built-in resources (--etcd-servers-overrides); not together with `image`. */
  readonly overrides?: readonly StoreOverride[];
  /** Called before each write to the store; throws to reject that write. */
  readonly requireWritable?: (() => void) | undefined;
  /** Returns the observer of a resource's writes to the store; absent: they are not timed. */
  readonly observeWrites?: ((resource: ResourceTable) => WriteObserver) | undefined;
  /** The size beyond which a resource's cache keeps its objects as deltas; default 128 MiB. */
  readonly largeCacheBytes?: number;
}

/** Past states unused for this long are evicted: no continue request comes that late. */
const STATE_TTL_MS = 300_000;
/** A reflector that has lost its server tries again within a minute. */
const HISTORY_TTL_MS = 60_000;
/** An index that no list has used for this long is dropped. */
const INDEX_TTL_MS = 15 * 60_000;
const SERVICES_PREFIX = "/registry/services/specs/";
const ROLE_BINDINGS_PREFIX = "/registry/clusterrolebindings/";

/** Starts to load at once; `ready` resolves when that is done. Does not own its dependencies. */
export function openObjectStores(options: ObjectStoresOptions): ObjectStores {
  return new KvObjectStores(options);
}

class KvObjectStores implements ObjectStores {
  readonly #clock: Clock;
  readonly #main: StoreBackend;
  /** The main one first. */
  readonly #backends: StoreBackend[];
  readonly #backendOf: (keyPrefix: string) => StoreBackend;
  /** The backend of RBAC, whose staleness clients are warned of. */
  readonly #ofRoles: StoreBackend;
  readonly #directory: StoreDirectory;
  readonly #started: Promise<void>;
  #statesTimer: Timer | undefined;
  #isSyncScheduled = false;
  #isClosed = false;

  constructor(options: ObjectStoresOptions) {
    const { clock, schema, random, serviceCidrs, nodePorts, convert, overrides = [] } = options;
    const root = `${options.root ?? STORE_DEFAULTS.root}/`;
    this.#main = openStoreBackend(options, root, options);
    this.#backends = [this.#main];
    const overridden = new Map<string, StoreBackend>();
    for (const override of overrides) {
      const backend = openStoreBackend(override, root, options);
      this.#backends.push(backend);
      for (const keyPrefix of override.keyPrefixes) overridden.set(keyPrefix, backend);
    }
    const backendOf = (keyPrefix: string) => overridden.get(keyPrefix) ?? this.#main;
    this.#backendOf = backendOf;
    this.#ofRoles = backendOf(ROLE_BINDINGS_PREFIX);
    const started = () => this.#started;
    const crds = new CrdSchemaSync(
      schema,
      () => this.#directory.cacheOf("apiextensions.k8s.io", "customresourcedefinitions"),
      () => this.#scheduleSync(),
    );
    this.#clock = clock;
    this.#directory = new StoreDirectory({
      backendOf,
      schema,
      clock,
      random,
      root,
      started,
      convert,
      requireWritable: options.requireWritable,
      observeWrites: options.observeWrites,
      largeCacheBytes: options.largeCacheBytes,
      onChangeOf: (resource) => (isCrdResource(resource) ? (key) => crds.changed(key) : undefined),
    });
    const cacheOf = (group: string, resource: string) => this.#directory.cacheOf(group, resource);
    // Node ports are written in the transaction of their Service, so they are in its Kv.
    const { kv, feed, freshness } = backendOf(SERVICES_PREFIX);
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
        endpoints: () => this.store("", "endpoints"),
        serviceCidrs,
        nodePorts,
        caughtUp: () => started().then(() => freshness.latest()),
      }),
    );
    for (const backend of this.#backends) {
      backend.feed.onRebuilt(() => {
        for (const watcher of this.#directory.watchersOn(backend)) watcher.displace();
      });
    }
    const { image } = options;
    this.#started = image
      ? this.#main.feed.startFrom(image)
      : Promise.all(this.#backends.map((backend) => backend.feed.start())).then(() => undefined);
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
    let sum = 0;
    for (const { feed } of this.#backends) sum += feed.revision;
    return sum;
  }

  findRevisionAt(wallMs: number, { keyPrefix }: ResourceTable): number | undefined {
    return this.#backendOf(keyPrefix).feed.findRevisionAt(wallMs);
  }

  ageMs(resource?: ResourceTable): number {
    return (resource ? this.#backendOf(resource.keyPrefix) : this.#ofRoles).freshness.ageMs();
  }

  outageMs(resource?: ResourceTable): number {
    if (resource) return this.#backendOf(resource.keyPrefix).freshness.outageMs();
    return Math.max(...this.#backends.map(({ freshness }) => freshness.outageMs()));
  }

  async latest(resource?: ResourceTable): Promise<void> {
    await (resource ? this.#backendOf(resource.keyPrefix) : this.#main).freshness.latest();
  }

  async alignCaches(): Promise<void> {
    if (this.#backends.length > 1)
      await Promise.all(this.#backends.map(({ freshness }) => freshness.latest()));
  }

  findExtent(resource: ResourceTable): ResourceExtent | undefined {
    return this.#directory.findBase(resource);
  }

  statistics(): readonly ResourceStatistics[] {
    return [...this.#directory.stores()].map(({ store, cache }) => ({
      group: store.resource.group,
      resource: store.resource.resource,
      objects: cache.tree.size,
      bytes: cache.bytes,
      recentChanges: cache.ring.end - cache.ring.first,
      watches: store.watcher.size,
      eventsReceived: cache.eventsReceived,
      watchersTerminated: cache.watchersTerminated,
      initEvents: cache.initEvents,
      initializations: cache.initializations,
    }));
  }

  count(resource: ResourceTable): Promise<number> {
    return this.#directory.count(resource);
  }

  image(): CacheImage {
    return this.#main.feed.image();
  }

  ready(): Promise<void> {
    return this.#started;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#statesTimer?.cancel();
    const closed = statusOfKvError(new CodedError("STOPPED", "the stores are closed"));
    for (const watcher of this.#directory.watchers()) watcher.fail(closed);
    for (const { feed } of this.#backends) feed.close();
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
        cache.history.dropUnused(this.#clock.now() - HISTORY_TTL_MS);
        cache.indexes.dropUnused(this.#clock.now() - INDEX_TTL_MS);
      }
      this.#scheduleStates();
    });
  }
}

function isCrdResource({ group, resource }: ResourceTable): boolean {
  return group === "apiextensions.k8s.io" && resource === "customresourcedefinitions";
}
