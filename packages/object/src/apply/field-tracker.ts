/**
 * Tracks field ownership (managedFields) across updates: a manager that changes a field takes it over, and a
 * removed field has no owner. Each entry is stored in the version that its manager uses.
 */
import type { JsonObject } from "../kubernetes-object.ts";
import type { Steps } from "../steps.ts";
import { compareFields, type FieldChanges } from "./compare-fields.ts";
import { areSameFields, differenceOf, type FieldSet, isSubset, unionOf } from "./field-set.ts";
import type { IgnoredFields } from "./fields-of.ts";
import {
  type FieldOwner,
  isOwnedBy,
  type OwnedFields,
  type Ownership,
  ownedBy,
  renewed,
  tidyOwnership,
  withFields,
} from "./managed-fields.ts";
import type { MergeType } from "./merge-type.ts";
import { reconcileFields } from "./reconcile-fields.ts";
import { recentFieldSet } from "./shared-field-sets.ts";

/** A kind in one version. */
export interface MergeVersion {
  readonly apiVersion: string;
  readonly type: MergeType;
  /** Fields without an owner: system metadata, and the parts that such a write can't change. */
  readonly ignored: IgnoredFields;
  /** Converts an object of any version to this one; returns it unchanged if it already is. */
  convert(object: JsonObject): JsonObject;
  /** Another version of the kind; undefined if it no longer exists. */
  other(apiVersion: string): MergeVersion | undefined;
}

/** The states before and after a write, and their diff, in each version that is needed. */
export class VersionedChanges {
  readonly #before: JsonObject;
  readonly #after: JsonObject;
  readonly #version: MergeVersion;
  readonly #known = new Map<string, FieldChanges | undefined>();

  /** `before` and `after` are in `version`. */
  constructor(before: JsonObject, after: JsonObject, version: MergeVersion) {
    this.#before = before;
    this.#after = after;
    this.#version = version;
    this.#known.set(version.apiVersion, compareFields(before, after, version.type, version.ignored));
  }

  /** In the version of the write. */
  get own(): FieldChanges | undefined {
    return this.#known.get(this.#version.apiVersion);
  }

  in(version: MergeVersion): FieldChanges | undefined {
    const { apiVersion, type, ignored } = version;
    if (!this.#known.has(apiVersion)) {
      const before = version.convert(this.#before);
      const after = version.convert(this.#after);
      this.#known.set(apiVersion, compareFields(before, after, type, ignored));
    }
    return this.#known.get(apiVersion);
  }
}

/**
 * The version of an entry; undefined if it no longer exists. Deviation: for a custom resource kube-apiserver
 * then fails every apply, as it does if that version's schema lacks a field of the object.
 */
export function versionOf(entry: OwnedFields, version: MergeVersion): MergeVersion | undefined {
  const { apiVersion } = entry;
  return apiVersion === version.apiVersion ? version : version.other(apiVersion!);
}

/** The entries as the current schemas of their versions have them; the same list where they fit. */
export function reconcileOwnership(ownership: Ownership, version: MergeVersion): Ownership {
  if (!version.type.mayChange) return ownership;
  const entries = ownership.map((entry) => {
    const type = versionOf(entry, version)?.type;
    const fields = type === undefined ? entry.fieldsV1 : reconcileFields(entry.fieldsV1, type);
    return fields === entry.fieldsV1 ? entry : withFields(entry, fields);
  });
  return entries.every((entry, at) => entry === ownership[at]) ? ownership : entries;
}

/**
 * The managedFields after `owner` changed `before` into `after`, both in `version`. The same list where
 * nothing has changed. Entries in a version that no longer exists are dropped. Throws ItemError.
 */
export function* trackUpdate(
  before: JsonObject,
  after: JsonObject,
  stored: Ownership,
  version: MergeVersion,
  owner: FieldOwner,
  now: string,
): Steps<Ownership> {
  const ownership = reconcileOwnership(stored, version);
  const changes = new VersionedChanges(before, after, version);
  yield;
  const own = changes.own?.changed;
  const whole = changes.own && ownerOfAll(changes.own, ownership, owner, version);
  const kept: OwnedFields[] = [];
  let isSame = own === undefined;
  let former: OwnedFields | undefined;
  for (const entry of ownership) {
    const remaining = entry === whole ? entry : remainingOf(entry, changes, version);
    if (remaining !== entry) isSame = false;
    if (own !== undefined && isOwnedBy(entry, owner)) former = entry;
    if (remaining !== undefined) kept.push(remaining);
  }
  if (isSame) return ownership;
  if (own === undefined) return kept;
  yield;
  const at = kept.findIndex((entry) => isOwnedBy(entry, owner));
  const entry = whole ? renewed(whole, now) : entryOf(owner, former, at < 0 ? undefined : kept[at], own, now);
  if (at < 0) kept.push(entry);
  else kept[at] = entry;
  return tidyOwnership(kept);
}

/** The writer's entry: `remaining` of `former`, plus `own`. Unchanged fields keep their serialized form. */
function entryOf(
  owner: FieldOwner,
  former: OwnedFields | undefined,
  remaining: OwnedFields | undefined,
  own: FieldSet,
  now: string,
): OwnedFields {
  const fields = unionOf(remaining?.fieldsV1, own)!;
  if (former !== undefined && areSameFields(former.fieldsV1, fields)) return renewed(former, now);
  return ownedBy(
    owner,
    former === undefined && owner.subresource === "" ? recentFieldSet(fields) : fields,
    now,
  );
}

/** The entry of a manager that changes only fields that it already owns, which stays as it is. */
function ownerOfAll(
  { changed, removed }: FieldChanges,
  ownership: Ownership,
  owner: FieldOwner,
  { apiVersion }: MergeVersion,
): OwnedFields | undefined {
  if (changed === undefined || removed !== undefined) return undefined;
  const entries = ownership.filter((entry) => isOwnedBy(entry, owner));
  const [entry] = entries;
  if (entries.length !== 1 || entry!.apiVersion !== apiVersion) return undefined;
  return isSubset(changed, entry!.fieldsV1) ? entry : undefined;
}

/** What an entry still owns after others have changed the object; undefined: nothing. */
export function remainingOf(
  entry: OwnedFields,
  changes: VersionedChanges,
  version: MergeVersion,
): OwnedFields | undefined {
  const own = versionOf(entry, version);
  if (own === undefined) return undefined;
  const change = changes.in(own);
  if (change === undefined) return entry;
  let fields: FieldSet | undefined = differenceOf(entry.fieldsV1, change.changed);
  if (fields !== undefined) fields = differenceOf(fields, change.removed);
  if (fields === undefined) return undefined;
  return fields === entry.fieldsV1 ? entry : withFields(entry, fields);
}
