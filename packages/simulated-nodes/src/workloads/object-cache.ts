/**
 * An informer for one resource: updated by a watch and by the controller's own writes, which it must not
 * repeat because the watch lags.
 */
import type { Log } from "@quorate/base";
import { type ApiClient, ApiError, Reflector, STRATEGIC_PATCH } from "@quorate/client";
import { type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import { EventWriter } from "../pods/event-writer.ts";

/** Which resource: the path of its group version, and its plural. */
export interface CachedResource {
  readonly prefix: string;
  readonly resource: string;
}

/** Called with every object that was changed or deleted, and with its state before a change. */
export type ChangeListener = (object: KubernetesObject, before?: KubernetesObject) => void;

/** Changes are merged where both sides may write. */
const MERGE_PATCH = "application/merge-patch+json";

/** The uid of the object's controller; "" where it has none. */
export function controllerUid({ metadata }: KubernetesObject): string {
  return metadata.ownerReferences?.find((owner) => owner.controller)?.uid ?? "";
}

/** Objects without a controller are indexed by their namespace. */
function ownerKeyOf(object: KubernetesObject): string {
  return controllerUid(object) || `${object.metadata.namespace}/`;
}

/** `namespace/name`. */
export function keyOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ""}/${metadata.name}`;
}

/** Uids by a key that is derived from the object. */
class UidIndex {
  readonly #keyOf: (object: KubernetesObject) => string;
  readonly #uids = new Map<string, Set<string>>();

  constructor(keyOf: (object: KubernetesObject) => string) {
    this.#keyOf = keyOf;
  }

  get(key: string): Iterable<string> {
    return this.#uids.get(key) ?? [];
  }

  count(key: string): number {
    return this.#uids.get(key)?.size ?? 0;
  }

  set(object: KubernetesObject, before: KubernetesObject | undefined): void {
    const key = this.#keyOf(object);
    if (before !== undefined && this.#keyOf(before) !== key) this.delete(before);
    this.#uids.set(key, (this.#uids.get(key) ?? new Set<string>()).add(object.metadata.uid!));
  }

  delete(object: KubernetesObject): void {
    const key = this.#keyOf(object);
    const uids = this.#uids.get(key);
    uids?.delete(object.metadata.uid!);
    if (uids?.size === 0) this.#uids.delete(key);
  }
}

/** What all views of one cache share. */
interface CacheState {
  readonly of: CachedResource;
  readonly objects: Map<string, KubernetesObject>;
  /** A name has two uids while the watch has yet to report the deletion of the former object. */
  readonly indexes: Readonly<Record<"key" | "namespace" | "owner", UidIndex>>;
  /** These and those of `indexBy`. */
  readonly allIndexes: UidIndex[];
  readonly listeners: ChangeListener[];
  /** Resolves once the first list is in the cache. */
  synced?: Promise<void>;
  reflector?: Reflector;
}

/** The objects of one resource in all namespaces, and one controller's writes to them. */
export class ObjectCache {
  readonly #api: ApiClient;
  readonly #component: string;
  readonly #state: CacheState;
  readonly #peers: readonly ObjectCache[];

  private constructor(api: ApiClient, component: string, state: CacheState, peers: readonly ObjectCache[]) {
    this.#peers = peers;
    this.#api = api;
    this.#component = component;
    this.#state = state;
  }

  /** Watches until `stop`. */
  static watch(api: ApiClient, of: CachedResource, log: Log): ObjectCache {
    const indexes = {
      key: new UidIndex(keyOf),
      namespace: new UidIndex(({ metadata }) => metadata.namespace ?? ""),
      owner: new UidIndex(ownerKeyOf),
    };
    const state: CacheState = {
      of,
      objects: new Map(),
      indexes,
      allIndexes: Object.values(indexes),
      listeners: [],
    };
    const cache = new ObjectCache(api, "", state, []);
    state.synced = new Promise((listed) => {
      state.reflector = new Reflector(
        { api, log, path: `${of.prefix}/${of.resource}` },
        { seen: (object) => cache.#learn(object), gone: (uid) => cache.#forget(uid), listed },
      );
    });
    return cache;
  }

  /** The same objects and listeners for another controller; `peers` are all caches that it reads. */
  writingAs(api: ApiClient, component: string, peers: readonly ObjectCache[]): ObjectCache {
    return new ObjectCache(api, component, this.#state, peers);
  }

  /**
   * Reports all objects, then every change. Safety: it begins once all caches of the controller have synced;
   * one that knew an owner but not yet its pods would create them again.
   */
  onChange(listener: ChangeListener): void {
    void Promise.all(this.#peers.map((peer) => peer.#state.synced)).then(() => {
      this.#state.listeners.push(listener);
      for (const object of [...this.all()]) listener(object);
    });
  }

  /** Must not be changed. */
  all(): Iterable<KubernetesObject> {
    return this.#state.objects.values();
  }

  find(key: string): KubernetesObject | undefined {
    return this.#indexed(this.#state.indexes.key, key)[0];
  }

  findByUid(uid: string): KubernetesObject | undefined {
    return this.#state.objects.get(uid);
  }

  inNamespace(namespace: string | undefined): KubernetesObject[] {
    return this.#indexed(this.#state.indexes.namespace, namespace ?? "");
  }

  countIn(namespace: string | undefined): number {
    return this.#state.indexes.namespace.count(namespace ?? "");
  }

  /** Those that the object of this uid controls. */
  ownedBy(uid: string): KubernetesObject[] {
    return this.#indexed(this.#state.indexes.owner, uid);
  }

  /** Those of a namespace that have no controller. */
  uncontrolledIn(namespace: string | undefined): KubernetesObject[] {
    return this.ownedBy(`${namespace}/`);
  }

  /** Adds an index for as long as the cache lives; the result finds the objects of one of its keys. */
  indexBy(keyOfObject: (object: KubernetesObject) => string): (key: string) => KubernetesObject[] {
    const index = new UidIndex(keyOfObject);
    for (const object of this.all()) index.set(object, undefined);
    this.#state.allIndexes.push(index);
    return (key) => this.#indexed(index, key);
  }

  /** Records the result of a write until the watch delivers it, unless the watch has reported a deletion. */
  expect(object: KubernetesObject): void {
    if (this.#state.objects.has(object.metadata.uid!)) this.#learn(object);
  }

  /** If the server rejects a dependent, as for a quota, its controlling owner gets a FailedCreate event. */
  async create(object: KubernetesObject): Promise<KubernetesObject> {
    try {
      const created = await this.#api.call("POST", this.#listPath(object), object);
      this.#learn(created);
      return created;
    } catch (error) {
      const { namespace, ownerReferences } = object.metadata;
      const owner = ownerReferences?.find((one) => one.controller);
      if (owner !== undefined && isRejection(error)) {
        const { kind, apiVersion, name, uid } = owner;
        const events = new EventWriter(this.#api, { component: this.#component }, kind, apiVersion);
        const involved = { metadata: { namespace, name, uid } } as KubernetesObject;
        events.writeOnce(involved, "FailedCreate", `Error creating: ${error.message}`);
      }
      throw error;
    }
  }

  /** Sets annotations through the status subresource, which leaves the generation as it is. */
  async annotate(object: KubernetesObject, annotations: Record<string, string>): Promise<void> {
    const body = { metadata: { uid: object.metadata.uid, annotations } };
    this.expect(await this.#api.call("PATCH", `${this.#path(object)}/status`, body, MERGE_PATCH));
  }

  /** A merge patch with a uid precondition. */
  async patch(object: KubernetesObject, change: Record<string, unknown>): Promise<void> {
    const { uid } = object.metadata;
    const metadata = { ...(change["metadata"] as object | undefined), uid };
    this.expect(await this.#api.call("PATCH", this.#path(object), { ...change, metadata }, MERGE_PATCH));
  }

  /** Adds or removes one owner reference, by a strategic merge patch. Does nothing if the object is gone. */
  async patchOwner(object: KubernetesObject, reference: object): Promise<void> {
    const body = { metadata: { uid: object.metadata.uid, ownerReferences: [reference] } };
    try {
      this.expect(await this.#api.call("PATCH", this.#path(object), body, STRATEGIC_PATCH));
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 404) throw error;
    }
  }

  /** Reads the object from the API server, past the cache. */
  getLive(object: KubernetesObject): Promise<KubernetesObject> {
    return this.#api.call("GET", this.#path(object));
  }

  /** Lists of conditions are merged by type. A `resourceVersion` is a precondition. */
  async patchStatus(object: KubernetesObject, status: object, resourceVersion?: string): Promise<void> {
    const body = { metadata: { uid: object.metadata.uid, resourceVersion }, status };
    this.expect(await this.#api.call("PATCH", `${this.#path(object)}/status`, body, STRATEGIC_PATCH));
  }

  /** Does nothing if it is gone already. */
  async delete(object: KubernetesObject): Promise<void> {
    const { uid } = object.metadata;
    const body = { preconditions: { uid }, propagationPolicy: "Background" };
    try {
      const left = await this.#api.call("DELETE", this.#path(object), body);
      if (left.metadata.uid === uid && left.metadata.deletionTimestamp !== undefined) this.expect(left);
      else this.#forget(uid!);
    } catch (error) {
      if (!(error instanceof ApiError) || (error.code !== 404 && error.code !== 409)) throw error;
    }
  }

  stop(): void {
    this.#state.reflector?.stop();
  }

  #listPath({ metadata }: KubernetesObject): string {
    const { prefix, resource } = this.#state.of;
    return metadata.namespace
      ? `${prefix}/namespaces/${metadata.namespace}/${resource}`
      : `${prefix}/${resource}`;
  }

  #path(object: KubernetesObject): string {
    return `${this.#listPath(object)}/${object.metadata.name}`;
  }

  #learn(object: KubernetesObject): void {
    const uid = object.metadata.uid!;
    const known = this.#state.objects.get(uid);
    if (known !== undefined && revisionOf(known) > revisionOf(object)) return;
    this.#state.objects.set(uid, object);
    for (const index of this.#state.allIndexes) index.set(object, known);
    for (const listener of this.#state.listeners) listener(object, known);
  }

  #forget(uid: string): void {
    const known = this.#state.objects.get(uid);
    if (known === undefined) return;
    this.#state.objects.delete(uid);
    for (const index of this.#state.allIndexes) index.delete(known);
    for (const listener of this.#state.listeners) listener(known);
  }

  #indexed(index: UidIndex, key: string): KubernetesObject[] {
    return Array.from(index.get(key), (uid) => this.#state.objects.get(uid)!);
  }
}

function revisionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

/** Whether a condition of the object is `True`. */
export function hasCondition({ status }: KubernetesObject, type: string): boolean {
  return objectsIn(status, "conditions").some(
    (one) => stringIn(one, "type") === type && stringIn(one, "status") === "True",
  );
}

/** Whether validation or admission rejected a write. A terminating namespace does not count. */
export function isRejection(error: unknown): error is ApiError {
  if (!(error instanceof ApiError) || error.message.includes("because it is being terminated")) return false;
  return [400, 403, 422, 500].includes(error.code);
}
