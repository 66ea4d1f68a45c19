/** Reads objects that are stored in one of `OLD_VERSIONS`, with the tables of the storage version. */
import { type GroupVersionKind, type JsonObject, ownField } from "@quorate/object";
import {
  apiVersionOf,
  checkObject,
  decodeMessage,
  parseType,
  type SchemaRegistry,
  type TypeName,
  type TypeTable,
} from "@quorate/schema";
import { OLD_VERSIONS, type OldVersion } from "./old-versions.ts";

const oldStructs = new WeakMap<OldVersion, Map<TypeName, TypeTable>>();

/**
 * The normalised object in the version `to`; undefined unless `from` is an old version of that kind.
 * `stored` is a protobuf message without its envelope, or parsed JSON, which is changed.
 */
export function readOldVersion(
  schema: SchemaRegistry,
  from: { readonly apiVersion: string; readonly kind: string },
  stored: Buffer | JsonObject,
  to: GroupVersionKind,
): JsonObject | undefined {
  const old = ownField(ownField(OLD_VERSIONS, from.apiVersion), from.kind);
  if (old === undefined || from.kind !== to.kind) return undefined;
  const type = schema.typeOf(to);
  const resolve = (ref: TypeName) => structOf(schema, old, ref);
  const object = Buffer.isBuffer(stored) ? decodeMessage(resolve(type.name), stored, resolve) : stored;
  object.kind = to.kind;
  object.apiVersion = apiVersionOf(to.group, to.version);
  old.upgrade?.(object);
  return checkObject(type, object, (ref) => schema.resolve(ref)).object;
}

function structOf(schema: SchemaRegistry, old: OldVersion, name: TypeName): TypeTable {
  if (old.structs === undefined) return schema.resolve(name);
  const structs = oldStructs.get(old) ?? new Map<TypeName, TypeTable>();
  oldStructs.set(old, structs);
  let struct = structs.get(name);
  if (struct === undefined) {
    const text = old.structs[name];
    // Unchanged structs are copied: decoding plans are cached by table, and include the structs inside.
    struct = text ? parseType(name, text, (ref) => schema.resolve(ref)) : { ...schema.resolve(name) };
    structs.set(name, struct);
  }
  return struct;
}
