/**
 * Field tracking (managedFields) for updates and server-side apply of a resource or subresource, in the
 * request's version. Package object has the algorithm; this supplies the kind.
 */
import {
  type Application,
  applyConfiguration,
  badRequest,
  cloneObject,
  configurationError,
  conflictError,
  containsField,
  type FieldOwner,
  type GroupVersionKind,
  type IgnoredFields,
  ItemError,
  isReset,
  type JsonObject,
  jsonEqual,
  KUBECTL,
  type KubernetesObject,
  lastAppliedFields,
  lastOfEachOwner,
  type ManagedFieldsEntry,
  type MergeType,
  type MergeVersion,
  type Ownership,
  readOwnership,
  runSteps,
  type Steps,
  trackUpdate,
  UNOWNED,
  withLastApplied,
} from "@quorate/object";
import { DecodeError } from "../decode/decode-error.ts";
import type { ResourceTable } from "../kind.ts";
import { apiVersionOf, parseApiVersion, type SchemaRegistry } from "../schema-registry.ts";
import type { Kind } from "../served-kind.ts";
import { ignoredFields, systemFields } from "./ignored-fields.ts";

const BEFORE_FIRST_APPLY = "before-first-apply";
const UNKNOWN = "unknown";

/** The field manager and the time of a write. */
export interface FieldWriter {
  /** "" is an unknown manager. */
  readonly manager: string;
  /** RFC 3339, whole seconds. */
  readonly now: string;
}

const known = new WeakMap<ResourceTable, Map<string, FieldTracking>>();

/** The managed fields of a resource (`subresource` "") or of of a subresource; cached. */
export function fieldTracking(
  schema: SchemaRegistry,
  resource: ResourceTable,
  subresource: string,
): FieldTracking {
  let parts = known.get(resource);
  if (parts === undefined) {
    parts = new Map();
    known.set(resource, parts);
  }
  let tracking = parts.get(subresource);
  if (tracking === undefined) {
    const keeps = schema.gates.hasChange("ManagedFieldsKeptOnFailure");
    tracking = new FieldTracking(new KindVersion(schema, resource, subresource), subresource, keeps);
    parts.set(subresource, tracking);
  }
  return tracking;
}

/** A version that can produce an empty object. */
export interface TrackedVersion extends MergeVersion {
  blank(): JsonObject;
  /** See KindStrategy. */
  settle?(object: KubernetesObject): void;
}

/** The managed fields of the Scale that objects of a resource show; it has no other version. */
export function scaleTracking(schema: SchemaRegistry): FieldTracking {
  let tracking = scales.get(schema);
  if (tracking === undefined) {
    const kind = schema.kindOf(SCALE);
    const apiVersion = apiVersionOf(SCALE.group, SCALE.version);
    const version: TrackedVersion = {
      apiVersion,
      type: kind.mergeType,
      ignored: systemFields(),
      convert: (object) => object,
      other: () => undefined,
      blank: () => kind.check({ kind: SCALE.kind, apiVersion }).object,
    };
    tracking = new FieldTracking(version, "scale");
    scales.set(schema, tracking);
  }
  return tracking;
}

const SCALE: GroupVersionKind = { group: "autoscaling", version: "v1", kind: "Scale" };
const scales = new WeakMap<SchemaRegistry, FieldTracking>();

/** All objects are in the version of the resource. */
export class FieldTracking {
  readonly #version: TrackedVersion;
  readonly #subresource: string;
  readonly #keepsOnFailure: boolean;
  #blank: JsonObject | undefined;

  /** `keepsOnFailure`: an update that can't be tracked keeps the managed fields, or else wipes them. */
  constructor(version: TrackedVersion, subresource: string, keepsOnFailure = true) {
    this.#keepsOnFailure = keepsOnFailure;
    this.#version = version;
    this.#subresource = subresource;
  }

  /** The kind as this writes it, for managers of other versions. */
  get version(): TrackedVersion {
    return this.#version;
  }

  /**
   * Sets the managed fields of `next`, which the writer has made of `live` (undefined: it is new). `live` is
   * not changed, and nothing else of `next` is.
   */
  update(live: KubernetesObject | undefined, next: KubernetesObject, writer: FieldWriter): void {
    runSteps(this.updateSteps(live, next, writer));
  }

