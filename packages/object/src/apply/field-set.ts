/**
 * A set of fields, held in the serialized form of managedFields (FieldsV1), so that reads and writes need no
 * translation. A field that belongs to the set has `.` in its node, or an empty node; the other keys are the
 * fields below it.
 *
 *   { "f:spec": { "f:replicas": {}, "f:ports": { "k:{\"port\":80}": { ".": {}, "f:name": {} } } } }
 *     -> spec.replicas, spec.ports[port=80], spec.ports[port=80].name; neither spec nor spec.ports
 *
 * Sets are immutable and share parts. The outermost node is the object itself, which has no owner; a set
 * without any field is undefined, never `{}`.
 */

/** Keys are `.` and path elements: `f:name`, `k:{...}`, `v:...`, `i:0`. */
export interface FieldSet {
  readonly [element: string]: FieldSet;
}

/** A node under construction. */
export type MutableFieldSet = { [element: string]: FieldSet };

/** A field that belongs to a set, with nothing below it. */
export const LEAF: FieldSet = Object.freeze({});

/** The key that marks the node's own field as a member of the set. */
export const SELF = ".";

/** Whether the node has no keys: a field without others below it, or an empty set. */
export function isBare(node: FieldSet): boolean {
  if (node === LEAF) return true;
  for (const _ in node) return false;
  return true;
}

/** Whether the field of a node belongs to its set. */
export function holdsSelf(node: FieldSet): boolean {
  return node[SELF] !== undefined || isBare(node);
}

const withoutSelf = new WeakSet<FieldSet>();

/**
 * `holdsSelf` of a node that every manager's set is compared with. V8 collects all keys of a large object
 * before it yields the first, so computing it each time would take quadratic time.
 */
function sharedHoldsSelf(node: FieldSet): boolean {
  if (node === LEAF || node[SELF] !== undefined) return true;
  if (withoutSelf.has(node)) return false;
  if (isBare(node)) return true;
  withoutSelf.add(node);
  return false;
}

/** The union of all sets, merged pairwise: merging them in sequence takes quadratic time. */
export function unionOfAll(sets: readonly (FieldSet | undefined)[]): FieldSet | undefined {
  if (sets.length <= 2) return unionOf(sets[0], sets[1]);
  const half = sets.length >> 1;
  return unionOf(unionOfAll(sets.slice(0, half)), unionOfAll(sets.slice(half)));
}

/** What is in either set. */
export function unionOf(a: FieldSet | undefined, b: FieldSet | undefined): FieldSet | undefined {
  if (a === undefined || a === b) return b;
  if (b === undefined) return a;
  const out: MutableFieldSet = {};
  // An empty node is a member implicitly; the union is not empty, so it needs the explicit marker.
  const isSelf = holdsSelf(a) || holdsSelf(b);
  if (isSelf && !(isBare(a) && isBare(b))) out[SELF] = LEAF;
  for (const key in a) if (key !== SELF) out[key] = unionOf(a[key], b[key])!;
  for (const key in b) if (key !== SELF && a[key] === undefined) out[key] = b[key]!;
  return out;
}

/** What is in `a` and not in `b`; a field of `a` below one of `b` stays. */
export function differenceOf(a: FieldSet, b: FieldSet | undefined): FieldSet | undefined {
  if (b === undefined) return a;
  return combine(a, b, false, differenceOf);
}

/** What is in both sets. */
export function intersectionOf(a: FieldSet, b: FieldSet | undefined): FieldSet | undefined {
  if (b === undefined) return undefined;
  return combine(a, b, true, intersectionOf);
}

type Combination = (a: FieldSet, b: FieldSet | undefined) => FieldSet | undefined;

/**
 * `a` with each node below it combined with its counterpart in `b`; `a` itself where nothing changes. Its own
 * field stays if `staysIfInB` equals whether `b` holds it.
 */
function combine(
  a: FieldSet,
  b: FieldSet,
  staysIfInB: boolean,
  combination: Combination,
): FieldSet | undefined {
  const isLeaf = a[SELF] === undefined && isBare(a);
  const isSelf = (isLeaf || a[SELF] !== undefined) && sharedHoldsSelf(b) === staysIfInB;
  if (isLeaf) return isSelf ? a : undefined;
  const out: MutableFieldSet = {};
  let isSame = true;
  let isEmpty = true;
  if (isSelf) out[SELF] = LEAF;
  else if (a[SELF] !== undefined) isSame = false;
  for (const key in a) {
    if (key === SELF) continue;
    const node = a[key]!;
    const combined = combination(node, b[key]);
    if (combined !== node) isSame = false;
    if (combined === undefined) continue;
    out[key] = combined;
    isEmpty = false;
  }
  if (isSame) return a;
  if (isEmpty) return isSelf ? LEAF : undefined;
  return out;
}

/** Whether every field of `a` is in `b`. */
export function isSubset(a: FieldSet, b: FieldSet | undefined): boolean {
  if (a === b) return true;
  if (b === undefined) return false;
  if (isBare(a)) return holdsSelf(b);
  for (const key in a) {
    if (key === SELF ? !holdsSelf(b) : !isSubset(a[key]!, b[key])) return false;
  }
  return true;
}

/** Whether both hold the same fields, in whatever order they are written. */
export function areSameFields(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  let children = 0;
  for (const key in a) {
    if (key === SELF) continue;
    const other = b[key];
    if (other === undefined || !areSameFields(a[key]!, other)) return false;
    children++;
  }
  // Without children, a node is a member with and without the marker.
  if (children > 0 && (a[SELF] === undefined) !== (b[SELF] === undefined)) return false;
  for (const key in b) if (key !== SELF) children--;
  return children === 0;
}

/** Whether the field at a path of elements is in the set. */
export function containsField(set: FieldSet, path: readonly string[]): boolean {
  let node: FieldSet | undefined = set;
  for (const element of path) {
    node = node[element];
    if (node === undefined) return false;
  }
  return holdsSelf(node);
}

/** The set of one field. */
export function fieldSetOf(path: readonly string[]): FieldSet {
  return path.reduceRight<FieldSet>((node, element) => ({ [element]: node }), LEAF);
}
