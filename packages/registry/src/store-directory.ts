/**
 * Maps resources to stores. Built-in stores are opened at startup; those of custom resources on first use,
 * one for each version, on one cache. When a CRD changes, new requests get new stores and requests in flight
 * keep theirs. When a CRD is deleted, its stores and watches are closed.
 */
import type { Clock, Random } from "@quorate/base";
import { type KubernetesObject, rememberStoredRawExtensions, resourceNotFound } from "@quorate/object";
import {
  fieldTracking,
  type Kind,
  type KindVersions,
  type ResourceTable,
  type SchemaRegistry,
} from "@quorate/schema";
import type { CachedObject } from "./cache/cached-object.ts";
import { FieldSetCache } from "./cache/field-set-cache.ts";
import { ResourceCache } from "./cache/resource-cache.ts";
import { encodeStored, inStoredOrder } from "./cache/stored-bytes.ts";
import { compactStored } from "./compact-stored.ts";
import { CrdHistory } from "./crd/crd-history.ts";
import { customResourceHooks } from "./crd/custom-resource-hooks.ts";
import { GenericStore } from "./generic-store.ts";
import { kindHooks } from "./kinds/kind-hooks.ts";
import { ObjectReader } from "./object-reader.ts";
import { ObjectWatcher } from "./object-watcher.ts";
import { ObjectWriter, type WriteObserver } from "./object-writer.ts";
import { foreignReader } from "./read-foreign.ts";
import { ResourceBase } from "./resource-base.ts";
import type { StoreBackend } from "./store-backend.ts";
import type { KindHooks, WriteEnvironment } from "./verbs/write-environment.ts";
import type { ConvertObjects } from "./versions/object-converter.ts";
import { ObjectVersions } from "./versions/object-versions.ts";
import { VersionedStore } from "./versions/versioned-store.ts";

/** The dependencies of the stores. */
export interface StoreDirectoryOptions {
  /** Returns the backend that holds a `ResourceTable.keyPrefix`. */
  readonly backendOf: (keyPrefix: string) => StoreBackend;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  /** The prefix of all keys, with a trailing slash. */
  readonly root: string;
  readonly convert: ConvertObjects | undefined;
  /** See ObjectStoresOptions. */
  readonly requireWritable: (() => void) | undefined;
  readonly observeWrites: ((resource: ResourceTable) => WriteObserver) | undefined;
  readonly largeCacheBytes: number | undefined;
  /** Resolves once the initial caches have loaded. */
  readonly started: () => Promise<void>;
  /** Returns the listener for changes of a resource's cache, if it has one. */
  readonly onChangeOf: (resource: ResourceTable) => ((key?: string) => void) | undefined;
}

const TABLE_ROOT = "/registry/";
const EVENTS_PREFIX = `${TABLE_ROOT}events/`;

/** The open stores of one server. */
export class StoreDirectory {
  readonly #options: StoreDirectoryOptions;
  /** By key prefix. */
  readonly #bases = new Map<string, ResourceBase>();
  /** The default version of each resource, by `group/resource`. */
  #served = new Map<string, ResourceTable>();
  /** Stores live as long as a request holds the schema table that they were created for. */
  #stores = new WeakMap<ResourceTable, GenericStore>();
  /** A CRD that is deleted and created again has another base. */
  readonly #baseOf = new WeakMap<GenericStore, ResourceBase>();
  readonly #watchers = new Set<ObjectWatcher>();
  #serviceHooks: KindHooks = {};
  #generation = -1;

  constructor(options: StoreDirectoryOptions) {
    this.#options = options;
  }

