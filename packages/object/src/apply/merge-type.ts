/**
 * The schema that managedFields and server-side apply need. The generated tables or a CRD provide it; merge,
 * comparison and ownership need nothing else.
 *
 * A value may allow several shapes, and at least one: schemaless JSON is a scalar, a list or a map.
 *
 *     spec.replicas                  { scalar: "numeric" }
 *     spec.template.spec.containers  { list: { relation: "map", keys: ["name"], ... element: <Container> } }
 *     metadata.finalizers            { list: { relation: "set", keys: [], element: { scalar: "string" } } }
 *     spec.selector (atomic struct)  { map: { isAtomic: true, field: ..., element: undefined } }
 *     metadata.labels                { map: { isAtomic: false, ... element: { scalar: "string" } } }
 */
import type { JsonValue } from "../kubernetes-object.ts";

/** What a scalar may be; `untyped` accepts any of them (quantities, times, ports by number or name). */
export type MergeScalar = "numeric" | "string" | "boolean" | "untyped";

/** The shapes that a value may have. Made once and shared: types may contain themselves. */
export interface MergeType {
  readonly scalar?: MergeScalar | undefined;
  readonly list?: MergeList | undefined;
  readonly map?: MergeMap | undefined;
  /** Set if a CRD defines the type: managed fields may have been written under another schema. */
  readonly mayChange?: boolean | undefined;
}

/** How the items of a list are identified (`x-kubernetes-list-type`). */
export interface MergeList {
  /** `atomic`: the list is one value; `set`: of scalars; `map`: of objects that `keys` identify. */
  readonly relation: "atomic" | "set" | "map";
  /** In schema order; empty except for `map`. */
  readonly keys: readonly string[];
  /** The schema's `default` for a key that an item lacks; undefined: none. */
  keyDefault(key: string): JsonValue | undefined;
  /** May be a getter: read when a list of this type is visited. */
  readonly element: MergeType;
}

/** An object, be it a struct or a map. */
export interface MergeMap {
  /** The object is one value: a manager that sets a field owns all of it. */
  readonly isAtomic: boolean;
  /** The type of a field that has a name in the schema; undefined for others. */
  field(name: string): MergeType | undefined;
  /** The type of all other keys; undefined: there are none, and an apply that has some is rejected. */
  readonly element: MergeType | undefined;
}

/** Schemaless JSON that is owned as a whole (RawExtension). */
export const ATOMIC_JSON: MergeType = {
  scalar: "untyped",
  get list() {
    return ATOMIC_LIST;
  },
  get map() {
    return ATOMIC_MAP;
  },
};

const NO_KEYS: readonly string[] = [];
const nothing = (): undefined => undefined;
const ATOMIC_LIST: MergeList = {
  relation: "atomic",
  keys: NO_KEYS,
  keyDefault: nothing,
  element: ATOMIC_JSON,
};
const ATOMIC_MAP: MergeMap = { isAtomic: true, field: nothing, element: ATOMIC_JSON };

/**
 * Schemaless JSON whose objects are owned field by field, its lists as a whole: what
 * `x-kubernetes-preserve-unknown-fields` allows.
 */
export const FREE_JSON: MergeType = {
  scalar: "untyped",
  list: ATOMIC_LIST,
  get map() {
    return FREE_MAP;
  },
};

const FREE_MAP: MergeMap = { isAtomic: false, field: nothing, element: FREE_JSON };
