/**
 * An informer for one resource: updated by a watch and by the controller's own writes, which it must not
 * repeat because the watch lags.
 */
import type { Log } from "@quorate/base";
import { type ApiClient, ApiError, Reflector, STRATEGIC_PATCH } from "@quorate/client";
import { type KubernetesObject, objectsIn, stringIn } from "@quorate/object";

/** Which resource: the path of its group version, and its plural. */
export interface CachedResource {
  readonly prefix: string;
  readonly resource: string;
}

/** Called with every object that was changed or deleted. */
export type ChangeListener = (object: KubernetesObject) => void;

/** Changes are merged where both sides may write. */
const MERGE_PATCH = "application/merge-patch+json";

/** The uid of the object's controller; "" where it has none. */
function controllerUid({ metadata }: KubernetesObject): string {
  return metadata.ownerReferences?.find((owner) => owner.controller)?.uid ?? "";
}

/** `namespace/name`. */
export function keyOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ""}/${metadata.name}`;
}

/** Watches and caches all namespaces from construction until `stop`. */
export class ObjectCache {
  readonly #api: ApiClient;
  readonly #of: CachedResource;
  readonly #followed: Reflector;
  readonly #objects = new Map<string, KubernetesObject>();
  readonly #byOwner = new Map<string, Set<string>>();
  readonly #listeners: ChangeListener[] = [];

  constructor(api: ApiClient, of: CachedResource, log: Log) {
    this.#api = api;
    this.#of = of;
    this.#followed = new Reflector(
      { api, log, path: `${of.prefix}/${of.resource}` },
      { seen: (object) => this.#learn(object), gone: (uid) => this.#forget(uid) },
    );
  }

  onChange(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  /** Must not be changed. */
  all(): Iterable<KubernetesObject> {
    return this.#objects.values();
  }

  find(key: string): KubernetesObject | undefined {
    for (const object of this.#objects.values()) if (keyOf(object) === key) return object;
    return undefined;
  }

  findByUid(uid: string): KubernetesObject | undefined {
    return this.#objects.get(uid);
  }

  inNamespace(namespace: string | undefined): KubernetesObject[] {
    return [...this.#objects.values()].filter(({ metadata }) => metadata.namespace === namespace);
  }

  /** Those that the object of this uid controls. */
  ownedBy(uid: string): KubernetesObject[] {
    return [...(this.#byOwner.get(uid) ?? [])].map((one) => this.#objects.get(one)!);
  }

  /** Records the result of a write made elsewhere, until the watch delivers it. */
  expect(object: KubernetesObject): void {
    if (this.#objects.has(object.metadata.uid!)) this.#learn(object);
  }

  async create(object: KubernetesObject): Promise<KubernetesObject> {
    const created = await this.#api.call("POST", this.#listPath(object), object);
    this.#learn(created);
    return created;
  }

  /** A merge patch with a uid precondition. */
  async patch(object: KubernetesObject, change: Record<string, unknown>): Promise<void> {
    const { uid } = object.metadata;
    const metadata = { ...(change["metadata"] as object | undefined), uid };
    this.#learn(await this.#api.call("PATCH", this.#path(object), { ...change, metadata }, MERGE_PATCH));
  }

  /** Lists of conditions are merged by type. A `resourceVersion` is a precondition. */
  async patchStatus(object: KubernetesObject, status: object, resourceVersion?: string): Promise<void> {
    const body = { metadata: { uid: object.metadata.uid, resourceVersion }, status };
    this.#learn(await this.#api.call("PATCH", `${this.#path(object)}/status`, body, STRATEGIC_PATCH));
  }

  /** Does nothing if it is gone already. */
  async delete(object: KubernetesObject): Promise<void> {
    const { uid } = object.metadata;
    const body = { preconditions: { uid }, propagationPolicy: "Background" };
    try {
      const left = await this.#api.call("DELETE", this.#path(object), body);
      if (left.metadata.uid === uid && left.metadata.deletionTimestamp !== undefined) this.#learn(left);
      else this.#forget(uid!);
    } catch (error) {
      if (!(error instanceof ApiError) || (error.code !== 404 && error.code !== 409)) throw error;
    }
  }

  stop(): void {
    this.#followed.stop();
  }

  #listPath({ metadata }: KubernetesObject): string {
    const { prefix, resource } = this.#of;
    return metadata.namespace
      ? `${prefix}/namespaces/${metadata.namespace}/${resource}`
      : `${prefix}/${resource}`;
  }

  #path(object: KubernetesObject): string {
    return `${this.#listPath(object)}/${object.metadata.name}`;
  }

  #learn(object: KubernetesObject): void {
    const uid = object.metadata.uid!;
    const known = this.#objects.get(uid);
    if (known !== undefined && revisionOf(known) > revisionOf(object)) return;
    this.#objects.set(uid, object);
    const owner = controllerUid(object);
    if (known !== undefined && controllerUid(known) !== owner) this.#disown(known);
    if (owner !== "") {
      const owned = this.#byOwner.get(owner) ?? new Set();
      owned.add(uid);
      this.#byOwner.set(owner, owned);
    }
    for (const listener of this.#listeners) listener(object);
  }

  #forget(uid: string): void {
    const known = this.#objects.get(uid);
    if (known === undefined) return;
    this.#objects.delete(uid);
    this.#disown(known);
    for (const listener of this.#listeners) listener(known);
  }

  #disown(object: KubernetesObject): void {
    const owner = controllerUid(object);
    const owned = this.#byOwner.get(owner);
    owned?.delete(object.metadata.uid!);
    if (owned?.size === 0) this.#byOwner.delete(owner);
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
