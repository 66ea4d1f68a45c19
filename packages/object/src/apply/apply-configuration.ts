/**
 * Server-side apply: merges an applied configuration into an object and prunes the fields that its manager
 * applied before and now omits, unless another manager owns them. Changing another manager's fields needs
 * force.
 */

import { formatErrors, MORE_ERRORS } from "../error-limit.ts";
import { goQuote } from "../go-quote.ts";
import { addToGroup } from "../groups.ts";
import type { JsonObject } from "../kubernetes-object.ts";
import { applyConflict } from "../statuses.ts";
import type { Steps } from "../steps.ts";
import {
  areSameFields,
  containsField,
  differenceOf,
  type FieldSet,
  intersectionOf,
  isBare,
  isSubset,
  SELF,
  unionOf,
  unionOfAll,
} from "./field-set.ts";
import {
  type MergeVersion,
  reconcileOwnership,
  remainingOf,
  VersionedChanges,
  versionOf,
} from "./field-tracker.ts";
import { appliedFields } from "./fields-of.ts";
import {
  compareOwners,
  type FieldOwner,
  isOwnedBy,
  type OwnedFields,
  type Ownership,
  ownedBy,
  sortedOwnership,
} from "./managed-fields.ts";
import { mergeValues } from "./merge-values.ts";
import { compareElements, elementText } from "./path-element.ts";
import { removeFields, withNamedFields } from "./remove-fields.ts";

/** A field that another manager owns and the configuration would change. */
export interface ApplyConflict {
  readonly owner: OwnedFields;
  readonly path: readonly string[];
}

/** The inputs of an apply. */
export interface Application {
  /** The live object, in `version`. */
  readonly live: JsonObject;
  readonly config: JsonObject;
  readonly ownership: Ownership;
  readonly version: MergeVersion;
  readonly owner: FieldOwner;
  readonly now: string;
  /** Takes ownership of conflicting fields. */
  readonly force: boolean;
}

/** The result of an apply: the new object (the live one if nothing changes), or the conflicts. */
export type Applied =
  | { readonly object: JsonObject; readonly ownership: Ownership }
  | { readonly conflicts: readonly ApplyConflict[] };

/** A step for each pass over the object. Neither `live` nor `config` is changed. Throws ItemError. */
export function* applyConfiguration(application: Application): Steps<Applied> {
  const { live, config, version, owner, now, force } = application;
  const ownership = reconcileOwnership(application.ownership, version);
  const fields = appliedFields(config, version.type, version.ignored);
  const former = ownership.find((entry) => isOwnedBy(entry, owner));
  yield;
  const merged = mergeValues(live, config, version.type);
  yield;
  const object =
    former === undefined ? merged : yield* prune(merged, fields, former, { ...application, ownership });
  if (object === live && former !== undefined && fields !== undefined) {
    // No-op: the same configuration was applied before and the object still matches it.
    if (former.apiVersion === owner.apiVersion && areSameFields(former.fieldsV1, fields)) {
      return { object, ownership };
    }
  }
  yield;
  const changes = new VersionedChanges(live, object, version);
  yield;
  const others = ownership.filter((entry) => entry !== former);
  if (!force) {
    const conflicts = [...others]
      .sort(compareOwners)
      .flatMap((entry) => conflictsWith(entry, changes, version));
    if (conflicts.length > 0) return { conflicts };
  }
  const kept: OwnedFields[] = [];
  for (const entry of others) {
    const remaining = remainingOf(entry, changes, version);
    if (remaining !== undefined) kept.push(remaining);
  }
  yield;
  if (fields !== undefined) kept.push(ownedBy(owner, fields, object === live ? former?.time : now));
  return { object, ownership: sortedOwnership(kept) };
}

function conflictsWith(
  entry: OwnedFields,
  changes: VersionedChanges,
  version: MergeVersion,
): readonly ApplyConflict[] {
  const own = versionOf(entry, version);
  const changed = own && changes.in(own)?.changed;
  const fields = intersectionOf(entry.fieldsV1, changed);
  return fields === undefined ? [] : pathsOf(fields).map((path) => ({ owner: entry, path }));
}

/** The paths of a set: of each node first its own fields, then what is below them. */
function pathsOf(fields: FieldSet, above: readonly string[] = [], paths: string[][] = []): string[][] {
  const elements = Object.keys(fields).filter((element) => element !== SELF);
  elements.sort(compareElements);

  for (const element of elements) if (containsField(fields, [element])) paths.push([...above, element]);
  for (const element of elements)
    if (!isBare(fields[element]!)) pathsOf(fields[element]!, [...above, element], paths);
  return paths;
}

