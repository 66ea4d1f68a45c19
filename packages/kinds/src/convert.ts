/**
 * Conversion of an object between the versions of its kind: by name changes (events), by rules (autoscalers),
 * and by label alone where two versions have the same shape.
 */

import { CodedError, lookupTable } from "@quorate/base";
import type { JsonObject } from "@quorate/object";
import {
  apiVersionOf,
  checkObject,
  fieldRenumbering,
  parseApiVersion,
  type ResourceTable,
  type SchemaRegistry,
  type TypeTable,
  type ValueTable,
} from "@quorate/schema";
import type { Conversion } from "./api-group.ts";
import { API_GROUPS } from "./api-groups.ts";

const CONVERSIONS: Readonly<Record<string, Conversion>> = lookupTable(
  Object.assign({}, ...API_GROUPS.map((group) => group.conversions)),
);

/**
 * The object in another version; the same object where it is that version already. `object` is decoded and
 * normalised and is not changed; the result is normalised and may share parts with it. Throws CodedError
 * `UnknownKind`, or `NoConversion` where the versions differ and no conversion is registered.
 */
export function convert(
  schema: SchemaRegistry,
  object: JsonObject,
  to: { readonly group: string; readonly version: string },
): JsonObject {
  const from = typeof object.apiVersion === "string" ? object.apiVersion : "";
  const kind = typeof object.kind === "string" ? object.kind : "";
  const target = apiVersionOf(to.group, to.version);
  if (from === target) return object;
  const source = parseApiVersion(from);
  const fromType = schema.typeOf({ group: source?.group ?? "", version: source?.version ?? "", kind });
  const type = schema.typeOf({ ...to, kind });
  const resolve = (ref: string) => schema.resolve(ref);
  const conversion = CONVERSIONS[`${kind} ${from} ${target}`];
  if (conversion !== undefined) {
    return checkObject(type, { ...conversion(schema, object), apiVersion: target }, resolve).object;
  }
  if (source?.group !== to.group || !isSameShape(schema, fromType, type, new Set())) {
    throw new CodedError("NoConversion", `${kind} can't be converted from ${from} to ${target}`);
  }
  return { ...object, apiVersion: target };
}

/** What converts the stored messages of a resource to its version without decoding them, if anything can. */
export function messageConversion(
  schema: SchemaRegistry,
  { group, version, kind, storage }: ResourceTable,
): ((message: Buffer) => Buffer) | undefined {
  const key = `${kind} ${apiVersionOf(storage.group, storage.version)} ${apiVersionOf(group, version)}`;
  const names = API_GROUPS.find(({ name }) => name === group)?.renamedFields?.[key];
  return (
    names &&
    fieldRenumbering(schema.typeOf({ ...storage, kind }), schema.typeOf({ group, version, kind }), names)
  );
}

/** Whether objects of a resource can be converted to the version in which they are stored, and back. */
export function isConvertible(
  schema: SchemaRegistry,
  { group, version, kind, storage }: ResourceTable,
): boolean {
  const [own, stored] = [apiVersionOf(group, version), apiVersionOf(storage.group, storage.version)];
  if (own === stored || CONVERSIONS[`${kind} ${own} ${stored}`] !== undefined) return true;
  const types = [schema.typeOf({ group, version, kind }), schema.typeOf({ ...storage, kind })] as const;
  return isSameShape(schema, ...types, new Set());
}

/** Whether the stored bytes of one version serve as the other with nothing but `apiVersion` changed. */
function isSameShape(schema: SchemaRegistry, a: TypeTable, b: TypeTable, compared: Set<string>): boolean {
  const pair = `${a.name} ${b.name}`;
  if (a.name === b.name || compared.has(pair)) return true;
  compared.add(pair);
  return (
    a.fields.length === b.fields.length &&
    a.fields.every((field) => {
      const other = b.byName.get(field.name);
      return other !== undefined && isSameValue(schema, field.value, other.value, compared);
    })
  );
}

function isSameValue(schema: SchemaRegistry, a: ValueTable, b: ValueTable, compared: Set<string>): boolean {
  if (a.type !== b.type) return false;
  if (a.type === "struct")
    return isSameShape(schema, schema.resolve(a.ref!), schema.resolve(b.ref!), compared);
  return a.elem === undefined || b.elem === undefined || isSameValue(schema, a.elem, b.elem, compared);
}
