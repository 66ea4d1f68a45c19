/** Reads and writes of controllers, as the API server's own user: get, create if absent, and update. */
import type { Clock } from "@quorate/base";
import { formatTime, type KubernetesObject, notFound, type ObjectMeta, StatusError } from "@quorate/object";
import type { ObjectStores, ResourceStore, StoredObject, WriteContext } from "@quorate/registry";
import type { SubresourceName } from "@quorate/schema";

/** The user in whose name the server writes. */
const SERVER_USER = "system:apiserver";

/** The field manager of the server's own objects; controllers that can run elsewhere use their own names. */
const SERVER_MANAGER = "kube-apiserver";

/** The context of a write by the server; managed fields name `manager`. */
export function serverContext(
  clock: Clock,
  namespace: string,
  subresource: SubresourceName = "",
  manager = SERVER_MANAGER,
): WriteContext {
  return {
    namespace,
    subresource,
    now: formatTime(clock.wallMs()),
    userName: SERVER_USER,
    userGroups: ["system:masters"],
    dryRun: false,
    manager,
  };
}

/** Whether `error` is a Status with this code. */
export function hasStatus(error: unknown, code: number): boolean {
  return error instanceof StatusError && error.status.code === code;
}

/** The store of a resource; undefined if no version of it is served, as after its CRD's deletion. */
export function findServedStore(
  stores: ObjectStores,
  group: string,
  resource: string,
): ResourceStore | undefined {
  try {
    return stores.store(group, resource);
  } catch (error) {
    if (hasStatus(error, 404)) return undefined;
    throw error;
  }
}

/** The object, or undefined if not found. `cached`: read from this member's watch cache, without waiting. */
export function findObject(
  store: ResourceStore,
  namespace: string,
  name: string,
  cached = false,
): Promise<StoredObject | undefined> {
  return unlessNotFound(store.get(namespace, name, cached ? { resourceVersion: "0" } : undefined));
}

/** As `findObject`, for callers that read only metadata: it never waits for a conversion webhook. */
export function findAsStored(
  store: ResourceStore,
  namespace: string,
  name: string,
  cached = false,
): Promise<StoredObject | undefined> {
  return unlessNotFound(store.get(namespace, name, { resourceVersion: cached ? "0" : "", asStored: true }));
}

async function unlessNotFound(get: Promise<StoredObject>): Promise<StoredObject | undefined> {
  try {
    return await get;
  } catch (error) {
    if (hasStatus(error, 404)) return undefined;
    throw error;
  }
}

/**
 * Throws a 404 unless a cluster-scoped object still exists with this uid. Safety: while a former leader waits
 * for a read, a namespace or CRD may be removed, created again and filled.
 */
export async function requireSameObject(store: ResourceStore, { name = "", uid }: ObjectMeta): Promise<void> {
  if ((await store.get("", name)).metadataValue("uid") !== uid) throw notFound(store.resource, name);
}

/** Creates the object; undefined if it already exists. */
export async function createIfAbsent(
  store: ResourceStore,
  clock: Clock,
  object: KubernetesObject,
  manager?: string,
): Promise<StoredObject | undefined> {
  const { namespace = "", name = "" } = object.metadata;
  if (await findObject(store, namespace, name, true)) return undefined;
  try {
    return await store.create(object, serverContext(clock, namespace, "", manager));
  } catch (error) {
    if (hasStatus(error, 409)) return undefined;
    throw error;
  }
}

class Untouched extends Error {}

/** An update of one object. */
export interface ObjectChange {
  readonly namespace: string;
  readonly name: string;
  /** Absent: whatever object has this name. */
  readonly uid?: string;
  readonly subresource?: SubresourceName;
  /** The field manager; absent: the server itself. */
  readonly manager?: string;
  /** Changes the object in place; false if there is nothing to change. */
  readonly change: (object: KubernetesObject) => boolean;
}

/** Updates an object and returns it; undefined if it is gone, has another uid, or needs no change. */
export async function changeObject(
  store: ResourceStore,
  clock: Clock,
  { namespace, name, uid, subresource, manager, change }: ObjectChange,
): Promise<StoredObject | undefined> {
  try {
    const { object } = await store.update(
      namespace,
      name,
      (current) => {
        if (!current || (uid !== undefined && current.metadata.uid !== uid)) throw new Untouched();
        if (!change(current)) throw new Untouched();
        return current;
      },
      serverContext(clock, namespace, subresource, manager),
    );
    return object;
  } catch (error) {
    if (error instanceof Untouched || hasStatus(error, 404)) return undefined;
    throw error;
  }
}
