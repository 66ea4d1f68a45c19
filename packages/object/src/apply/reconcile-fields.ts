/**
 * Reconciles managed fields with a schema that has changed since they were written. A manager that owned a
 * part of a list or map that is atomic now owns all of it: otherwise anybody could replace it without a
 * conflict, and its applier could not remove it. The opposite change needs nothing.
 */
import { type FieldSet, isBare, LEAF, type MutableFieldSet, SELF } from "./field-set.ts";
import type { MergeType } from "./merge-type.ts";

/** The set for objects of `type`; the same set where it fits. */
export function reconcileFields(fields: FieldSet, { map, list }: MergeType): FieldSet {
  let out: MutableFieldSet | undefined;
  for (const element in fields) {
    const node = fields[element]!;
    if (element === SELF || isBare(node)) continue;
    const type = element[0] === "f" ? (map?.field(element.slice(2)) ?? map?.element) : list?.element;
    if (type === undefined) continue;
    // Deviation: kube-apiserver passes over an atomic map that has neither properties nor typed values.
    const isAtomic = type.map ? type.map.isAtomic : type.list?.relation === "atomic";
    const reconciled = isAtomic ? LEAF : reconcileFields(node, type);
    if (reconciled === node) continue;
    out ??= { ...fields };
    out[element] = reconciled;
  }
  return out ?? fields;
}
