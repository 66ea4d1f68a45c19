/**
 * The types of whole objects as CEL expressions can be checked against them, read from the kind tables or
 * from a CRD's schema. A field's type is made when an expression names it: types may contain themselves.
 */

import {
  BOOL,
  BYTES,
  DOUBLE,
  DYN,
  escapeName,
  INT,
  listOf,
  mapOf,
  type Schema,
  STRING,
  shapeOfSchema,
  struct,
  TIMESTAMP,
  type Type,
} from "@quorate/cel";
import { CustomKind } from "@quorate/crd";
import type { GroupVersionKind } from "@quorate/object";
import type { SchemaRegistry, TypeName, TypeTable, ValueTable, ValueType } from "@quorate/schema";

const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/** Quantities, ports by number or name, and free JSON may turn out to be anything. */
const SCALARS: Partial<Readonly<Record<ValueType, Type>>> = {
  string: STRING,
  duration: STRING,
  bytes: BYTES,
  bool: BOOL,
  int32: INT,
  int64: INT,
  double: DOUBLE,
  time: TIMESTAMP,
  microTime: TIMESTAMP,
};

/** The type of a kind's objects; undefined where the server has no such kind. */
export function expressionTypeOf(schema: SchemaRegistry, kind: GroupVersionKind): Type | undefined {
  const custom = schema.findResourceOfKind(kind.group, kind.version, kind.kind)?.customKind;
  if (custom instanceof CustomKind) return customType(schema, custom, kind.kind);
  const table = schema.findType(kind);
  return table && new TableTypes(schema).struct(table, kind.kind);
}

function customType(schema: SchemaRegistry, custom: CustomKind, name: string): Type {
  const given = shapeOfSchema({ type: "object", ...custom.readSchema() } as Schema, {
    isResource: true,
    name,
  });
  const metadata = new TableTypes(schema).struct(schema.resolve(OBJECT_META), `${name}.metadata`);
  return struct(name, (field) => (field === "metadata" ? metadata : given?.type.fieldType?.(field)));
}

class TableTypes {
  readonly #schema: SchemaRegistry;

  constructor(schema: SchemaRegistry) {
    this.#schema = schema;
  }

  struct(table: TypeTable, name: string): Type {
    const known = new Map<string, Type>();
    const keys = new Map(table.fields.map((field) => [escapeName(field.name), field.value]));
    return struct(name, (field) => {
      const value = keys.get(field) ?? keys.get(`__${field}__`);
      if (value === undefined) return undefined;
      let type = known.get(field);
      if (type === undefined) {
        type = this.#value(value, `${name}.${field}`);
        known.set(field, type);
      }
      return type;
    });
  }

  #value({ type, ref, elem }: ValueTable, name: string): Type {
    if (type === "list") return listOf(this.#value(elem!, `${name}.@idx`));
    if (type === "map") return mapOf(STRING, this.#value(elem!, `${name}.@elem`));
    if (type === "struct") return this.struct(this.#schema.resolve(ref as TypeName), name);
    return SCALARS[type] ?? DYN;
  }
}
