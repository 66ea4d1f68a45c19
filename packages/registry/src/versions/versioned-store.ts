/** The store of one version of a custom resource: the generic verbs, on objects converted to this version. */
import type { Kind } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import { GenericStore } from "../generic-store.ts";
import type { ObjectWatcher } from "../object-watcher.ts";
import type {
  DeleteOptions,
  DeleteResult,
  ListOptions,
  ListResult,
  ObjectWatch,
  ReadPoint,
  ResourceStore,
  UpdateOptions,
  WatchOptions,
  WriteContext,
} from "../resource-store.ts";
import { shownPredicate } from "../selection.ts";
import type { StoredObject } from "../stored-object.ts";
import type { ChangeObject } from "../verbs/update-object.ts";
import type { WriteEnvironment } from "../verbs/write-environment.ts";
import type { ObjectVersions } from "./object-versions.ts";
import { VersionedWatch } from "./versioned-watch.ts";

/** The version that a store serves. */
interface Version {
  readonly kind: Kind;
  readonly versions: ObjectVersions;
  /** As `versions`, but tracks the current CRD, since watches outlive its changes. */
  readonly watched: ObjectVersions;
}

/** The verbs of one resource in one version. */
export class VersionedStore extends GenericStore {
  readonly convert?: ObjectVersions["convert"];
  readonly #kind: Kind;
  readonly #versions: ObjectVersions;
  readonly #watched: ObjectVersions;

  constructor(environment: WriteEnvironment, watcher: ObjectWatcher, { kind, versions, watched }: Version) {
    super(environment, watcher);
    this.#kind = kind;
    this.#versions = versions;
    this.#watched = watched;
    if (kind.versions?.webhook !== undefined) this.convert = (object, to) => versions.convert(object, to);
  }

  override async get(namespace: string, name: string, point?: ReadPoint): Promise<StoredObject> {
    const object = (await super.get(namespace, name, point)) as CachedObject;
    if (point?.asStored) return object;
    // Compat: kube-apiserver serves only a get with a resourceVersion from its cache of converted objects.
    return point?.resourceVersion ? this.#versions.one(object) : this.#versions.anew(object);
  }

  override async list(options: ListOptions): Promise<ListResult> {
    const result = await super.list(options);
    return options.asStored ? result : this.#listed(result);
  }

  override async watch(options: WatchOptions): Promise<ObjectWatch> {
    if (options.asStored) return super.watch(options);
    const selects = shownPredicate(this.#kind, options.fieldSelector);
    return new VersionedWatch(await super.watch(options), this.#watched, selects);
  }

  override async create(
    object: Parameters<ResourceStore["create"]>[0],
    context: WriteContext,
  ): Promise<StoredObject> {
    return this.#versions.written((await super.create(object, context)) as CachedObject);
  }

  override async update(
    namespace: string,
    name: string,
    change: ChangeObject,
    context: WriteContext,
    options: UpdateOptions = {},
  ): Promise<{ readonly object: StoredObject; readonly created: boolean }> {
    const { object, created } = await super.update(namespace, name, change, context, options);
    // A Scale changes an object that is not decoded again, so the result is not yet pruned or defaulted.
    if (context.subresource === "scale")
      return { object: await this.#versions.one(object as CachedObject), created };
    return { object: await this.#versions.written(object as CachedObject), created };
  }

  override async delete(
    namespace: string,
    name: string,
    options: DeleteOptions,
    context: WriteContext,
  ): Promise<DeleteResult> {
    if (options.ignoreReadErrors) return super.delete(namespace, name, options, context);
    // A deletion begins with such a get, and fails while the conversion webhook does.
    if (this.convert !== undefined) await this.get(namespace, name);
    const { object, deleted, uid } = await super.delete(namespace, name, options, context);
    return { object: await this.#versions.one(object as CachedObject), deleted, uid };
  }

  override async deleteCollection(
    list: ListOptions,
    options: DeleteOptions,
    context: WriteContext,
  ): Promise<ListResult> {
    return this.#listed(await super.deleteCollection(list, options, context));
  }

  async #listed(result: ListResult): Promise<ListResult> {
    return { ...result, items: await this.#versions.all(result.items as readonly CachedObject[]) };
  }
}
