/**
 * Maps managedFields between an object and its scale subresource. They share one field: `spec.replicas` of
 * the Scale, at a kind-specific path in the object.
 */

import { addToGroup } from "../groups.ts";
import type { ManagedFieldsEntry } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";
import { containsField, differenceOf, type FieldSet, fieldSetOf, unionOf } from "./field-set.ts";
import {
  type FieldOwner,
  isOwnedBy,
  type OwnedFields,
  type Ownership,
  readOwnership,
  sortedOwnership,
  UNOWNED,
  withFields,
} from "./managed-fields.ts";
import { fieldElement } from "./path-element.ts";

const SCALE_VERSION = "autoscaling/v1";
const REPLICAS = [fieldElement("spec"), fieldElement("replicas")];
const IN_SCALE: FieldSet = fieldSetOf(REPLICAS);

/**
 * The managers of the replicas field, as entries of a Scale. `path` is where the object has them:
 * `["spec", "replicas"]`.
 */
export function scaleOwnership(
  entries: readonly ManagedFieldsEntry[] | undefined,
  path: readonly string[],
): Ownership {
  const elements = path.map(fieldElement);
  return (readOwnership(entries) ?? UNOWNED)
    .filter(({ fieldsV1 }) => containsField(fieldsV1, elements))
    .map((entry) => ({ ...withFields(entry, IN_SCALE), apiVersion: SCALE_VERSION }));
}

/**
 * The object's entries after those of its Scale have become `scale`. `apiVersion` is the object's; entries of
 * the Scale that are new are recorded in it.
 */
export function ownershipAfterScale(
  entries: readonly ManagedFieldsEntry[] | undefined,
  scale: Ownership,
  path: readonly string[],
  apiVersion: string,
): Ownership {
  const elements = path.map(fieldElement);
  const field = fieldSetOf(elements);
  const kept: OwnedFields[] = [];
  // A Scale has other fields too, which have no owner in the object.
  const left = new Set(scale.filter(({ fieldsV1 }) => containsField(fieldsV1, REPLICAS)));
  const byManager = new Map<string, OwnedFields[]>();
  for (const entry of left) addToGroup(byManager, managerKey(entry), entry);
  for (const entry of readOwnership(entries) ?? UNOWNED) {
    const owner = {
      manager: entry.manager!,
      operation: entry.operation,
      subresource: entry.subresource ?? "",
    };
    const same = byManager
      .get(managerKey(entry))
      ?.find(
        (other) => left.has(other) && isOwnedBy(other, { ...owner, apiVersion: SCALE_VERSION } as FieldOwner),
      );
    if (same !== undefined) left.delete(same);
    const fields = same === undefined ? differenceOf(entry.fieldsV1, field) : unionOf(entry.fieldsV1, field);
    if (fields === undefined) continue;
    kept.push(
      containsField(entry.fieldsV1, elements) === (same !== undefined) ? entry : withFields(entry, fields),
    );
  }
  // Compat: a write to the scale sets no time, neither in a new entry nor in an existing one.
  for (const { time: _, ...entry } of left) kept.push({ ...withFields(entry, field), apiVersion });
  return sortedOwnership(kept);
}

function managerKey({ manager = "", subresource = "" }: OwnedFields): string {
  return objectJson([manager, subresource]);
}
