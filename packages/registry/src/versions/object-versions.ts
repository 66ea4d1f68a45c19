/**
 * Converts stored custom resources to one served version: prunes and defaults them with the current schema,
 * and converts those stored in another version. That happens once for each object revision, synchronously
 * unless a conversion webhook is needed. An object written under the same schema is served as stored.
 */
import { internalError, type JsonObject, type KubernetesObject } from "@quorate/object";
import type { KindVersions, ResourceTable } from "@quorate/schema";
import type { CachedObject } from "../cache/cached-object.ts";
import { encodeStored, inStoredOrder } from "../cache/stored-bytes.ts";
import { DecodingPace } from "../decoding-pace.ts";
import { inBatches, PendingConversions } from "./conversion-batches.ts";
import { requireValidMetadata } from "./converted-metadata.ts";
import type { ConvertObjects } from "./object-converter.ts";

/** By kind, since a version's store and its watches each have their own `ObjectVersions`. */
const pendingByKind = new WeakMap<KindVersions, PendingConversions>();

function pendingOf(kind: KindVersions): PendingConversions {
  const pending = pendingByKind.get(kind) ?? new PendingConversions();
  pendingByKind.set(kind, pending);
  return pending;
}

function encodeSorted(object: KubernetesObject): Buffer {
  return encodeStored(inStoredOrder(object));
}

/** Prunes an object in place, by the schema of its own version. */
function pruned(kind: KindVersions, object: KubernetesObject): KubernetesObject {
  kind.find(object.apiVersion)?.refit(object as unknown as JsonObject, false);
  return object;
}

function needsWebhook({ storedAs, apiVersion, webhook }: KindVersions): boolean {
  return storedAs !== apiVersion && webhook !== undefined;
}

/** Does not decode the object: every watcher asks while the one call for a change is pending. */
function isReadByWebhook({ apiVersion, webhook }: KindVersions, object: CachedObject): boolean {
  return webhook !== undefined && object.valueAt("apiVersion") !== apiVersion;
}

/** One version's view of the stored objects. */
export class ObjectVersions {
  readonly #resource: ResourceTable;
  readonly #kind: () => KindVersions;
  readonly #convert: ConvertObjects | undefined;

  /** `kind` returns the version's current kind: a watch continues across changes of its CRD. */
  constructor(resource: ResourceTable, kind: () => KindVersions, convert: ConvertObjects | undefined) {
    this.#resource = resource;
    this.#kind = kind;
    this.#convert = convert;
  }

  /** The object in this version; undefined where a webhook has to be called first. */
  now(object: CachedObject): CachedObject | undefined {
    const kind = this.#kind();
    const shown = object.shownBy(kind);
    if (shown !== undefined) return shown;
    if (isReadByWebhook(kind, object)) return undefined;
    const json = object.decode() as unknown as JsonObject;
    const from = String(json.apiVersion);
    const isOther = from !== kind.apiVersion;
    const isFitted = (isOther ? kind.find(from) : kind)?.refit(json, true) ?? false;
    if (isOther) {
      json.apiVersion = kind.apiVersion;
      kind.refit(json, false);
    }
    return object.show(kind, isFitted || isOther ? json : undefined);
  }