  /** `update`, for an object that is too large for one turn of the event loop. */
  *updateSteps(
    live: KubernetesObject | undefined,
    next: KubernetesObject,
    { manager, now }: FieldWriter,
  ): Steps<void> {
    this.#version.settle?.(next);
    const stored = live?.metadata.managedFields;
    const ownership = this.#ownershipBefore(stored, next.metadata.managedFields);
    // An object stored without managed fields gets none until the first apply.
    if (ownership === UNOWNED && live !== undefined) {
      delete next.metadata.managedFields;
      return;
    }
    const before = (live as JsonObject | undefined) ?? this.#blankObject;
    const owner = this.#owner(manager, "Update");
    try {
      const after = next as unknown as JsonObject;
      yield;
      setManagedFields(next, yield* trackUpdate(before, after, ownership, this.#version, owner, now));
    } catch (error) {
      if (!(error instanceof ItemError)) throw error;
      setManagedFields(next, this.#keepsOnFailure ? stored : undefined);
    }
  }

  /**
   * The live object with the configuration applied, and its managed fields; `live` itself where nothing has
   * changed. The result is neither checked nor has it defaults; that of a built-in kind may share parts with
   * both. Throws a 409 that names the conflicting managers, a 400 where the configuration does not fit its
   * kind.
   */
  apply(
    live: KubernetesObject | undefined,
    config: JsonObject,
    writer: FieldWriter,
    force: boolean,
  ): KubernetesObject {
    return runSteps(this.applySteps(live, config, writer, force));
  }

  /** `apply`, likewise. */
  *applySteps(
    live: KubernetesObject | undefined,
    config: JsonObject,
    { manager, now }: FieldWriter,
    force: boolean,
  ): Steps<KubernetesObject> {
    const version = this.#version;
    this.#requireFitting(config);
    yield;
    const object = (live as JsonObject | undefined) ?? this.#blankObject;
    const owner = this.#owner(manager, "Apply");
    let ownership = readOwnership(live?.metadata.managedFields);
    if (ownership === undefined)
      throw badRequest("the object's managed fields can't be read: reset them with [{}]");
    try {
      if (ownership === UNOWNED && live !== undefined) {
        const before = this.#owner(BEFORE_FIRST_APPLY, "Update");
        ownership = yield* trackUpdate(this.#blankObject, object, ownership, version, before, now);
      }
      const application = { live: object, config, ownership, version, owner, now, force };
      yield;
      return yield* this.#applied(application, manager === KUBECTL);
    } catch (error) {
      if (error instanceof ItemError || error instanceof DecodeError)
        throw badRequest(`failed to merge config: ${error.message}`);
      throw error;
    }
  }

  *#applied(application: Application, isKubectl: boolean): Steps<KubernetesObject> {
    const { live, config, version } = application;
    let done = yield* applyConfiguration(application);
    yield;
    if ("conflicts" in done && isKubectl) {
      const former = lastAppliedFields(live, version);
      const { conflicts } = done;
      const others = former ? conflicts.filter(({ path }) => !containsField(former, path)) : conflicts;
      done =
        others.length > 0
          ? { conflicts: others }
          : yield* applyConfiguration({ ...application, force: true });
    }
    if ("conflicts" in done) throw conflictError(done.conflicts);
    const object = isKubectl ? withLastApplied(done.object, config) : done.object;
    if (object === live && done.ownership === application.ownership)
      return live as unknown as KubernetesObject;
    const metadata = { ...(object.metadata as JsonObject) };
    const next = { ...object, metadata } as unknown as KubernetesObject;
    setManagedFields(next, done.ownership);
    // Safety: a custom resource is pruned and defaulted in place, and a retry reads the configuration again.
    return version.type.mayChange ? cloneObject(next) : next;
  }

  /** Deviation: kube-apiserver returns a 500 without a reason; this is a client error, so we return 400. */
  #requireFitting(config: JsonObject): void {
    const why = configurationError(config, this.#version.type);
    if (why === undefined) return;
    const { namespace = "", name = "" } = (config.metadata ?? {}) as { namespace?: string; name?: string };
    const { apiVersion = "", kind = "" } = config as { apiVersion?: string; kind?: string };
    const { group, version } = parseApiVersion(apiVersion) ?? { group: "", version: apiVersion };
    const object = `${namespace}/${name}; ${group}/${version}, Kind=${kind}`;
    throw badRequest(`failed to create typed patch object (${object}): ${why}`);
  }

  /**
   * Managed fields that the client sends are used if they can be parsed: that is how they are edited by hand.
   */
  #ownershipBefore(
    stored: readonly ManagedFieldsEntry[] | undefined,
    given: readonly ManagedFieldsEntry[] | undefined,
  ): Ownership {
    if (this.#subresource === "" && given !== undefined && given !== stored) {
      if (isReset(given)) return UNOWNED;
      const sent = jsonEqual(given, stored) ? undefined : readOwnership(given);
      if (sent !== undefined) return lastOfEachOwner(sent);
    }
    return readOwnership(stored) ?? UNOWNED;
  }

  #owner(manager: string, operation: FieldOwner["operation"]): FieldOwner {
    const { apiVersion } = this.#version;
    return { manager: manager || UNKNOWN, operation, apiVersion, subresource: this.#subresource };
  }

  /** An empty object of the kind, which a new object is compared to. */
  get #blankObject(): JsonObject {
    this.#blank ??= this.#version.blank();
    return this.#blank;
  }
}

/** An object without entries has no such field. */
export function setManagedFields(
  object: KubernetesObject,
  entries: readonly ManagedFieldsEntry[] | undefined,
): void {
  if (entries === undefined || entries.length === 0) delete object.metadata.managedFields;
  else object.metadata.managedFields = entries as ManagedFieldsEntry[];
}

class KindVersion implements TrackedVersion {
  readonly apiVersion: string;
  readonly ignored: IgnoredFields;
  readonly kind: Kind;
  readonly #schema: SchemaRegistry;
  readonly #resource: ResourceTable;
  readonly #subresource: string;

