/**
 * The objects of one request in the versions that webhooks and policies match. What a plugin gets is in the
 * storage version; a rule that names another version of the resource sees it in that one, and what it changes
 * there is converted back.
 */
import {
  cloneJson,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEqual,
  type KubernetesObject,
  setOwn,
} from "@quorate/object";
import type { ConvertObjects } from "@quorate/registry";
import { apiVersionOf, type Kind, type SchemaRegistry } from "@quorate/schema";
import type { AdmissionRequest } from "./admission.ts";
import type { MatchedResource } from "./matching/match-criteria.ts";

/** Converts between versions of any kind. Custom resources may need their conversion webhook. */
export class ObjectConversion {
  readonly schema: SchemaRegistry;
  readonly #convert: ConvertObjects | undefined;

  /** Without `convert`, custom resources with a conversion webhook differ in their apiVersion alone. */
  constructor(schema: SchemaRegistry, convert?: ConvertObjects) {
    this.schema = schema;
    this.#convert = convert;
  }

  /**
   * The object in the version of `resource`: the same object where it has that version, or where it is of
   * another kind (Scale, PodExecOptions), which has but one. It is not changed.
   */
  to(
    object: KubernetesObject,
    resource: MatchedResource["resource"],
  ): KubernetesObject | Promise<KubernetesObject> {
    const apiVersion = apiVersionOf(resource.group, resource.version);
    if (object.kind !== resource.kind || object.apiVersion === apiVersion) return object;
    const kind = this.schema.kindOf(resource);
    if (kind.versions === undefined) return kind.fromStorage(object);
    const { webhook } = kind.versions;
    if (webhook === undefined || this.#convert === undefined) return { ...object, apiVersion };
    const name = `${resource.resource}.${resource.group}`;
    return this.#convert({ resource: name, objects: [object], apiVersion, webhook }).then((all) => all[0]!);
  }
}

/** One per request and plugin; converts an object once for each version. */
export class RequestObjects {
  readonly #request: AdmissionRequest;
  readonly #conversion: ObjectConversion;
  #objects: Map<string, KubernetesObject | Promise<KubernetesObject>> | undefined;
  #oldObjects: Map<string, KubernetesObject | Promise<KubernetesObject>> | undefined;

  constructor(request: AdmissionRequest, conversion: ObjectConversion) {
    this.#request = request;
    this.#conversion = conversion;
  }

  /** The object as it is now; undefined for a deletion. Must not be changed: see `replace`. */
  object(as: MatchedResource): KubernetesObject | undefined | Promise<KubernetesObject> {
    const { object } = this.#request;
    if (object === undefined) return undefined;
    this.#objects ??= new Map();
    return this.#in(as, object, this.#objects);
  }

  /** The object as it was before; undefined for a create. Must not be changed. */
  oldObject(as: MatchedResource): KubernetesObject | undefined | Promise<KubernetesObject> {
    const { oldObject } = this.#request;
    if (oldObject === undefined) return undefined;
    this.#oldObjects ??= new Map();
    return this.#in(as, oldObject, this.#oldObjects);
  }

  /**
   * Replaces the object with a mutated one in the matched version, which is pruned, defaulted and converted
   * back. Returns whether that counts as a change. Throws DecodeError where a value has the wrong type; then
   * nothing is changed. `now` is RFC 3339; `changed` may be changed and shared.
   */
  async replace(as: MatchedResource, changed: JsonObject, now: string): Promise<boolean> {
    const { object } = this.#request;
    if (object === undefined) return false;
    const { checked } = this.#check(as, changed, object);
    const isChanged = isOwnedSince(object, now) || !jsonEqual(checked, await this.object(as));
    await this.#adopt(as, checked, object, now);
    return isChanged;
  }

