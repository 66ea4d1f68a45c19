/**
 * How admission plugins read other objects: from the cache, and from the store on a miss (the cache may lag
 * by a moment). A missing object is `undefined`, never an error.
 */
import { checkPathSegment, type KubernetesObject, StatusError } from "@quorate/object";
import type { CachedObjects, ObjectStores } from "./resource-store.ts";
import type { StoredObject } from "./stored-object.ts";

const FROM_CACHE = { resourceVersion: "0" } as const;

/** Reads for plugins. Results are shared unless a method says otherwise. */
export class ObjectLookup {
  readonly #stores: ObjectStores;

  constructor(stores: ObjectStores) {
    this.#stores = stores;
  }

  /** A built-in resource's cache, for synchronous reads; undefined until it has loaded. */
  cached(group: string, resource: string): CachedObjects | undefined {
    return this.#stores.store(group, resource).cached;
  }

  /** The object as stored; shared, not to be changed. */
  async find(
    group: string,
    resource: string,
    namespace: string,
    name: string,
  ): Promise<StoredObject | undefined> {
    return (
      (await this.findCached(group, resource, namespace, name)) ??
      (await this.findLatest(group, resource, namespace, name))
    );
  }

  /** As of every acknowledged write: for decisions for which kube-apiserver reads the store. */
  findLatest(
    group: string,
    resource: string,
    namespace: string,
    name: string,
  ): Promise<StoredObject | undefined> {
    if (isImpossible(name)) return Promise.resolve(undefined);
    return absentToUndefined(this.#stores.store(group, resource).get(namespace, name));
  }

  /** Reads from the cache only. */
  findCached(
    group: string,
    resource: string,
    namespace: string,
    name: string,
  ): Promise<StoredObject | undefined> {
    if (isImpossible(name)) return Promise.resolve(undefined);
    return absentToUndefined(this.#stores.store(group, resource).get(namespace, name, FROM_CACHE));
  }

  /** All objects of a cluster-scoped resource, or of one namespace, decoded. */
  async list(group: string, resource: string, namespace = ""): Promise<KubernetesObject[]> {
    return (await this.listStored(group, resource, namespace)).map((item) => item.decode());
  }

  /** As `list`, but undecoded: for large results. */
  async listStored(group: string, resource: string, namespace = ""): Promise<readonly StoredObject[]> {
    const store = this.#stores.store(group, resource);
    if (store.cached?.countIn(namespace) === 0) return [];
    const { items } = await store.list({ namespace, resourceVersion: "0" });
    return items;
  }
}

/** Names come from fields that are not validated yet; a store would reject such a one with a 400. */
function isImpossible(name: string): boolean {
  return name === "" || checkPathSegment(name).length > 0;
}

async function absentToUndefined(found: Promise<StoredObject>): Promise<StoredObject | undefined> {
  try {
    return await found;
  } catch (error) {
    if (error instanceof StatusError && error.status.code === 404) return undefined;
    throw error;
  }
}