  /** Opens the stores of all resources that the schema has now; their caches load with the feed's start. */
  open(serviceHooks: KindHooks): void {
    this.#serviceHooks = serviceHooks;
    this.sync();
    for (const resource of this.#served.values()) this.#open(resource, false);
  }

  /** Throws a 404 where the resource is not stored. */
  find(group: string, resource: string): GenericStore {
    this.sync();
    const table = this.#served.get(`${group}/${resource}`);
    if (!table) throw resourceNotFound();
    return this.of(table);
  }

  /**
   * The store of a resource in its version, which may have been replaced meanwhile; throws a 404 once it is
   * gone.
   */
  of(resource: ResourceTable): GenericStore {
    const store = this.#stores.get(resource);
    if (store && this.#baseOf.get(store) === this.#bases.get(resource.keyPrefix)) return store;
    this.sync();
    if (!isStored(resource) || !this.#isServed(resource)) throw resourceNotFound();
    return this.#open(resource, true);
  }

  /** The cache of a built-in resource, which loads with the feed's start. */
  cacheOf(group: string, resource: string): ResourceCache {
    return this.#builtinBase(group, resource).cache;
  }

  #builtinBase(group: string, resource: string): ResourceBase {
    const table = this.#options.schema.findKnownResource(group, "v1", resource)!;
    return this.#bases.get(table.keyPrefix) ?? this.#openBase(table, false);
  }

  get #crds(): ResourceBase {
    return this.#builtinBase("apiextensions.k8s.io", "customresourcedefinitions");
  }

  /** What the versions of a resource share, once one of them has been requested. */
  findBase(resource: ResourceTable): ResourceBase | undefined {
    return this.#bases.get(resource.keyPrefix);
  }

  /** See ObjectStores. */
  async count({ keyPrefix }: ResourceTable): Promise<number> {
    const cache = this.#bases.get(keyPrefix)?.cache;
    if (cache?.isLoaded) return cache.tree.size;
    const prefix = this.#options.root + keyPrefix.slice(TABLE_ROOT.length);
    // "0" follows "/".
    const range = { key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix.slice(0, -1)}0`) };
    const { kv } = this.#options.backendOf(keyPrefix);
    return (await kv.range({ ...range, countOnly: true, serializable: true })).count;
  }

  /** The stores that were opened, one for each resource. */
  *stores(): IterableIterator<{ readonly store: GenericStore; readonly cache: ResourceCache }> {
    for (const resource of this.#served.values()) {
      const store = this.#stores.get(resource);
      const base = this.#bases.get(resource.keyPrefix);
      if (store && base) yield { store, cache: base.cache };
    }
  }

  *caches(): IterableIterator<ResourceCache> {
    for (const { cache } of this.#bases.values()) yield cache;
  }

  *watchers(): IterableIterator<ObjectWatcher> {
    yield* this.#watchers;
  }

  /** The watchers of the resources that a backend holds. */
  *watchersOn(backend: StoreBackend): IterableIterator<ObjectWatcher> {
    const { root, backendOf } = this.#options;
    for (const watcher of this.#watchers) {
      if (backendOf(TABLE_ROOT + watcher.keyPrefix.slice(root.length)) === backend) yield watcher;
    }
  }

  /** Syncs with the schema: custom resources may have been added or removed. */
  sync(): void {
    const { schema } = this.#options;
    if (this.#generation === schema.generation) return;
    this.#generation = schema.generation;
    const served = new Map<string, ResourceTable>();
    const prefixes = new Set<string>();
    for (const resource of schema.knownResources()) {
      if (!isStored(resource)) continue;
      prefixes.add(resource.keyPrefix);
      const name = `${resource.group}/${resource.resource}`;
      if (!served.has(name) || isStorageVersion(resource)) served.set(name, resource);
    }
    const former = this.#served;
    this.#served = served;
    for (const [name, resource] of former) {
      const now = served.get(name);
      if (now === resource) continue;
      // A member that lags sees a CRD's deletion and re-creation at once.
      if ((now && isAnother(now, resource)) || !prefixes.has(resource.keyPrefix))
        this.#drop(resource.keyPrefix);
    }
    for (const watcher of this.#watchers) watcher.checkCrd();
    this.#forgetIdleWatchers();
  }

  #isServed(resource: ResourceTable): boolean {
    const served = this.#served.get(`${resource.group}/${resource.resource}`);
    return served?.keyPrefix === resource.keyPrefix && !isAnother(served, resource);
  }

  #drop(keyPrefix: string): void {
    const base = this.#bases.get(keyPrefix);
    if (!base) return;
    for (const watcher of this.#watchers) {
      if (watcher.keyPrefix !== base.cache.prefix) continue;
      watcher.fail(resourceNotFound());
      this.#watchers.delete(watcher);
    }
    this.#bases.delete(keyPrefix);
    this.#options.backendOf(keyPrefix).feed.remove(base.cache);
  }

  /** Watchers of versions that were replaced are kept while they have open watches. */
  #forgetIdleWatchers(): void {
    const resources = this.#options.schema.knownResources();
    const current = new Set(Array.from(resources, (resource) => this.#stores.get(resource)?.watcher));
    for (const watcher of this.#watchers) {
      if (watcher.size === 0 && !current.has(watcher)) this.#watchers.delete(watcher);
    }
  }

  #open(resource: ResourceTable, isLate: boolean): GenericStore {
    const base = this.#bases.get(resource.keyPrefix) ?? this.#openBase(resource, isLate);
    const store = this.#storeOn(base, resource);
    this.#stores.set(resource, store);
    this.#baseOf.set(store, base);
    return store;
  }

  #openBase(resource: ResourceTable, isLate: boolean): ResourceBase {
    const { schema, clock, root, started } = this.#options;
    const { kv, feed, freshness } = this.#options.backendOf(resource.keyPrefix);
    const cache = new ResourceCache({
      prefix: root + resource.keyPrefix.slice(TABLE_ROOT.length),
      namespaced: resource.namespaced,
      clock,
      readForeign: foreignReader(schema, resource),
      onChange: this.#options.onChangeOf(resource),
      largeBytes: this.#options.largeCacheBytes,
    });
    let loading: Promise<void> | undefined;
    if (isLate) {
      loading = started().then(() => feed.attach(cache));
      loading.catch(() => undefined);
    } else feed.add(cache);
    const loaded = (): Promise<void> => loading ?? started();
    const base = new ResourceBase({ kv, clock, cache, feed, freshness, loaded });
    this.#bases.set(resource.keyPrefix, base);
    return base;
  }

  #storeOn(base: ResourceBase, resource: ResourceTable): GenericStore {
    const { schema, clock, random, convert } = this.#options;
    const { kv, eventLeases, isStale } = this.#options.backendOf(resource.keyPrefix);
    const { cache } = base;
    const kind = schema.kindOf(resource);
    const own = kind.versions;
    const versions = own && new ObjectVersions(resource, () => own, convert);
    const reader = new ObjectReader(base, resource, kind, versions && ((objects) => versions.all(objects)));
    const fieldSets = new FieldSetCache();
    const expires = resource.keyPrefix === EVENTS_PREFIX;
    const environment: WriteEnvironment = {
      resource,
      strategy: kind.strategy,
      gates: schema.gates,
      hooks: kindHooks(resource, this.#serviceHooks),
      reader,
      writer: new ObjectWriter(kv, cache, {
        clock,
        leases: expires ? eventLeases : undefined,
        requireWritable: this.#options.requireWritable,
        observe: this.#options.observeWrites?.(resource),
        compact: (json) => compactStored(schema, resource, json),
      }),
      conflicts: new Map(),
      clock,
      random,
      trackFields: fieldTracker(schema, resource),
      dryObject: (key: string, object: KubernetesObject) => cache.dryObject(key, object),
      cached: (key: string) => cache.tree.get(key),
      decode: (object: CachedObject, isSparse?: boolean) => {
        const { message } = object;
        if (message) return cache.messages!.decode(message, isSparse);
        const { json } = object;
        return rememberStoredRawExtensions(fieldSets.parse(json.toString("utf8")), json);
      },
      encode: (object, asProtobuf) => (asProtobuf && cache.messages?.encode(object)) || encodeStored(object),
      isStale: isStale && ((key: string) => isStale(cache.prefix + key)),
    };
    const crdHistory = own && new CrdHistory(this.#crds, resource, schema);
    const watcher = new ObjectWatcher(base, resource, schema, crdHistory);
    this.#watchers.add(watcher);
    if (versions === undefined) return new GenericStore(environment, watcher);
    return this.#versionedStore(environment, watcher, kind, versions);
  }

  #versionedStore(
    environment: WriteEnvironment,
    watcher: ObjectWatcher,
    kind: Kind,
    versions: ObjectVersions,
  ): GenericStore {
    const { resource } = environment;
    const { convert, schema } = this.#options;
    const decode = (object: CachedObject): KubernetesObject | Promise<KubernetesObject> => {
      const shown = versions.now(object);
      return shown ? environment.decode(shown) : versions.one(object).then(environment.decode);
    };
    const { group, version, resource: name } = resource;
    let generation = schema.generation;
    let newest = kind.versions!;
    const now = (): KindVersions => {
      if (generation === schema.generation) return newest;
      generation = schema.generation;
      newest = schema.findResource(group, version, name)?.customKind?.versions ?? newest;
      return newest;
    };
    return new VersionedStore(
      {
        ...environment,
        decode,
        encode: (object) => versions.encode(object),
        // Compat: Cluster API compares dry runs, and rolls out forever if they keep what conversion drops.
        dryObject: async (key, object) =>
          environment.dryObject(key, inStoredOrder(await versions.asStored(object))),
        hooks: customResourceHooks(resource, kind),
      },
      watcher,
      { kind, versions, watched: new ObjectVersions(resource, now, convert) },
    );
  }
}

/** Reviews and bindings are virtual resources and are not stored. */
function isStored(resource: ResourceTable): boolean {
  return resource.verbs.includes("get") && resource.storageVersionHash !== undefined;
}

/** Callers that name no version get the storage version, to avoid conversions. */
function isStorageVersion({ customKind }: ResourceTable): boolean {
  const versions = customKind?.versions;
  return versions !== undefined && versions.storedAs === versions.apiVersion;
}

/** Tracks managedFields for internal writes, in the version that the store's verbs work on. */
function fieldTracker(schema: SchemaRegistry, resource: ResourceTable): WriteEnvironment["trackFields"] {
  const { group, version } = resource.storage;
  const seen = resource.customKind ? resource : schema.findResourceOfKind(group, version, resource.kind);
  return (live, next, { manager, subresource, now }) => {
    if (manager === undefined) return;
    fieldTracking(schema, seen ?? resource, subresource).update(live, next, { manager, now });
  };
}

/** Whether two resources of one name belong to different CRDs. */
function isAnother(one: ResourceTable, other: ResourceTable): boolean {
  return one.namespaced !== other.namespaced || one.kind !== other.kind;
}