  constructor(schema: SchemaRegistry, resource: ResourceTable, subresource: string) {
    this.apiVersion = apiVersionOf(resource.group, resource.version);
    this.ignored = ignoredFields(resource, subresource, schema.gates);
    this.kind = schema.kindOf(resource);
    this.#schema = schema;
    this.#resource = resource;
    this.#subresource = subresource;
  }

  get type(): MergeType {
    return this.kind.mergeType;
  }

  settle(object: KubernetesObject): void {
    this.kind.strategy.settle?.(object);
  }

  blank(): JsonObject {
    const { kind } = this.#resource;
    return this.kind.check({ kind, apiVersion: this.apiVersion, metadata: {} }).object;
  }

  convert(object: JsonObject): JsonObject {
    if (object.apiVersion === this.apiVersion) return object;
    const from = this.#find(String(object.apiVersion));
    const kind = from && this.#schema.kindOf(from);
    // Built-in kinds convert decoded objects, but one that is merged or pruned may lack even its spec.
    const decoded = kind !== undefined && kind.versions === undefined ? kind.check(object).object : object;
    const given = decoded as unknown as KubernetesObject;
    const stored = kind?.toStorage(given) ?? given;
    return this.kind.fromStorage(stored) as unknown as JsonObject;
  }

  other(apiVersion: string): MergeVersion | undefined {
    const resource = this.#find(apiVersion);
    if (resource !== undefined) return fieldTracking(this.#schema, resource, this.#subresource).version;
    // Managers keep their fields while a CRD has their version, served or not.
    const customKind = this.kind.versions?.find(apiVersion);
    if (customKind?.apiVersion !== apiVersion) return undefined;
    const unserved = { ...this.#resource, ...parseApiVersion(apiVersion), customKind };
    return new KindVersion(this.#schema, unserved, this.#subresource);
  }

  #find(apiVersion: string): ResourceTable | undefined {
    const { group, version } = parseApiVersion(apiVersion) ?? { group: "", version: "" };
    return this.#schema.findResourceOfKind(group, version, this.#resource.kind);
  }
}