  /**
   * As `replace`, but throws where a built-in kind has unknown fields; custom resources are pruned.
   * Deviation: kube-apiserver responds with a 500.
   */
  async replaceStrictly(as: MatchedResource, changed: JsonObject, now: string): Promise<void> {
    const { object } = this.#request;
    if (object === undefined) return;
    const { checked, unknownFields } = this.#check(as, changed, object);
    if (unknownFields.length > 0 && this.kindOf(as).versions === undefined) {
      const reported = unknownFields.map((field) => `unknown field "${field}"`).join(", ");
      throw new Error(`strict decoding error: ${reported}`);
    }
    await this.#adopt(as, checked, object, now);
  }

  /** The kind of the object in the matched version. */
  kindOf({ kind, resource }: MatchedResource): Kind {
    return this.#conversion.schema.kindOf(kind.kind === resource.kind ? resource : kind);
  }

  #check(as: MatchedResource, changed: JsonObject, { apiVersion }: KubernetesObject) {
    const kind = this.kindOf(as);
    const storedAs = kind.versions?.storedAs;
    // Safety: a custom resource may hold fields that only another version has. The store prunes it.
    const spansVersions =
      storedAs !== undefined && (changed.apiVersion !== storedAs || apiVersion !== storedAs);
    const { object: checked, unknownFields } = kind.check(spansVersions ? cloneJson(changed) : changed);
    if (spansVersions) restorePruned(checked, { ...changed, metadata: null });
    return { checked, unknownFields };
  }

  async #adopt(
    as: MatchedResource,
    checked: JsonObject,
    object: KubernetesObject,
    now: string,
  ): Promise<void> {
    this.kindOf(as).applyDefaults(checked, { now });
    const own = await this.#turnedBack(checked as unknown as KubernetesObject, object);
    this.#objects = undefined;
    become(object, own);
  }

  #turnedBack(
    next: KubernetesObject,
    { apiVersion }: KubernetesObject,
  ): KubernetesObject | Promise<KubernetesObject> {
    if (next.apiVersion === apiVersion) return next;
    const { schema } = this.#conversion;
    const { resource } = this.#request;
    const stored = schema.kindOf(resource);
    if (stored.versions === undefined) return stored.toStorage(next);
    return this.#conversion.to(next, resource);
  }

  #in(
    { resource }: MatchedResource,
    object: KubernetesObject,
    known: Map<string, KubernetesObject | Promise<KubernetesObject>>,
  ): KubernetesObject | Promise<KubernetesObject> {
    const version = `${resource.group}/${resource.version}`;
    let converted = known.get(version);
    if (converted === undefined) {
      converted = this.#conversion.to(object, resource);
      known.set(version, converted);
    }
    return converted;
  }
}

/**
 * Compat: kube-apiserver compares times of managed fields to the nanosecond, and reads them back by the
 * second: an entry added by this request always differs.
 */
function isOwnedSince({ metadata }: KubernetesObject, now: string): boolean {
  return metadata?.managedFields?.some(({ time }) => time === now) ?? false;
}

/** Gives `pruned` copies of the fields of `whole` that it lacks, except nulls. */
function restorePruned(pruned: JsonValue | undefined, whole: JsonValue | undefined): void {
  if (Array.isArray(pruned) && Array.isArray(whole)) {
    for (const [index, item] of whole.entries()) restorePruned(pruned[index], item);
  } else if (isObject(pruned) && isObject(whole)) {
    for (const [key, value] of Object.entries(whole)) {
      if (Object.hasOwn(pruned, key)) restorePruned(pruned[key], value);
      else if (value !== null && value !== undefined) setOwn(pruned, key, cloneJson(value));
    }
  }
}

/** Makes `object` what `next` is, in place: the caller of the plugins holds on to it. */
function become(object: KubernetesObject, next: KubernetesObject): void {
  for (const key of Object.keys(object)) if (!Object.hasOwn(next, key)) delete object[key];
  for (const key of Object.keys(next)) setOwn(object as JsonObject, key, next[key] as JsonValue);
}