/**
 * Prunes the fields that the manager applied before (`former`), omits now (`fields`), and no other manager
 * owns.
 *
 * A struct or an item is removed only if the manager applied it, and stays while a field in it is owned. So
 * first all formerly applied fields are removed, then the owned ones are added back, then those that were
 * never applied.
 */
function* prune(
  merged: JsonObject,
  fields: FieldSet | undefined,
  former: OwnedFields,
  { ownership, version, owner }: Application,
): Steps<JsonObject> {
  // The usual case: every field, list item and map key applied before is applied again.
  if (former.apiVersion === version.apiVersion && isSubset(former.fieldsV1, fields)) return merged;
  const then = versionOf(former, version);
  if (then === undefined) return merged;
  const { type } = then;
  const object = then.convert(merged);
  const said = withNamedFields(former.fieldsV1, type);
  yield;
  let pruned = removeFields(object, said, type);
  const owned = new Map([[version.apiVersion, [fields, IDENTITY]]]);
  for (const entry of ownership) {
    if (!isOwnedBy(entry, owner)) addToGroup(owned, entry.apiVersion!, entry.fieldsV1);
  }
  // What is owned in the same version comes first: others may need it to be converted at all.
  const versions = [...owned.keys()].sort(
    (a, b) => Number(b === then.apiVersion) - Number(a === then.apiVersion),
  );
  for (const apiVersion of versions) {
    const view = apiVersion === then.apiVersion ? then : then.other(apiVersion);
    if (view === undefined) continue;
    pruned = yield* bringBack(
      view.convert(object),
      view.convert(pruned),
      unionOfAll(owned.get(apiVersion)!),
      view,
    );
  }
  const left = yield* namedFieldsOf(then.convert(pruned), then);
  const gone = differenceOf((yield* namedFieldsOf(object, then)) ?? IDENTITY, left);
  yield;
  const taken = gone && intersectionOf(gone, said);
  if (taken === undefined) return merged;
  yield;
  return version.convert(removeFields(object, taken, type));
}

/** The fields that identify an object are never pruned. */
const IDENTITY: FieldSet = { "f:apiVersion": {}, "f:kind": {}, "f:metadata": { "f:name": {} } };

/** The merged object without what is neither left in the pruned one nor owned. */
function* bringBack(
  merged: JsonObject,
  pruned: JsonObject,
  owned: FieldSet | undefined,
  { type }: MergeVersion,
): Steps<JsonObject> {
  const all = yield* namedFieldsOf(merged, { type });
  const left = yield* namedFieldsOf(pruned, { type });
  const kept = owned && withNamedFields(owned, type);
  yield;
  const stays = unionOf(left, kept);
  yield;
  const gone = all && differenceOf(all, stays);
  yield;
  return removeFields(merged, gone, type);
}

function* namedFieldsOf(
  object: JsonObject,
  { type }: Pick<MergeVersion, "type">,
): Steps<FieldSet | undefined> {
  yield;
  const fields = appliedFields(object, type);
  yield;
  const named = fields && withNamedFields(fields, type);
  yield;
  return named;
}

/** The 409 that names every conflicting field and its manager. */
export function conflictError(conflicts: readonly ApplyConflict[]): Error {
  const causes = formatErrors(
    conflicts,
    ({ owner, path }) => ({
      reason: "FieldManagerConflict",
      message: `conflict with ${ownerText(owner)}`,
      field: pathText(path),
    }),
    ({ message, field }) => message.length + field.length,
  );
  if (conflicts.length === 1) {
    const { field, message } = causes[0]!;
    return applyConflict(causes, `Apply failed with 1 conflict: ${message}: ${field}`);
  }
  const lines: string[] = [];
  let last: OwnedFields | undefined;
  for (const [index, { field }] of causes.entries()) {
    const { owner } = conflicts[index]!;
    if (owner !== last) lines.push(`conflicts with ${ownerText(owner)}:`);
    lines.push(`- ${field}`);
    last = owner;
  }
  if (causes.length < conflicts.length) lines.push(MORE_ERRORS);
  return applyConflict(causes, `Apply failed with ${conflicts.length} conflicts: ${lines.join("\n")}`);
}

function pathText(path: readonly string[]): string {
  return path.map(elementText).join("");
}

function ownerText({ manager = "", operation, apiVersion, subresource }: OwnedFields): string {
  const part = subresource ? ` with subresource ${goQuote(subresource)}` : "";
  return `${goQuote(manager)}${part}${operation === "Update" ? ` using ${apiVersion}` : ""}`;
}