  /** Whether `now` takes no work. */
  isCached(object: CachedObject): boolean {
    return object.shownBy(this.#kind()) !== undefined;
  }

  /** All of them in this version, if that takes no work. */
  cached(objects: readonly CachedObject[]): readonly CachedObject[] | undefined {
    const kind = this.#kind();
    const shown = objects.map((object) => object.shownBy(kind));
    return shown.every((object) => object !== undefined) ? shown : undefined;
  }

  async one(object: CachedObject): Promise<CachedObject> {
    return this.now(object) ?? (await this.all([object]))[0]!;
  }

  /** As `one`, but a conversion webhook is called even if its result for this revision is cached. */
  async anew(object: CachedObject): Promise<CachedObject> {
    const kind = this.#kind();
    const isConverted = object.shownBy(kind) !== object && isReadByWebhook(kind, object);
    return isConverted ? (await this.#probe([object]))[0]! : this.one(object);
  }

  /** All of them in this version, in slices where they are many. */
  async all(objects: readonly CachedObject[]): Promise<readonly CachedObject[]> {
    const kind = this.#kind();
    if (objects.every((object) => object.shownBy(kind) === object)) return objects;
    const shown: CachedObject[] = [];
    const waiting = new Set<CachedObject>();
    const pace = new DecodingPace();
    for (const object of objects) {
      const isNew = !this.isCached(object);
      const now = this.now(object);
      shown.push(now ?? object);
      if (now === undefined) waiting.add(object);
      const pause = isNew && pace.after(object);
      if (pause) await pause;
    }
    if (waiting.size === 0) return shown;
    const converted = await this.#byWebhook(waiting);
    return shown.map((object) => converted.get(object) ?? object);
  }

  /** The bytes to store of an object of this version, which is not changed. */
  encode(object: KubernetesObject): Buffer | Promise<Buffer> {
    const stored = this.asStored(object);
    return stored instanceof Promise ? stored.then(encodeSorted) : encodeSorted(stored);
  }

  /** An object of this version in the storage version, as a write stores it and a dry run would. */
  asStored(object: KubernetesObject): KubernetesObject | Promise<KubernetesObject> {
    const kind = this.#kind();
    if (needsWebhook(kind)) return this.convert(object, kind.storedAs).then((one) => pruned(kind, one));
    return kind.hasOtherVersions ? pruned(kind, { ...object, apiVersion: kind.storedAs }) : object;
  }

  /** Records that an object just written in this version needs no conversion. */
  written(object: CachedObject): Promise<CachedObject> | CachedObject {
    const kind = this.#kind();
    if (kind.storedAs === kind.apiVersion && !kind.addsToWritten)
      return object.shownBy(kind) ?? object.show(kind, undefined);
    return this.one(object);
  }

  /** Converts an object through the webhook, without pruning: in an apply, a null holds a field's place. */
  async convert(object: KubernetesObject, apiVersion: string): Promise<KubernetesObject> {
    const [converted] = await this.#converted([object], this.#kind(), apiVersion);
    return converted!;
  }

  /** Each of the objects in this version, by the stored one. */
  async #byWebhook(wanted: ReadonlySet<CachedObject>): Promise<ReadonlyMap<CachedObject, CachedObject>> {
    const converted = new Map<CachedObject, CachedObject>();
    await inBatches(wanted, async (batch) => {
      const missing: CachedObject[] = [];
      for (const object of batch) {
        // Another request may have converted it meanwhile, or the CRD has lost its webhook.
        const shown = this.now(object);
        if (shown === undefined) missing.push(object);
        else converted.set(object, shown);
      }
      const pairs = await pendingOf(this.#kind()).convert(missing, wanted, (some) => this.#probe(some));
      for (const [object, shown] of pairs) converted.set(object, shown);
    });
    return converted;
  }

  async #probe(objects: readonly CachedObject[]): Promise<readonly CachedObject[]> {
    const kind = this.#kind();
    const given = objects.map((object) => {
      const json = object.decode();
      kind.find(json.apiVersion)?.refit(json as unknown as JsonObject, true);
      return json;
    });
    const converted = await this.#converted(given, kind, kind.apiVersion);
    return converted.map((json, i) => {
      kind.refit(json as unknown as JsonObject, false);
      return objects[i]!.show(kind, json as unknown as JsonObject);
    });
  }

  async #converted(
    objects: readonly KubernetesObject[],
    kind: KindVersions,
    apiVersion: string,
  ): Promise<readonly KubernetesObject[]> {
    const { group, resource } = this.#resource;
    if (this.#convert === undefined) {
      throw internalError(
        `no conversion webhook is available to convert ${resource}.${group} to ${apiVersion}`,
      );
    }
    const request = { resource: `${resource}.${group}`, objects, apiVersion, webhook: kind.webhook! };
    const converted = await this.#convert(request);
    for (const [i, object] of objects.entries()) requireValidMetadata(object, converted[i]!);
    return converted;
  }
}
