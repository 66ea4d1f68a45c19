/**
 * What managed fields and server-side apply need from a type, read from the kind tables: the MergeType port
 * of package object. The facts are those that kube-apiserver reads from its own OpenAPI document.
 */
import {
  ATOMIC_JSON,
  FREE_JSON,
  type JsonValue,
  type MergeList,
  type MergeMap,
  type MergeType,
} from "@quorate/object";
import {
  type FieldTable,
  RAW_EXTENSION,
  type TypeName,
  type TypeTable,
  type ValueTable,
  type ValueType,
} from "./kind.ts";

type Resolve = (ref: TypeName) => TypeTable;

const STRING: MergeType = { scalar: "string" };
const NUMERIC: MergeType = { scalar: "numeric" };
const UNTYPED: MergeType = { scalar: "untyped" };

const SCALARS: Partial<Readonly<Record<ValueType, MergeType>>> = {
  string: STRING,
  bytes: STRING,
  duration: STRING,
  bool: { scalar: "boolean" },
  int32: NUMERIC,
  int64: NUMERIC,
  double: NUMERIC,
  time: UNTYPED,
  microTime: UNTYPED,
  quantity: UNTYPED,
  intOrString: UNTYPED,
};

const known = new WeakMap<TypeTable, StructMergeType>();

/** The merge type of a struct; cached. */
export function mergeTypeOf(type: TypeTable, resolve: Resolve): MergeType {
  let merge = known.get(type);
  if (merge === undefined) {
    merge = new StructMergeType(type, resolve);
    known.set(type, merge);
  }
  return merge;
}

class StructMergeType implements MergeType, MergeMap {
  readonly scalar = undefined;
  readonly list = undefined;
  readonly map: MergeMap = this;
  readonly isAtomic: boolean;
  readonly element = undefined;
  readonly #type: TypeTable;
  readonly #resolve: Resolve;
  readonly #fields = new Map<string, MergeType>();

  constructor(type: TypeTable, resolve: Resolve) {
    this.#type = type;
    this.#resolve = resolve;
    this.isAtomic = type.mapType === "atomic";
  }

  field(name: string): MergeType | undefined {
    let field = this.#fields.get(name);
    if (field === undefined) {
      const table = this.#type.byName.get(name);
      if (table === undefined) return undefined;
      field = typeOfValue(table.value, this.#resolve, table);
      this.#fields.set(name, field);
    }
    return field;
  }

  defaultOf(name: string): JsonValue | undefined {
    return this.#type.byName.get(name)?.openApiDefault as JsonValue | undefined;
  }
}

/** `field` says how the value is merged; items and values of maps have none. */
function typeOfValue(value: ValueTable, resolve: Resolve, field?: FieldTable): MergeType {
  const scalar = SCALARS[value.type];
  if (scalar !== undefined) return scalar;
  if (value.type === "list") return { list: new FieldList(value.elem!, resolve, field) };
  if (value.type === "map") {
    const element = typeOfValue(value.elem!, resolve);
    return { map: { isAtomic: field?.mapType === "atomic", field: () => undefined, element } };
  }
  if (value.type !== "struct") return value.ref === RAW_EXTENSION ? ATOMIC_JSON : FREE_JSON;
  const struct = mergeTypeOf(resolve(value.ref!), resolve) as StructMergeType;
  const isAtomic = field?.mapType === undefined ? struct.isAtomic : field.mapType === "atomic";
  if (isAtomic === struct.isAtomic) return struct;
  return { map: { isAtomic, field: (name) => struct.field(name), element: undefined } };
}

class FieldList implements MergeList {
  readonly relation: MergeList["relation"];
  readonly keys: readonly string[];
  readonly #elem: ValueTable;
  readonly #resolve: Resolve;
  #element: MergeType | undefined;

  constructor(elem: ValueTable, resolve: Resolve, field: FieldTable | undefined) {
    this.#elem = elem;
    this.#resolve = resolve;
    const { relation, keys } = relationOf(field);
    this.relation = relation;
    this.keys = keys;
  }

  get element(): MergeType {
    this.#element ??= typeOfValue(this.#elem, this.#resolve);
    return this.#element;
  }

  keyDefault(key: string): JsonValue | undefined {
    const { element } = this;
    return element instanceof StructMergeType ? element.defaultOf(key) : undefined;
  }
}

const NO_KEYS: readonly string[] = [];

/** The declared list type, else the one implied by the patch strategy; otherwise the list is atomic. */
function relationOf(field: FieldTable | undefined): Pick<MergeList, "relation" | "keys"> {
  if (field?.listType !== undefined) return { relation: field.listType, keys: field.listMapKeys ?? NO_KEYS };
  if (!field?.patchStrategy?.includes("merge")) return { relation: "atomic", keys: NO_KEYS };
  const { patchMergeKey } = field;
  return patchMergeKey === undefined
    ? { relation: "set", keys: NO_KEYS }
    : { relation: "map", keys: [patchMergeKey] };
}
